// The script also runs for a single limit, because a backend can send these headers too. Removing the backend's would
// hide a limit of the backend that is nearer than ours.
import type { NamedFilter } from "./filter.ts";
import { buildScript, luaFiles } from "./script.ts";

const source = luaFiles("kit/limit-headers.lua");

/**
 * Leaves one of each `X-RateLimit-*` header: that of the limit with the fewest requests left. This filter goes before
 * each limit that adds the headers.
 */
export const mergeLimitHeaders = (): NamedFilter => buildScript("limit_headers", source);
