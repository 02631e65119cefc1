// The script also runs for a single limit, because a backend can send these headers too. Removing the backend's headers
// would hide a backend limit that is closer to being reached than ours.
import type { NamedFilter } from "./filter.ts";
import { buildScript, luaFiles } from "./script.ts";

const source = luaFiles("kit/limit-headers.lua");

/**
 * Keeps one of each `X-RateLimit-*` header: that of the limit with the fewest requests left. This filter goes before
 * each limit that adds the headers.
 */
export const mergeLimitHeaders = (): NamedFilter => buildScript("limit_headers", source);
