import { create } from "@bufbuild/protobuf";
import { type Principal, Principal_SetSchema } from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { mappedRange } from "../../core/ir/index.ts";

/** Changes a principal with an IPv4 range so that it also matches `::ffff:192.0.2.1`, which a proxy may report for `192.0.2.1`. */
export function coverMappedAddresses(principal: Principal): void {
  const { identifier } = principal;
  if (identifier.case !== "remoteIp" && identifier.case !== "sourceIp") return;
  const mapped = mappedRange({
    address: identifier.value.addressPrefix,
    prefixLength: identifier.value.prefixLen ?? 0,
  });
  if (mapped === undefined) return;
  const other = { case: identifier.case, value: { addressPrefix: mapped.address, prefixLen: mapped.prefixLength } };
  principal.identifier = {
    case: "orIds",
    value: create(Principal_SetSchema, { ids: [{ identifier }, { identifier: other }] }),
  };
}
