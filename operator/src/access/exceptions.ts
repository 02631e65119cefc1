// Keeps an exception (an HTTPFilter's `except`: requests that skip it) from exposing more than it names. It is ignored
// or narrowed on a rule that could rewrite an exempt request to a path that the filter protects. A guard is an auth
// filter or limit. See docs/adr/0120-exceptions.md
import {
  appliesToRule,
  coversHost,
  destinationsOf,
  type FilterException,
  filterPathsOf,
  filtersInOrder,
  filtersOfRoute,
  isSubstituteResponse,
  listsOfBackend,
  mapRouteFilters,
  namespaceOfDestination,
  type Origin,
  type PathChange,
  pathChangeOf,
  type PathMatch,
  type RequestFilter,
  type Route,
  routeBackendsOf,
  type VirtualHost,
} from "../core/ir/index.ts";
import { deepEqual } from "../core/lib/index.ts";
import {
  anyMethodBut,
  choosesClients,
  gatesDirectResponse,
  headerUseOf,
  isUnambiguousPath,
  normalName,
  overridingHeaders,
  overridingHeadersOf,
  traitsOf,
  unambiguousPath,
} from "../filters/index.ts";
import {
  allPaths,
  coversPaths,
  lowerCaseMatch,
  matchesAllRequests,
  pathsOverlap,
  withoutSlash,
} from "./rules/paths.ts";
import { rewriteReachOf } from "./rewrites/reach.ts";
import { createBypassFinder, maxBypasses } from "./rewrites/bypasses.ts";
import { excludedRequestsOf } from "./rewrites/routes.ts";
import { type HostRules, hostRulesOf, sharesBackend } from "./rules/rules.ts";
import { pathMatches, pathStaysWithin, withoutOverride } from "./planned-route.ts";

/** `beside` returns the routes that share a backend with this one, including those that currently fail closed. */
type LazyRules = { readonly host: VirtualHost; readonly beside: (route: Route) => readonly Route[] };

/** Returns a test for whether an exception, if applied to a route of this host, would expose more than it names. */
export function createExceptionLimits(host: VirtualHost) {
  let rules: HostRules | undefined;
  function beside(route: Route): readonly Route[] {
    const own = { route, destinations: destinationsOf(route) ?? [] };
    return (rules ??= hostRulesOf(host)).all.flatMap((each) =>
      !isFixedResponse(each.route) && sharesBackend(own, each) ? each.route : [],
    );
  }
  return (entry: FilterException, filter: RequestFilter, route: Route): boolean =>
    rewritesToGuarded(entry, filter, route, { host, beside }) ||
    reachesGuardedRule(entry, filter, route, { host, beside });
}

/**
 * The extra conditions that a request must meet to use an exception, because a backend may interpret the request
 * differently.
 */
export function exceptionHeaderTests({ methods, path, unless, isByRoute }: FilterException, filter: RequestFilter) {
  const excludes = traitsOf(filter).isGuard ?? gatesDirectResponse(filter);
  const overrides = methods && excludes ? withoutOverride(anyMethodBut(methods)) : [];
  const paths = unless && !isByRoute ? [pathMatches(unambiguousPath)] : path ? [pathStaysWithin(path)] : [];
  return {
    ofMethod: { tests: overrides, cause: "an override header names another method" },
    ofPath: { tests: paths, cause: "the backend may interpret the path differently" },
  };
}

/**
 * Narrows the exceptions of a host's guards, so that they never apply to a request that is rewritten to a guarded path.
 */
export function withNarrowedExceptions(host: VirtualHost): VirtualHost {
  if (!host.routes.some(pathChangeOf)) return host;
  const rules = hostRulesOf(host);
  const bypassesOf = createBypassFinder(rules);
  const found = rules.all.map((own) =>
    bypassesOf(own).flatMap((bypass) =>
      bypass.enforced.flatMap((guard) => excludedRequestsOf(own, bypass).map((each) => ({ guard, each }))),
    ),
  );
  function narrow<F extends RequestFilter>(filter: F, among: (typeof found)[number], isOfListener = false): F {
    const own = among.filter(({ guard }) => deepEqual(guard.filter?.origin, filter.origin));
    if (own.length === 0 || filter.except === undefined) return filter;
    const except = filter.except.map((entry) => {
      const { routes: _routes, unless: _unless, isByRoute: _isByRoute, ...stated } = entry;
      // An exception that also applies to the guarded rule exposes nothing new there.
      const detours = own.flatMap(({ guard, each }) =>
        appliesToRule(entry, each.rule) && !guard.except.some((one) => deepEqual(one, stated)) ? each : [],
      );
      return detours.length > 0 ? { ...entry, detours, ...(isOfListener && { isByRoute: true }) } : entry;
    });
    return { ...filter, except };
  }
  const routes = host.routes.map((route, index) =>
    found[index]?.length
      ? mapRouteFilters(route, (list) => list.map((each) => narrow(each, found[index] ?? [])))
      : route,
  );
  return {
    ...host,
    routes,
    ...(host.filters && { filters: host.filters.map((each) => narrow(each, found.flat(), true)) }),
  };
}

const isFixedResponse = ({ action }: Route): boolean => action.kind !== "forward" && !isSubstituteResponse(action);

/** Whether a namespace may decide what a filter guards on a rule: it must own the filter or all backends. */
export function ownsFilterOrBackends(
  namespace: string,
  filter: RequestFilter,
  { action }: Pick<Route, "action">,
): boolean {
  if (namespace === filter.origin?.namespace || action.kind !== "forward") return true;
  const others = [
    ...action.backends.flatMap(({ members = [] }) => members),
    ...action.mirrors.map(({ cluster }) => cluster),
  ];
  return [...(destinationsOf({ action }) ?? []), ...others].every((each) => namespaceOfDestination(each) === namespace);
}

const targetsService = (filter: RequestFilter, route: Route): boolean =>
  routeBackendsOf(route)
    .map(({ filters }) => listsOfBackend(filters))
    .some((lists) =>
      [...lists.serviceChecks, ...lists.serviceChanges].some((each) => deepEqual(each.origin, filter.origin)),
    );

/** The routes that may get a request that matches the exception. */
export function routesReachedBy({ path }: FilterException, { routes }: Pick<VirtualHost, "routes">): readonly Route[] {
  const end = routes.findIndex(({ match }) => matchesAllRequests(match, path));
  return routes
    .slice(0, end + 1 || undefined)
    .filter(({ match }) => pathsOverlap(path && lowerCaseMatch(path), lowerCaseMatch(match.path)));
}

/** Whether a rule rewrites the host or path of an exempt request to one that the filter is meant to guard. */
function rewritesToGuarded(entry: FilterException, filter: RequestFilter, route: Route, rules: LazyRules): boolean {
  const { action, origin, match } = route;
  if (action.kind !== "forward") return false;
  const { hostnames, path } = entry;
  const change = action.rewrite?.path;
  const guardsService = targetsService(filter, route);
  // Whoever owns the filter or the backends may decide which of their paths are public.
  const isOwnerIn = (namespace: string) => ownsFilterOrBackends(namespace, filter, route);
  const isOwner = isOwnerIn(origin.namespace);

  const overriding = overridingHeadersOf([entry]);
  if (!isOwner && maySetHeaders(route, overriding)) return true;
  const listenerFilters = rules.host.filters ?? [];
  // The filters of a ListenerSet follow those of its Gateway.
  const later = listenerFilters.includes(filter) ? listenerFilters.slice(listenerFilters.indexOf(filter) + 1) : [];
  const isForeign = ({ origin: own }: RequestFilter) => own !== undefined && !isOwnerIn(own.namespace);
  if (later.some((each) => isForeign(each) && mayWriteHeaders(each, overriding))) return true;

  const newHosts = action.backends.flatMap(({ hostRewrite }) => hostRewrite ?? action.rewrite?.host ?? []);
  const leavesHosts = newHosts.some(
    (each) => hostnames?.some((name) => coversHost(name, each.toLowerCase())) === false,
  );
  if (leavesHosts && (guardsService || !isOwner)) return true;
  if (path === undefined || change === undefined) return false;

  const exemptPaths = (filter.except ?? [])
    .filter((other) => coversException(other, entry))
    .map((other) => other.path ?? allPaths);
  const isExempt = (paths: PathMatch) => exemptPaths.some((each) => coversPaths(each, paths));
  if (isExempt(rewriteExceptedPaths(path, match.path, change))) return false;
  if (!isOwner) return true;
  // The exception names a subset of the rule's paths, and a prefix rewrite keeps that subset separate from the rest.
  if (!coversPaths(path, match.path)) return change.kind !== "prefix";
  return guardsService || rules.beside(route).some((other) => !isExempt(other.match.path));
}

/** Whether a rule of a route that is exempt by name can reach a guarded rule's paths, beyond what we can narrow. */
function reachesGuardedRule(entry: FilterException, filter: RequestFilter, route: Route, rules: LazyRules): boolean {
  if (entry.routes === undefined || entry.path !== undefined || !choosesClients(traitsOf(filter))) return false;
  const [own, change, isOwner] = [
    route.match.path,
    pathChangeOf(route),
    ownsFilterOrBackends(route.origin.namespace, filter, route),
  ];
  const mayReachAny =
    filtersOfRoute(route).some((each) => traitsOf(each).rewritesPath) ||
    (!isOwner && maySetHeaders(route, overridingHeaders.path));
  if (!mayReachAny && change === undefined) return false;
  const isExcepted = (origin: Origin, paths: PathMatch) =>
    filter.except?.some(
      ({ routes, ...other }) =>
        coversException(other, entry) &&
        appliesToRule(routes ? { routes } : {}, origin) &&
        coversPaths(other.path ?? allPaths, paths),
    );
  const hasFilter = (other: Route) =>
    isSubstituteResponse(other.action) ||
    filterPathsOf(rules.host, other).some((path) =>
      filtersInOrder(path).some(({ origin }) => deepEqual(origin, filter.origin)),
    );
  const beside = rules.beside(route);
  const guarded = beside.filter((other) => hasFilter(other) && !isExcepted(other.origin, other.match.path));
  if (mayReachAny || change === undefined) return guarded.length > 0;
  const result = rewriteExceptedPaths(own, own, change);
  if (filter.except?.some((other) => other.path && coversException(other, entry) && coversPaths(other.path, result)))
    return false;
  // Another team's rule for another backend can shadow a guarded rule, but does not expose its paths.
  const sharing = new Set(beside);
  const reached = new Set(
    [...new Set(guarded.map(({ origin }) => origin.namespace))].flatMap((namespace) => {
      const routes = rules.host.routes.filter((each) => each.origin.namespace === namespace || sharing.has(each));
      return routesReachedBy({ path: result }, { routes }).filter(({ origin }) => origin.namespace === namespace);
    }),
  );
  const reaches = guarded
    .filter((other) => pathChangeOf(other) ?? reached.has(other))
    .map((other) => ({ ...rewriteReachOf(route, other), isPlain: other.match.method === undefined }))
    .filter(({ kind }) => kind !== "none");
  // Another team's route must not expose any part of a guarded Service.
  if (reaches.length > (isOwner || !targetsService(filter, route) ? maxBypasses : 0)) return true;
  return reaches.some(({ kind, paths, isPlain }) => (kind === "unknown" && !paths) || (kind === "whole" && isPlain));
}

/** Whether a route's author can make it set one of these request headers. */
function maySetHeaders(route: Route, headers: readonly string[]): boolean {
  const modifiers = [route, ...routeBackendsOf(route)].flatMap(({ requestHeaders }) => requestHeaders ?? []);
  const own = filtersOfRoute(route).filter(
    ({ origin }) => (origin ?? route.origin).namespace === route.origin.namespace,
  );
  return (
    modifiers.flatMap(({ set, add }) => [...set, ...add]).some(({ name }) => headers.includes(normalName(name))) ||
    own.some((filter) => mayWriteHeaders(filter, headers))
  );
}

/** Whether a filter names one of these headers, or has a script or a server that may set any. */
const mayWriteHeaders = (filter: RequestFilter, headers: readonly string[]): boolean =>
  headers.length > 0 &&
  ((traitsOf(filter).changesAnyHeader ?? headerUseOf(filter)?.writesUnnamed) === true ||
    (headerUseOf(filter)?.writes ?? []).some((name) => headers.includes(normalName(name))));

/** Whether `other` matches all the hosts, methods, clients and routes that `entry` matches. */
const coversException = (other: FilterException, entry: FilterException): boolean =>
  (["hostnames", "methods", "clients", "routes"] as const).every(
    (field) => other[field] === undefined || deepEqual(other[field], entry[field]),
  );

/** The paths that a backend may get for those `excepted` paths that a rule has `matched`. */
function rewriteExceptedPaths(excepted: PathMatch, matched: PathMatch, change: PathChange): PathMatch {
  // Envoy does not normalize a rewritten path, so a backend may read `/public/..` as `/`.
  if (change.kind === "regex" || !isUnambiguousPath(change.value)) return allPaths;
  if (change.kind === "fullPath") return { kind: "exact", value: change.value };
  if (excepted.kind === "regex" || !coversPaths(matched, excepted)) return { kind: "prefix", value: change.value };
  const rest = excepted.value.slice(withoutSlash(matched.value).length);
  return { kind: excepted.kind, value: `${withoutSlash(change.value)}${rest}` || "/" };
}
