// Narrows each filter's `except`, the requests that skip it, to what can match on one virtual host and rule. A gate is
// a filter that only marks the requests that match such exceptions: operator/src/access/README.md
import {
  createUnsafeExceptionTest,
  matchesAllRequests,
  pathsOverlap,
  routesReachedBy,
  withNarrowedExceptions,
  loginAfterPreflights,
} from "../../../access/index.ts";
import {
  appliesToRule,
  configurationTraits,
  coversHost,
  exceptedRouteKey,
  type FilterException,
  filtersOfRoute,
  mapRouteFilters,
  pathChangeOf,
  type RequestFilter,
  type Route,
  type VirtualHost,
} from "../../../core/ir/index.ts";
import { filterPathsHandledBy, hostWideGateOf, skipFlagOfFilter, traitsOf } from "../../../filters/index.ts";
import { intersectHostnames } from "../../attach/index.ts";
import { withCorsCopies } from "./skipped-settings.ts";

const hasExceptions = ({ except }: RequestFilter): boolean => except !== undefined;

/** Adapts the exceptions of all filters, or only of those that were added since the last pass (`isNew`). */
export function withHostExceptions(host: VirtualHost, isNew?: (filter: RequestFilter) => boolean): VirtualHost {
  const { filters, routes } = host;
  const routeHasExceptions = (route: Route) => filtersOfRoute(route).some(hasExceptions);
  if (!filters?.some(hasExceptions) && !routes.some(routeHasExceptions)) return host;
  const narrow = createExceptionNarrower(host);
  const narrowed = <F extends RequestFilter>(filter: F, route?: Route): F =>
    isNew?.(filter) === false ? filter : narrow(filter, route);
  const copiesOf = (route: Route) => (isNew ? [route] : withCorsCopies(route));
  const inRoute = (route: Route) => mapRouteFilters(route, (list) => list.map((filter) => narrowed(filter, route)));
  return withNarrowedExceptions({
    ...host,
    ...(filters && { filters: filters.map((filter) => narrowed(filter)) }),
    routes: routes.flatMap((route) => (routeHasExceptions(route) ? copiesOf(route).map(inRoute) : route)),
  });
}

/**
 * Adds the gates of the host's routes to its filters, and drops the copies of routes that no request can match on this
 * host.
 */
export function withGates(host: VirtualHost): VirtualHost {
  if (!host.routes.some(({ skips }) => skips)) return host;
  const narrowed = createExceptionNarrower(host);
  const routes = host.routes.filter((route) => route.skips?.every((gate) => narrowed(gate, route).except) ?? true);
  const declared = routes.flatMap(({ skips = [] }) => skips);
  const hostWide = routes.some(pathChangeOf) ? declared.flatMap((gate) => hostWideGateOf(gate) ?? []) : [];
  const gates = new Map([...hostWide, ...declared].map((gate) => [skipFlagOfFilter(gate), narrowed(gate)]));
  const { filters = [] } = host;
  // The listener's CORS filter applies the policy of the request's route, so the gates of such policies must come before it.
  const hasCors = filters.some((filter) => traitsOf(filter).isCors) || loginAfterPreflights(host) !== undefined;
  const { first = [], last = [] } = Object.groupBy(gates.values(), ({ config }) =>
    hasCors && config === "cors" ? "first" : "last",
  );
  return { ...host, routes, ...(gates.size > 0 && { filters: [...first, ...filters, ...last] }) };
}

/**
 * Returns a function that reduces a filter's exceptions to those that can apply on this host and, unless it is the
 * listener's filter, on one route.
 */
function createExceptionNarrower(host: VirtualHost) {
  const opensMorePaths = createUnsafeExceptionTest(host);
  return <F extends RequestFilter>(filter: F, route?: Route): F => {
    if (filter.except === undefined) return filter;
    const except = filter.except.flatMap((entry): readonly FilterException[] => {
      const named = route ? narrowToRoute(entry, route) : narrowToRoutes(entry, host);
      const onHost = named && narrowToHost(named, host);
      if (onHost === undefined || (route && !pathsOverlap(entry.path, route.match.path))) return [];
      const rules = traitsOf(filter).isGuard ? (route ? [route] : routesReachedBy(entry, host)) : [];
      const unless = rules
        .filter((each) => appliesToRule(entry, each.origin) && opensMorePaths(entry, filter, each))
        .map(({ origin, match }) => ({ rule: origin, path: match.path }));
      const own = unless.length === 0 ? onHost : { ...onHost, unless: [...(onHost.unless ?? []), ...unless] };
      return [route === undefined && (own.routes ?? own.unless) ? { ...own, isByRoute: true } : own];
    });
    const copy: F & { except?: readonly FilterException[] } = { ...filter, except };
    if (except.length === 0) delete copy.except;
    return copy;
  };
}

/** Removes an exception's `routes`, since the route is known here. Undefined if they do not include this route. */
const narrowToRoute = ({ routes, ...rest }: FilterException, { origin }: Route): FilterException | undefined =>
  routes === undefined || routes.includes(exceptedRouteKey(origin)) ? rest : undefined;

/**
 * Narrows an exception's `routes` to those of the host, and removes the field if they cover all its requests. Undefined
 * if the host has none of them.
 */
function narrowToRoutes(entry: FilterException, host: VirtualHost): FilterException | undefined {
  const { routes: declared, ...rest } = entry;
  if (declared === undefined) return entry;
  const named = host.routes.filter(({ origin }) => appliesToRule(entry, origin));
  // A route's OIDC filter handles its callback in a separate route.
  const logins = named.flatMap(filtersOfRoute).filter((filter) => filterPathsHandledBy(filter).length > 0);
  const routes = [...new Set([...named, ...logins].flatMap(({ origin }) => (origin ? exceptedRouteKey(origin) : [])))];
  if (routes.length === 0) return undefined;
  const end = host.routes.findIndex(({ match }) => matchesAllRequests(match));
  const takeAll = end >= 0 && host.routes.slice(0, end + 1).every(({ origin }) => appliesToRule({ routes }, origin));
  return takeAll ? rest : { ...rest, routes };
}

/**
 * Removes the hostnames from an exception if the virtual host already implies them. Undefined if the exception matches
 * none of the host's requests.
 */
function narrowToHost(entry: FilterException, { host, proxy }: VirtualHost): FilterException | undefined {
  const { hostnames, ...rest } = entry;
  if (hostnames === undefined) return entry;
  // In the mesh, the address that was dialled selects the routes, so a client can claim any host.
  if (!configurationTraits(proxy).isAtEdge) return undefined;
  if (hostnames.some((name) => coversHost(name, host))) return rest;
  const possible = hostnames.filter((name) => intersectHostnames(name, host) !== undefined);
  return possible.length === 0 ? undefined : { ...rest, hostnames: possible };
}
