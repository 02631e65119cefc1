import { filtersOfRule, type Route, type SessionCookies, withRuleFilters } from "../../../core/ir/index.ts";
import { isFilterOf, sessionPersistence as sessionFilter } from "../../../filters/index.ts";
import { isSessionFilter } from "../running-order.ts";

/** Sets `Secure` and `SameSite` on a route's session cookie, from the listener's scheme and the Gateway's settings. */
export function withCookieAttributes(route: Route, scheme: string, { secure, sameSite }: SessionCookies = {}): Route {
  const isSecure = secure === "Always" || (secure !== "Never" && (scheme === "https" || sameSite === "None"));
  if (!filtersOfRule(route).some(isSessionFilter) || (!isSecure && sameSite === undefined)) return route;
  const filters = filtersOfRule(route).map((filter) =>
    isFilterOf(sessionFilter, filter) && filter.config.carrier === "cookie"
      ? { ...filter, config: { ...filter.config, ...(isSecure && { isSecure }), ...(sameSite && { sameSite }) } }
      : filter,
  );
  return withRuleFilters(route, filters);
}
