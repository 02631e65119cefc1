// Protects the headers on which routing, framing and authentication depend from changes by users' servers and scripts.
import type { RequestFilter } from "../../core/ir/index.ts";
import { controlHeaders } from "../../core/envoy-facts/index.ts";
import type { BuiltFilters } from "./filter.ts";
import { buildScript, luaFiles } from "./script.ts";
import { canonicalHeaderName, headerVariantsPattern } from "./spellings.ts";

/** The names and prefixes are in lower case, and with `-` for `_`. */
export type ProtectedHeaders = { readonly names: readonly string[]; readonly prefixes: readonly string[] };

const alwaysProtectedNames = [...controlHeaders, ":method", ":scheme", "forwarded", "x-real-ip"];
const protectedPrefixes = ["x-envoy-", "x-forwarded-", "x-gatewright-"];

export function protectedHeadersOf(
  { guardedHeaders = [] }: Pick<RequestFilter, "guardedHeaders">,
  changesPath = false,
): ProtectedHeaders {
  const guarded = guardedHeaders.map(canonicalHeaderName);
  return {
    names: [...alwaysProtectedNames, ...(changesPath ? [] : [":path"]), ...guarded],
    prefixes: protectedPrefixes,
  };
}

/** A regular expression that matches all variants of the protected headers' names. */
export const protectedHeadersPattern = (protectedHeaders: ProtectedHeaders): string =>
  [
    ...protectedHeaders.names.map(headerVariantsPattern),
    ...protectedHeaders.prefixes.map((prefix) => `${headerVariantsPattern(prefix)}.*`),
  ].join("|");

const source = luaFiles("kit/is-fixed.lua", "kit/restore-headers.lua");

/**
 * Two scripts that enclose a filter whose header changes Envoy cannot restrict: the first saves the protected headers,
 * and the second restores them.
 */
export function buildHeaderSaveAndRestore(
  protectedHeaders: ProtectedHeaders,
): Required<Pick<BuiltFilters, "before" | "after">> {
  const context = {
    names: Object.fromEntries(protectedHeaders.names.map((name) => [name, true])),
    prefixes: [...protectedHeaders.prefixes],
  };
  return {
    before: [buildScript("note_headers", source, context)],
    after: [buildScript("restore_headers", source, { ...context, restores: true })],
  };
}
