// Envoy's compressor compresses every response of unknown length. To make it skip such a response, we give the response
// a `Content-Length` of zero before the compressor, and remove that afterwards.
import { HeaderValueOption_HeaderAppendAction as Action } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import type { NamedFilter } from "./filter.ts";
import { writeHeader } from "./messages.ts";
import { buildScript, luaFiles } from "./script.ts";
import { mutatingResponse } from "./spellings.ts";

/**
 * The length that we give such a response: zero, spelled so that it differs from a backend's own `Content-Length: 0`.
 * The Lua script has the same constant.
 */
const claimed = "000";

/** Wraps a compressor so that it skips responses of unknown length. Responses pass these filters from last to first. */
export function skippingUnknownLength(compressor: readonly NamedFilter[]): readonly NamedFilter[] {
  const claim = writeHeader("content-length", claimed, Action.ADD_IF_ABSENT);
  return [buildScript("unknown_length", source), ...compressor, mutatingResponse(claim)];
}

const source = luaFiles("kit/unknown-length.lua");
