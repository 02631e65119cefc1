// Finds whether filters can change a request's path, method or route after Envoy has selected the route.
import { filtersOfHost, hasValueConditions, type RequestFilter, type VirtualHost } from "../core/ir/index.ts";
import { isRateLimit } from "./kit/index.ts";
import { traitsOf } from "./lookup.ts";

/** Whether a request is sure to leave this filter with the same path and method. */
export const keepsPath = (filter: RequestFilter): boolean =>
  (traitsOf(filter).isInstant ?? traitsOf(filter).keepsPath) === true;

/** Whether each request of the host reaches the router with the method by which its route was selected. */
export const keepsMethods = (host: VirtualHost): boolean =>
  host.rerouting === undefined && host.modules === undefined && filtersOfHost(host).every(keepsPath);

/**
 * Whether upgrades need different filters from ordinary requests. Envoy treats all that a client sends after an upgrade
 * as the body of its request, and a client sends nothing before the 101.
 */
export const needsUpgradeVariant = (filter: RequestFilter): boolean =>
  (traitsOf(filter).limitsBody ?? traitsOf(filter).readsBody) === true;

/** A listener's global limits that precede its authentication. They must count requests without a backend too. */
function rateLimitsBeforeAuth(filters: readonly RequestFilter[]): readonly RequestFilter[] {
  const lastAuthIndex = filters.findLastIndex((filter) => traitsOf(filter).authenticates);
  return filters
    .slice(0, Math.max(lastAuthIndex, 0))
    .filter((each) => traitsOf(each).limit === "global" && isRateLimit(traitsOf(each)));
}

/**
 * Whether a request can change its route on this host: by an early extension, by a temporary route, or by a filter of
 * the listener that changes the path, or headers and parameters that some route matches.
 */
export const mayReroute = ({ rerouting, filters, routes }: VirtualHost): boolean =>
  rerouting === "early" ||
  (filters !== undefined &&
    (rateLimitsBeforeAuth(filters).length > 0 ||
      filters.some((filter) => !keepsPath(filter) || needsUpgradeVariant(filter)) ||
      routes.some(({ match }) => hasValueConditions(match))));
