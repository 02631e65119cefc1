// Protects requests that wait while a split route table is edited. When Envoy selects a route again, it reads the
// newest scoped routes (SRDS), and not those with which the request began. The request has only the filters that its
// first host has switched on, so it could skip the guards of the new route.
//
// So such a host gives its requests a last filter that returns 503, under a name with the hash of the host. Only a part
// that has this very version of the host switches that filter off.
import { create } from "@bufbuild/protobuf";
import { VirtualHostSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { HTTPFaultSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/fault/v3/fault_pb";
import type { VirtualHost } from "../../core/ir/index.ts";
import { encode, packAny } from "../../core/proto/index.ts";
import { buildRespond, filterChainConfigOf, type FilterConfigs, packFilterList } from "../filters/index.ts";
import { needsPin } from "../route/index.ts";
import { typedFilter } from "../typed-config.ts";
import { contentVersion } from "../version.ts";

const editCheckEntryName = "gatewright.edit-check";

export const editCheckEntry = () => ({ ...typedFilter(editCheckEntryName, filterChainConfigOf([])), disabled: true });

/** The name of a host's check. Undefined if no filter selects a route again before the last guard has run. */
export const editCheckOf = (
  { filters, rerouting, routes }: VirtualHost,
  encoded: { readonly body: Uint8Array },
): string | undefined =>
  filters !== undefined || rerouting === "early" || routes.some(needsPin)
    ? `${editCheckEntryName}/${contentVersion(encoded.body)}`
    : undefined;

/** The check as fields of a virtual host, to be appended to the encoded one. */
export function encodeEditCheck(name: string): Uint8Array {
  const list = packFilterList([{ ...buildRespond({ status: 503 }), name }]);
  return encode(VirtualHostSchema, create(VirtualHostSchema, { typedPerFilterConfig: { [editCheckEntryName]: list } }));
}

/** Switches the checks off in a whole part, because an extension may move a request to another of its hosts. */
export const editCheckExemptions = (names: readonly string[]): FilterConfigs =>
  Object.fromEntries(names.map((name) => [name, packAny(HTTPFaultSchema, {})]));
