// What the Gateway API's filter and the opaque form have in common.
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import { buildScript, luaFiles, type NamedFilter } from "../kit/index.ts";

/** The timeout for the authorization server. */
export const timeout = durationFromMs(5_000);

const hopSource = luaFiles("external-auth/hop-headers.lua");

/**
 * Removes the copied headers that the server's `Connection` header names, since `ext_authz` copies those too. It runs
 * when the server has answered.
 */
export const removeHopHeaders = (copied: readonly string[]): readonly NamedFilter[] =>
  copied.length === 0 ? [] : [buildScript("hop_headers", hopSource, { copied: [...copied] })];

export const namesOf = (names: readonly string[]) => ({
  patterns: names.map((name) => ({ matchPattern: { case: "exact", value: name } as const, ignoreCase: true })),
});
