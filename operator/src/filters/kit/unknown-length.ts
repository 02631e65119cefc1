// Envoy's compressor compresses every response of unknown length. To make it skip such a response, we give the response
// a `Content-Length` of zero before the compressor, and remove that afterwards.
import { HeaderValueOption_HeaderAppendAction as Action } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { HeaderMutationSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_mutation/v3/header_mutation_pb";
import { packAny } from "../../core/proto/index.ts";
import type { NamedFilter } from "./filter.ts";
import { buildScript, luaFiles } from "./script.ts";

/**
 * The length that such a response claims: zero, spelled so that it differs from a backend's own `Content-Length: 0`.
 * The Lua script has the same constant.
 */
const claimed = "000";

/** Wraps a compressor so that it skips responses of unknown length. Responses pass these filters from last to first. */
export function skippingUnknownLength(compressor: readonly NamedFilter[]): readonly NamedFilter[] {
  const claim = { header: { key: "content-length", value: claimed }, appendAction: Action.ADD_IF_ABSENT };
  const typedConfig = packAny(HeaderMutationSchema, {
    mutations: { responseMutations: [{ action: { case: "append", value: claim } }] },
  });
  return [
    buildScript("unknown_length", source),
    ...compressor,
    { name: "envoy.filters.http.header_mutation", typedConfig },
  ];
}

const source = luaFiles("kit/unknown-length.lua");
