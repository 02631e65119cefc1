// The authentication scheme is case-insensitive (https://www.rfc-editor.org/rfc/rfc9110#section-11.1), but Envoy's
// authentication filters accept only one spelling, such as `Bearer`.
import { fieldsOf, listOf, textOf } from "../../core/lib/index.ts";
import type { FilterReplay } from "../../core/replay/index.ts";
import type { NamedFilter } from "./filter.ts";
import type { AuthScheme } from "./prepared.ts";
import { buildScript, luaFiles, luaFilterContextOf } from "./script.ts";

/** A script that first rewrites these schemes to the spelling that the filter expects. */
export function normalizeSchemes(all: readonly AuthScheme[] = []): readonly NamedFilter[] {
  const schemes = [...new Map(all.map((each) => [`${each.header} ${each.scheme}`, each])).values()];
  return schemes.length === 0 ? [] : [buildScript("auth_scheme", source, { schemes })];
}

const source = luaFiles("kit/auth-scheme.lua");

export const replayAuthScheme: FilterReplay = (config, { headers }) => {
  for (const entry of listOf(luaFilterContextOf(config)["schemes"])) {
    const { header, scheme } = fieldsOf(entry);
    const [, sent = "", credentials] = /^(\S+)\s+(.*)$/.exec(headers.get(textOf(header))?.join(",") ?? "") ?? [];
    if (sent.toLowerCase() === textOf(scheme).toLowerCase())
      headers.set(textOf(header), [`${textOf(scheme)} ${credentials}`]);
  }
  return {};
};
