// Strips OIDC session cookies on the rules of a host that lack the OIDC filter, since browsers send them to all paths.
// With `cookieDomain`, other hosts that do not use the filter still forward them.
import type { NamedFilter } from "./filter.ts";
import { buildScript, luaFiles } from "./script.ts";

const source = luaFiles("kit/cookies.lua", "kit/remove-cookies.lua");

/** Removes the cookies of a request whose names start with one of the prefixes. */
export const removeCookies = (prefixes: readonly string[]): NamedFilter =>
  buildScript("login_cookies", source, { prefixes: [...prefixes] });
