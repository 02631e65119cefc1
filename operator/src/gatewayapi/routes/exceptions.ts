// Fits the exceptions of filters to a host and its rules, so that no rewrite leads from an exception to something that
// the filter guards: docs/adr/0120-exceptions.md
import {
  backendsOf,
  configurationTraits,
  exceptedRouteKey,
  type FilterException,
  filtersOfRoute,
  holdsFor,
  isStandIn,
  mapRouteFilters,
  matchesByPathAlone,
  type PathChange,
  pathChangeOf,
  type PathMatch,
  type RequestFilter,
  type Route,
  sequenceOf,
  type VirtualHost,
  waysOf,
} from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import {
  choosesClients,
  headersOf,
  isUnambiguousPath,
  markOf,
  normalName,
  overridingHeaders,
  overridingHeadersOf,
  pathsOf,
  traitsOf,
} from "../../filters/index.ts";
import { covers as coversHost, intersectHostnames } from "../attach/index.ts";
import { backendOfCluster } from "../backends/index.ts";
import { filtersOfService, writesOf } from "./additions.ts";
import { withCorsCopies } from "./skipped-settings.ts";
import { ownsGuarded } from "./skipped-logins.ts";

const hasExceptions = ({ except }: RequestFilter): boolean => except !== undefined;

export function withFittedExceptions(host: VirtualHost): VirtualHost {
  const { filters, routes } = host;
  const isConcerned = (route: Route) => filtersOfRoute(route).some(hasExceptions);
  if (!filters?.some(hasExceptions) && !routes.some(isConcerned)) return host;
  return {
    ...host,
    ...(filters && { filters: filters.map((filter) => fitted(filter, host)) }),
    routes: routes.flatMap((route) =>
      isConcerned(route) ? withCorsCopies(route).map((each) => inRoute(each, host)) : route,
    ),
  };
}

/** Adds the gates of the host's routes to its filters, and drops the copies of routes that no request can take there. */
export function withGates(host: VirtualHost): VirtualHost {
  if (!host.routes.some(({ skips }) => skips)) return host;
  const routes = host.routes.filter((route) => route.skips?.every((gate) => fitted(gate, host, route).except) ?? true);
  const gates = new Map(routes.flatMap(({ skips = [] }) => skips).map((gate) => [markOf(gate), fitted(gate, host)]));
  const { filters = [] } = host;
  // The listener's CORS filter applies the policy of the request's route, so the gates of such policies must come before it.
  const hasCors = filters.some((filter) => traitsOf(filter).isCors);
  const { first = [], last = [] } = Object.groupBy(gates.values(), ({ config }) =>
    hasCors && config === "cors" ? "first" : "last",
  );
  return { ...host, routes, ...(gates.size > 0 && { filters: [...first, ...filters, ...last] }) };
}

const inRoute = (route: Route, host: VirtualHost): Route =>
  mapRouteFilters(route, (list) => list.map((filter) => fitted(filter, host, route)));

/** The filter with the exceptions that can apply on this host, and on this route if it is not the listener's. */
function fitted<F extends RequestFilter>(filter: F, host: VirtualHost, route?: Route): F {
  if (filter.except === undefined) return filter;
  const except = filter.except.flatMap((entry): readonly FilterException[] => {
    const named = route ? atRoute(entry, route) : amongRoutes(entry, host);
    const onHost = named && atHost(named, host);
    if (onHost === undefined || (route && !overlap(entry.path, route.match.path))) return [];
    const rules = traitsOf(filter).isGuard ? (route ? [route] : routesReachedBy(entry, host)) : [];
    const unless = rules
      .filter((each) => holdsFor(entry, each.origin))
      .filter((each) => leadsToGuarded(entry, filter, each, host) || leavesItsRoute(entry, filter, each, host))
      .map(({ origin, match }) => ({ rule: origin, path: match.path }));
    const own = unless.length === 0 ? onHost : { ...onHost, unless };
    return [route === undefined && (own.routes ?? own.unless) ? { ...own, isByRoute: true } : own];
  });
  const copy: F & { except?: readonly FilterException[] } = { ...filter, except };
  if (except.length === 0) delete copy.except;
  return copy;
}

/** Leaves out the `routes`, which the route decides. Undefined if they do not name it. */
const atRoute = ({ routes, ...rest }: FilterException, { origin }: Route): FilterException | undefined =>
  routes === undefined || routes.includes(exceptedRouteKey(origin)) ? rest : undefined;

/** Narrows `routes` to those of the host, and leaves them out if they take all its requests. Undefined if it has none. */
function amongRoutes(entry: FilterException, host: VirtualHost): FilterException | undefined {
  const { routes: stated, ...rest } = entry;
  if (stated === undefined) return entry;
  const named = host.routes.filter(({ origin }) => holdsFor(entry, origin));
  // A route's own login answers its callback in a route of its own.
  const logins = named.flatMap(filtersOfRoute).filter((filter) => pathsOf(filter).length > 0);
  const routes = [...new Set([...named, ...logins].flatMap(({ origin }) => (origin ? exceptedRouteKey(origin) : [])))];
  if (routes.length === 0) return undefined;
  const end = host.routes.findIndex(({ match }) => matchesByPathAlone(match) && covers(match.path, everyPath));
  const takeAll = end >= 0 && host.routes.slice(0, end + 1).every(({ origin }) => holdsFor({ routes }, origin));
  return takeAll ? rest : { ...rest, routes };
}

/** Leaves out the hostnames that the virtual host already decides. Undefined if the entry matches none of its requests. */
function atHost(entry: FilterException, { host, proxy }: VirtualHost): FilterException | undefined {
  const { hostnames, ...rest } = entry;
  if (hostnames === undefined) return entry;
  // In the mesh, the address that was dialled selects the routes, so a client can claim any host.
  if (!configurationTraits(proxy).isAtEdge) return undefined;
  if (hostnames.some((name) => coversHost(name, host))) return rest;
  const possible = hostnames.filter((name) => intersectHostnames(name, host) !== undefined);
  return possible.length === 0 ? undefined : { ...rest, hostnames: possible };
}

/** The routes that may get a request of the exception. */
function routesReachedBy({ path }: FilterException, { routes }: VirtualHost): readonly Route[] {
  const end = routes.findIndex(({ match }) => matchesByPathAlone(match) && covers(match.path, path ?? everyPath));
  return routes
    .slice(0, end === -1 ? undefined : end + 1)
    .filter(({ match }) => overlap(path && lower(path), lower(match.path)));
}

/** Whether a rule rewrites the host or path of an excepted request to one that the filter is there to guard. */
function leadsToGuarded(entry: FilterException, filter: RequestFilter, route: Route, host: VirtualHost): boolean {
  const { action, origin, match } = route;
  if (action.kind !== "forward") return false;
  const { hostnames, path } = entry;
  const change = action.rewrite?.path;
  const guardsService = action.backends.flatMap(filtersOfService).some((each) => deepEqual(each.origin, filter.origin));
  // Whoever owns the filter or the backends may say which of their paths are open.
  const isOwnerIn = (namespace: string) => ownsGuarded(namespace, filter, route);
  const isOwner = isOwnerIn(origin.namespace);

  const overriding = overridingHeadersOf([entry]);
  if (!isOwner && maySet(route, overriding)) return true;
  const ofListener = host.filters ?? [];
  // The filters of a ListenerSet follow those of its Gateway.
  const later = ofListener.includes(filter) ? ofListener.slice(ofListener.indexOf(filter) + 1) : [];
  const isForeign = ({ origin: own }: RequestFilter) => own !== undefined && !isOwnerIn(own.namespace);
  if (later.some((each) => isForeign(each) && mayWrite(each, overriding))) return true;

  const newHosts = action.backends.flatMap(({ hostRewrite }) => hostRewrite ?? action.rewrite?.host ?? []);
  const leavesHosts = newHosts.some(
    (each) => hostnames?.some((name) => coversHost(name, each.toLowerCase())) === false,
  );
  if (leavesHosts && (guardsService || !isOwner)) return true;
  if (path === undefined || change === undefined) return false;

  const open = (filter.except ?? []).filter((other) => isAsWide(other, entry)).map((other) => other.path ?? everyPath);
  const isOpen = (paths: PathMatch) => open.some((each) => covers(each, paths));
  if (isOpen(rewritten(path, match.path, change))) return false;
  if (!isOwner) return true;
  // The exception names a part of the rule's paths, and a new prefix keeps that part apart from the rest.
  if (!covers(path, match.path)) return change.kind !== "prefix";
  const mayShareBackend = (other: Route) => sharesBackend(other, route) || isBrokenBeside(other, route, filter);
  return guardsService || host.routes.some((other) => !isOpen(other.match.path) && mayShareBackend(other));
}

/** Whether a rule of a route that is excepted by name can ask its backend for the path of a guarded rule. */
function leavesItsRoute(entry: FilterException, filter: RequestFilter, route: Route, host: VirtualHost): boolean {
  if (entry.routes === undefined || entry.path !== undefined || !choosesClients(traitsOf(filter))) return false;
  const asksForAny =
    filtersOfRoute(route).some((each) => traitsOf(each).rewritesPath) ||
    (!ownsGuarded(route.origin.namespace, filter, route) && maySet(route, overridingHeaders.path));
  if (asksForAny) return guardedBeside(entry, filter, route, host).length > 0;
  const [own, change] = [route.match.path, pathChangeOf(route)];
  if (change === undefined) return false;
  const result = rewritten(own, own, change);
  if (filter.except?.some((other) => other.path && isAsWide(other, entry) && covers(other.path, result))) return false;
  const reached = new Set(routesReachedBy({ path: result }, host));
  return guardedBeside(entry, filter, route, host).some((other) => {
    const [{ path }, itsChange] = [other.match, pathChangeOf(other)];
    if (itsChange === undefined) return reached.has(other);
    const itsResult = rewritten(path, path, itsChange);
    // If both rules give a path the same new prefix, the guarded rule takes all the requests that lead there.
    const isAlike = change.kind === "prefix" && covers(own, path) && deepEqual(rewritten(path, own, change), itsResult);
    return !isAlike && overlap(lower(result), lower(itsResult));
  });
}

/** The rules of a host at which a filter guards a backend of a route that it excepts by name. */
function guardedBeside(
  entry: FilterException,
  filter: RequestFilter,
  route: Route,
  host: VirtualHost,
): readonly Route[] {
  const isExcepted = ({ origin, match }: Route) =>
    filter.except?.some(
      ({ routes, ...other }) =>
        isAsWide(other, entry) &&
        holdsFor(routes ? { routes } : {}, origin) &&
        covers(other.path ?? everyPath, match.path),
    );
  const hasFilter = (other: Route) =>
    waysOf(host, other)
      .flatMap(sequenceOf)
      .some(({ origin }) => deepEqual(origin, filter.origin));
  return routesReachedBy({}, host).filter(
    (other) =>
      (isBrokenBeside(other, route, filter) || (sharesBackend(other, route) && hasFilter(other))) && !isExcepted(other),
  );
}

/** A rule that answers 500 has lost its backends and guards, so it may have had these. Other teams' rules do not count. */
const isBrokenBeside = ({ action, origin }: Route, route: Route, filter: RequestFilter): boolean =>
  action.kind === "respond" &&
  action.status === 500 &&
  isStandIn(action) &&
  [route.origin.namespace, filter.origin?.namespace].includes(origin.namespace);

/** Whether a route's author can make it set one of these request headers. */
function maySet(route: Route, headers: readonly string[]): boolean {
  const modifiers = [route, ...backendsOf(route)].flatMap(({ requestHeaders }) => requestHeaders ?? []);
  const own = filtersOfRoute(route).filter(
    ({ origin }) => (origin ?? route.origin).namespace === route.origin.namespace,
  );
  return (
    modifiers.flatMap(({ set, add }) => [...set, ...add]).some(({ name }) => headers.includes(normalName(name))) ||
    own.some((filter) => mayWrite(filter, headers))
  );
}

/** Whether a filter names one of these headers, or has a script or a server that may set any. */
const mayWrite = (filter: RequestFilter, headers: readonly string[]): boolean =>
  headers.length > 0 &&
  ((traitsOf(filter).changesAnyHeader ?? headersOf(filter)?.writesUnnamed) === true ||
    writesOf(filter).some((name) => headers.includes(name)));

const backendNameOf = (cluster: string): string => backendOfCluster(cluster)?.key ?? cluster;

const sharesBackend = (left: Route, right: Route): boolean =>
  backendsOf(left).some((one) =>
    backendsOf(right).some((other) => backendNameOf(one.cluster) === backendNameOf(other.cluster)),
  );

/** Whether `other` takes all the hosts, methods, clients and routes that `entry` takes. */
const isAsWide = (other: FilterException, entry: FilterException): boolean =>
  (["hostnames", "methods", "clients", "routes"] as const).every(
    (field) => other[field] === undefined || deepEqual(other[field], entry[field]),
  );

/** The paths that a backend may get for those `excepted` paths that a rule has `matched`. */
function rewritten(excepted: PathMatch, matched: PathMatch, change: PathChange): PathMatch {
  // Envoy does not normalize a rewritten path, so a backend may read `/public/..` as `/`.
  if (change.kind === "regex" || !isUnambiguousPath(change.value)) return everyPath;
  if (change.kind === "fullPath") return { kind: "exact", value: change.value };
  if (excepted.kind === "regex" || !covers(matched, excepted)) return { kind: "prefix", value: change.value };
  const rest = excepted.value.slice(withoutSlash(matched.value).length);
  return { kind: excepted.kind, value: `${withoutSlash(change.value)}${rest}` || "/" };
}

const everyPath: PathMatch = { kind: "prefix", value: "/" };

/** Rules and backends may take a path in any case. */
const lower = (path: PathMatch): PathMatch => ({ ...path, value: path.value.toLowerCase() });

const withoutSlash = (prefix: string): string => (prefix === "/" ? "" : prefix);

/** Whether `outer` is sure to match all paths that `inner` matches. */
export function covers(outer: PathMatch, inner: PathMatch): boolean {
  if (outer.kind !== "prefix") return deepEqual(outer, inner);
  if (outer.value === "/") return true;
  return inner.kind !== "regex" && `${inner.value}/`.startsWith(`${outer.value}/`);
}

/** Whether some path may match both. */
export const overlap = (left: PathMatch | undefined, right: PathMatch): boolean =>
  left === undefined || left.kind === "regex" || right.kind === "regex" || covers(left, right) || covers(right, left);
