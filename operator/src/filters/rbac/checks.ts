import { isIP } from "node:net";
import {
  type Policy,
  PermissionSchema,
  PolicySchema,
  PrincipalSchema,
} from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { Matcher_OnMatchSchema } from "@gatewright/crd-types/proto/xds/type/matcher/v3/matcher_pb";
import { checkEach, type MessageCheck, rejectFields, type ReportField } from "../kit/index.ts";

const maxPort = 65_536;

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/rbac_filter */
export const rbacChecks: readonly MessageCheck[] = [
  checkEach(PermissionSchema, ({ rule }, report) => {
    if (rule.case !== "destinationPortRange") return;
    const { start, end } = rule.value;
    if (start < 0 || start > maxPort) report(["destination_port_range"], `start ${start} is out of bounds`);
    if (end < 0 || end > maxPort) report(["destination_port_range"], `end ${end} is out of bounds`);
    if (start >= end) report(["destination_port_range"], `start ${start} must be less than end ${end}`);
  }),
  // Envoy also gets these ranges in their IPv6 form, which it rejects if the prefix is too long.
  checkEach(PrincipalSchema, ({ identifier }, report) => {
    if (identifier.case !== "remoteIp" && identifier.case !== "sourceIp") return;
    const { addressPrefix, prefixLen = 0 } = identifier.value;
    const field = identifier.case === "remoteIp" ? "remote_ip" : "source_ip";
    if (isIP(addressPrefix) === 4 && prefixLen > 32)
      report([field, "prefix_len"], `the prefix of an IPv4 range has at most 32 bits, not ${prefixLen}`);
  }),
  checkEach(PolicySchema, checkPolicy),
  checkEach(Matcher_OnMatchSchema, ({ keepMatching }, report) => {
    if (keepMatching) report(["keep_matching"], "does not work for rbac");
  }),
];

/** Rejects conditions in a policy. They are programs in CEL, which only Envoy could check. */
function checkPolicy({ condition, checkedCondition, celConfig }: Policy, report: ReportField) {
  const message = "is not supported; use permissions and principals";
  rejectFields(report, { condition, checked_condition: checkedCondition, cel_config: celConfig }, message);
}
