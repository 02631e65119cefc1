// Protects the fixed headers, on which routing, framing and authentication depend, from users' servers and scripts.
import type { RequestFilter } from "../../core/ir/index.ts";
import { controlHeaders } from "../../core/lib/index.ts";
import type { BuiltFilters } from "./filter.ts";
import { buildScript, luaFiles } from "./script.ts";
import { normalName, spellingsOf } from "./spellings.ts";

/** The names and prefixes are in lower case, and with `-` for `_`. */
export type FixedHeaders = { readonly names: readonly string[]; readonly prefixes: readonly string[] };

const names = [...controlHeaders, ":method", ":scheme", "forwarded", "x-real-ip"];
const prefixes = ["x-envoy-", "x-forwarded-", "x-gatewright-"];

export function fixedHeadersOf(
  { guardedHeaders = [] }: Pick<RequestFilter, "guardedHeaders">,
  changesPath = false,
): FixedHeaders {
  const guarded = guardedHeaders.map(normalName);
  return { names: [...names, ...(changesPath ? [] : [":path"]), ...guarded], prefixes };
}

/** A regular expression that matches all variants of the fixed headers' names. */
export const fixedHeadersPattern = (fixed: FixedHeaders): string =>
  [...fixed.names.map(spellingsOf), ...fixed.prefixes.map((prefix) => `${spellingsOf(prefix)}.*`)].join("|");

const source = luaFiles("kit/is-fixed.lua", "kit/restore-headers.lua");

/**
 * Two scripts that enclose a filter whose header changes Envoy cannot restrict: the first saves the fixed headers, and
 * the second restores them.
 */
export function restoreFixedHeaders(fixed: FixedHeaders): Required<Pick<BuiltFilters, "before" | "after">> {
  const context = { names: Object.fromEntries(fixed.names.map((name) => [name, true])), prefixes: [...fixed.prefixes] };
  return {
    before: [buildScript("note_headers", source, context)],
    after: [buildScript("restore_headers", source, { ...context, restores: true })],
  };
}
