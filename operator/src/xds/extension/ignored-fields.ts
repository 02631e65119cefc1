import { isIP } from "node:net";
import { CidrRangeSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/address_pb";
import { HeaderMatcherSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { CsrfPolicySchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/csrf/v3/csrf_pb";
import { Config_RuleSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_to_metadata/v3/header_to_metadata_pb";
import { RBACSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import {
  type FractionalPercent,
  FractionalPercent_DenominatorType,
} from "@gatewright/crd-types/proto/envoy/type/v3/percent_pb";
import { checkEach, type MessageCheck } from "../../filters/index.ts";

/**
 * Fields that Envoy accepts but silently ignores when certain others are set. Their author may rely on them for access
 * control. The other checks cover what Envoy rejects.
 */
export const ignoredFieldChecks: readonly MessageCheck[] = [
  checkEach(RBACSchema, ({ rules, matcher, shadowRules, shadowMatcher }, report) => {
    if (rules !== undefined && matcher !== undefined)
      report(["rules"], ignoredWhenSetMessage("matcher"), "NotSupported");
    if (shadowRules !== undefined && shadowMatcher !== undefined)
      report(["shadow_rules"], ignoredWhenSetMessage("shadowMatcher"), "NotSupported");
  }),
  checkEach(CsrfPolicySchema, ({ filterEnabled, shadowEnabled }, report) => {
    if (isHundredPercent(filterEnabled?.defaultValue) && (shadowEnabled?.defaultValue?.numerator ?? 0) > 0)
      report(["shadow_enabled"], ignoredWhenSetMessage("filterEnabled for all requests"), "NotSupported");
  }),
  checkEach(Config_RuleSchema, ({ onHeaderMissing }, report) => {
    if (onHeaderMissing?.regexValueRewrite !== undefined)
      report(
        ["on_header_missing", "regex_value_rewrite"],
        "is ignored: there is no header value to rewrite",
        "NotSupported",
      );
  }),
  checkEach(CidrRangeSchema, ({ addressPrefix, prefixLen }, report) => {
    const isEveryone = (prefixLen ?? 0) === 0;
    if (isEveryone && isIP(addressPrefix) !== 0 && !/^[0.:]+$/.test(addressPrefix))
      report(
        ["address_prefix"],
        "is ignored because prefixLen is 0, its default, which matches every address",
        "NotSupported",
      );
  }),
  checkEach(HeaderMatcherSchema, ({ headerMatchSpecifier, treatMissingHeaderAsEmpty }, report) => {
    const asksForPresence = headerMatchSpecifier.case === undefined || headerMatchSpecifier.case === "presentMatch";
    if (treatMissingHeaderAsEmpty && asksForPresence)
      report(["treat_missing_header_as_empty"], ignoredWhenSetMessage("presentMatch"), "NotSupported");
  }),
];

const ignoredWhenSetMessage = (other: string): string => `is ignored when ${other} is set; use only one of them`;

const { HUNDRED, TEN_THOUSAND, MILLION } = FractionalPercent_DenominatorType;
const denominators: ReadonlyMap<FractionalPercent_DenominatorType, number> = new Map([
  [HUNDRED, 100],
  [TEN_THOUSAND, 10_000],
  [MILLION, 1_000_000],
]);

const isHundredPercent = (share: FractionalPercent | undefined): boolean =>
  share !== undefined && share.numerator >= (denominators.get(share.denominator) ?? Infinity);
