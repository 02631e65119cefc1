import type { Any } from "@bufbuild/protobuf/wkt";
import { HttpRequestHeaderMatchInputSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/http_inputs_pb";
import { packAny } from "../../core/proto/index.ts";
import { exactOrPrefixMatcher, matcherAction, type MatcherType } from "./predicates.ts";

/**
 * The upgrades that are always allowed; clients of Kubernetes use SPDY for exec, attach and port-forward. Envoy returns
 * 403 to others, unless the Gateway adds them.
 */
export const upgradeTypes = ["websocket", "spdy/3.1"];

/**
 * Matches upgrades, for the matcher of a slot. A client cannot use the header to get around a filter of bodies, because
 * Envoy forwards no data until the backend has returned 101.
 */
export function upgradeMatcher(execute: Any): MatcherType {
  const input = packAny(HttpRequestHeaderMatchInputSchema, { headerName: "upgrade" });
  // The empty prefix matches any value. That is safe, since an upgrade that is not allowed never reaches a filter.
  return exactOrPrefixMatcher("upgrade", input, [["", matcherAction("upgrade", execute)]], "prefixMatchMap")
    .matcherType;
}
