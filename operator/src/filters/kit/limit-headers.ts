// Merges the `X-RateLimit-*` response headers of our rate limits and of the backend, whose limit may be nearer.
import type { NamedFilter } from "./filter.ts";
import { buildScript, luaFiles } from "./script.ts";

const source = luaFiles("kit/limit-headers.lua");

/**
 * Keeps one of each `X-RateLimit-*` header: that of the limit with the fewest requests left. This filter goes before
 * each limit that adds the headers.
 */
export const mergeLimitHeaders = (): NamedFilter => buildScript("limit_headers", source);
