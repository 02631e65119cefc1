import { create } from "@bufbuild/protobuf";
import { type Principal, Principal_SetSchema } from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { mappedRange, unmappedRange } from "../../core/ir/index.ts";

/**
 * Changes a principal with an IPv4 range, in either notation, so that it matches both `192.0.2.1` and
 * `::ffff:192.0.2.1`, which a proxy may report for that address.
 */
export function coverMappedAddresses(principal: Principal): void {
  const { identifier } = principal;
  if (identifier.case !== "remoteIp" && identifier.case !== "sourceIp" && identifier.case !== "directRemoteIp") return;
  const { value } = identifier;
  const range = unmappedRange({ address: value.addressPrefix, prefixLength: value.prefixLen ?? 0 });
  if (range.address !== value.addressPrefix)
    [value.addressPrefix, value.prefixLen] = [range.address, range.prefixLength];
  // The address of the connection itself never comes from a proxy, so it needs no mapped form.
  const mapped = identifier.case === "directRemoteIp" ? undefined : mappedRange(range);
  if (mapped === undefined) return;
  const other = { case: identifier.case, value: { addressPrefix: mapped.address, prefixLen: mapped.prefixLength } };
  principal.identifier = {
    case: "orIds",
    value: create(Principal_SetSchema, { ids: [{ identifier }, { identifier: other }] }),
  };
}
