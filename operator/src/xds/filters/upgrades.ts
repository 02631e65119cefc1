import type { Any } from "@bufbuild/protobuf/wkt";
import { HttpRequestHeaderMatchInputSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/http_inputs_pb";
import type { MatcherSchema } from "@gatewright/crd-types/proto/xds/type/matcher/v3/matcher_pb";
import { type Init, packAny } from "../../core/proto/index.ts";

/**
 * The upgrades that are always allowed; clients of Kubernetes use SPDY for exec, attach and port-forward. Envoy answers
 * 403 to others, unless the Gateway adds them.
 */
export const upgradeTypes = ["websocket", "spdy/3.1"];

/**
 * Matches upgrades, for the matcher of a slot. A client cannot use the header to get around a filter of bodies, because
 * Envoy forwards no data until the backend has answered 101.
 */
export function forUpgrades(action: Any): NonNullable<Init<typeof MatcherSchema>["matcherType"]> {
  const input = { name: "upgrade", typedConfig: packAny(HttpRequestHeaderMatchInputSchema, { headerName: "upgrade" }) };
  const match = { onMatch: { case: "action", value: { name: "upgrade", typedConfig: action } } } as const;
  // The empty prefix matches any value. That is safe, since an upgrade that is not allowed never reaches a filter.
  const map = { "": match };
  return {
    case: "matcherTree",
    value: { input, treeType: { case: "prefixMatchMap", value: { map } } },
  };
}
