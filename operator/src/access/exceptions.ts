// An HTTPFilter's `except` names requests that skip the filter, such as those for `/public`. Envoy tests it before a
// rule rewrites the path, so a rule that rewrites `/public` to `/admin` would expose `/admin`. This file finds such
// rules, on which the exception is then ignored or narrowed. See README.md.
import {
  appliesToRule,
  coversHost,
  destinationsOf,
  type FilterException,
  filterListsOfBackend,
  filterPathsOf,
  filtersInOrder,
  filtersOfRoute,
  isSubstituteResponse,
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
  canonicalHeaderName,
  decidesWhoMayPass,
  headerUseOf,
  isDirectResponseGate,
  isUnambiguousPath,
  otherMethodsPattern,
  overridingHeaders,
  overridingHeadersOf,
  traitsOf,
  unambiguousPathPattern,
} from "../filters/index.ts";
import {
  allPaths,
  coversPaths,
  lowerCaseMatch,
  matchesAllRequests,
  pathsOverlap,
  withoutTrailingSlash,
} from "./rules/paths.ts";
import { rewriteOverlapOf } from "./rewrites/reach.ts";
import { createBypassFinder, maxBypassesPerRule } from "./rewrites/bypasses.ts";
import { excludedRequestsOf } from "./rewrites/routes.ts";
import { type HostRules, hostRulesOf, sharesBackend } from "./rules/rules.ts";
import { noMethodOverrideTests, noPathEscapeTest, pathHeaderTest } from "./planned-route.ts";

/** `routesSharingBackend` also returns routes that currently fail closed. */
type HostContext = { readonly host: VirtualHost; readonly beside: (route: Route) => readonly Route[] };

/** Returns a test for whether an exception, if applied to a route of this host, would expose more than it names. */
export function createUnsafeExceptionTest(host: VirtualHost) {
  let rules: HostRules | undefined;
  function routesSharingBackend(route: Route): readonly Route[] {
    const own = { route, destinations: destinationsOf(route) ?? [] };
    return (rules ??= hostRulesOf(host)).all.flatMap((each) =>
      !isFixedResponse(each.route) && sharesBackend(own, each) ? each.route : [],
    );
  }
  return (exception: FilterException, filter: RequestFilter, route: Route): boolean =>
    rewritesToGuardedTarget(exception, filter, route, { host, beside: routesSharingBackend }) ||
    reachesGuardedRule(exception, filter, route, { host, beside: routesSharingBackend });
}

/**
 * Returns the extra header matchers that a request must meet to use an exception, because a backend may interpret its
 * method or path differently from Envoy. Each group comes with the `cause` that explains a mismatch.
 */
export function exceptionHeaderTests({ methods, path, unless, isByRoute }: FilterException, filter: RequestFilter) {
  const blocksClients = traitsOf(filter).isGuard ?? isDirectResponseGate(filter);
  const overrides = methods && blocksClients ? noMethodOverrideTests(otherMethodsPattern(methods)) : [];
  const paths = unless && !isByRoute ? [pathHeaderTest(unambiguousPathPattern)] : path ? [noPathEscapeTest(path)] : [];
  return {
    ofMethod: { tests: overrides, cause: "an override header names another method" },
    ofPath: { tests: paths, cause: "the backend may interpret the path differently" },
  };
}

/**
 * Returns the host with narrowed exceptions, which never apply to a request that is rewritten to a guarded path. Each
 * exception lists such requests in its `detours`.
 */
export function withNarrowedExceptions(host: VirtualHost): VirtualHost {
  if (!host.routes.some(pathChangeOf)) return host;
  const rules = hostRulesOf(host);
  const bypassesOf = createBypassFinder(rules);
  const exclusionsByRoute = rules.all.map((own) =>
    bypassesOf(own).flatMap((bypass) =>
      bypass.enforced.flatMap((guard) => excludedRequestsOf(own, bypass).map((each) => ({ guard, each }))),
    ),
  );
  function narrowExceptions<F extends RequestFilter>(
    filter: F,
    exclusions: (typeof exclusionsByRoute)[number],
    isOfListener = false,
  ): F {
    const own = exclusions.filter(({ guard }) => deepEqual(guard.filter?.origin, filter.origin));
    if (own.length === 0 || filter.except === undefined) return filter;
    const except = filter.except.map((exception) => {
      const { routes: _routes, unless: _unless, isByRoute: _isByRoute, ...declaredException } = exception;
      // An exception that also applies to the guarded rule exposes nothing new there.
      const detours = own.flatMap(({ guard, each }) =>
        appliesToRule(exception, each.rule) && !guard.except.some((one) => deepEqual(one, declaredException))
          ? each
          : [],
      );
      return detours.length > 0 ? { ...exception, detours, ...(isOfListener && { isByRoute: true }) } : exception;
    });
    return { ...filter, except };
  }
  const routes = host.routes.map((route, index) =>
    exclusionsByRoute[index]?.length
      ? mapRouteFilters(route, (list) => list.map((each) => narrowExceptions(each, exclusionsByRoute[index] ?? [])))
      : route,
  );
  return {
    ...host,
    routes,
    ...(host.filters && {
      filters: host.filters.map((each) => narrowExceptions(each, exclusionsByRoute.flat(), true)),
    }),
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
    .map(({ filters }) => filterListsOfBackend(filters))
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
function rewritesToGuardedTarget(
  exception: FilterException,
  filter: RequestFilter,
  route: Route,
  rules: HostContext,
): boolean {
  const { action, origin, match } = route;
  if (action.kind !== "forward") return false;
  const { hostnames, path } = exception;
  const change = action.rewrite?.path;
  const guardsService = targetsService(filter, route);
  // Whoever owns the filter or the backends may decide which of their paths are public.
  const isOwnerIn = (namespace: string) => ownsFilterOrBackends(namespace, filter, route);
  const isOwner = isOwnerIn(origin.namespace);

  const overriding = overridingHeadersOf([exception]);
  if (!isOwner && maySetHeaders(route, overriding)) return true;
  const listenerFilters = rules.host.filters ?? [];
  // The filters of a ListenerSet follow those of its Gateway.
  const later = listenerFilters.includes(filter) ? listenerFilters.slice(listenerFilters.indexOf(filter) + 1) : [];
  const isOtherTeamsFilter = ({ origin: own }: RequestFilter) => own !== undefined && !isOwnerIn(own.namespace);
  if (later.some((each) => isOtherTeamsFilter(each) && mayWriteHeaders(each, overriding))) return true;

  const newHosts = action.backends.flatMap(({ hostRewrite }) => hostRewrite ?? action.rewrite?.host ?? []);
  const leavesExemptHosts = newHosts.some(
    (each) => hostnames?.some((name) => coversHost(name, each.toLowerCase())) === false,
  );
  if (leavesExemptHosts && (guardsService || !isOwner)) return true;
  if (path === undefined || change === undefined) return false;

  const exemptPaths = (filter.except ?? [])
    .filter((other) => coversException(other, exception))
    .map((other) => other.path ?? allPaths);
  const isExempt = (paths: PathMatch) => exemptPaths.some((each) => coversPaths(each, paths));
  if (isExempt(rewriteExceptedPaths(path, match.path, change))) return false;
  if (!isOwner) return true;
  // The exception names a subset of the rule's paths, and a prefix rewrite keeps that subset separate from the rest.
  if (!coversPaths(path, match.path)) return change.kind !== "prefix";
  return guardsService || rules.beside(route).some((other) => !isExempt(other.match.path));
}

/** Whether a rule of a route that is exempt by name can reach a guarded rule's paths, beyond what we can narrow. */
function reachesGuardedRule(
  exception: FilterException,
  filter: RequestFilter,
  route: Route,
  rules: HostContext,
): boolean {
  if (exception.routes === undefined || exception.path !== undefined || !decidesWhoMayPass(traitsOf(filter)))
    return false;
  const [own, change, isOwner] = [
    route.match.path,
    pathChangeOf(route),
    ownsFilterOrBackends(route.origin.namespace, filter, route),
  ];
  const mayRewriteToAnyPath =
    filtersOfRoute(route).some((each) => traitsOf(each).rewritesPath) ||
    (!isOwner && maySetHeaders(route, overridingHeaders.path));
  if (!mayRewriteToAnyPath && change === undefined) return false;
  const isExcepted = (origin: Origin, paths: PathMatch) =>
    filter.except?.some(
      ({ routes, ...other }) =>
        coversException(other, exception) &&
        appliesToRule(routes ? { routes } : {}, origin) &&
        coversPaths(other.path ?? allPaths, paths),
    );
  const hasFilter = (other: Route) =>
    isSubstituteResponse(other.action) ||
    filterPathsOf(rules.host, other).some((path) =>
      filtersInOrder(path).some(({ origin }) => deepEqual(origin, filter.origin)),
    );
  const routesSharingBackend = rules.beside(route);
  const guarded = routesSharingBackend.filter(
    (other) => hasFilter(other) && !isExcepted(other.origin, other.match.path),
  );
  if (mayRewriteToAnyPath || change === undefined) return guarded.length > 0;
  const result = rewriteExceptedPaths(own, own, change);
  if (
    filter.except?.some((other) => other.path && coversException(other, exception) && coversPaths(other.path, result))
  )
    return false;
  // Another team's rule for another backend can shadow a guarded rule, but does not expose its paths.
  const sameBackendRoutes = new Set(routesSharingBackend);
  const reached = new Set(
    [...new Set(guarded.map(({ origin }) => origin.namespace))].flatMap((namespace) => {
      const routes = rules.host.routes.filter(
        (each) => each.origin.namespace === namespace || sameBackendRoutes.has(each),
      );
      return routesReachedBy({ path: result }, { routes }).filter(({ origin }) => origin.namespace === namespace);
    }),
  );
  const overlaps = guarded
    .filter((other) => pathChangeOf(other) ?? reached.has(other))
    .map((other) => ({ ...rewriteOverlapOf(route, other), isPlain: other.match.method === undefined }))
    .filter(({ kind }) => kind !== "none");
  // Another team's route must not expose any part of a guarded Service.
  if (overlaps.length > (isOwner || !targetsService(filter, route) ? maxBypassesPerRule : 0)) return true;
  return overlaps.some(({ kind, paths, isPlain }) => (kind === "unknown" && !paths) || (kind === "whole" && isPlain));
}

/** Whether a route's author can make it set one of these request headers. */
function maySetHeaders(route: Route, headers: readonly string[]): boolean {
  const modifiers = [route, ...routeBackendsOf(route)].flatMap(({ requestHeaders }) => requestHeaders ?? []);
  const own = filtersOfRoute(route).filter(
    ({ origin }) => (origin ?? route.origin).namespace === route.origin.namespace,
  );
  return (
    modifiers
      .flatMap(({ set, add }) => [...set, ...add])
      .some(({ name }) => headers.includes(canonicalHeaderName(name))) ||
    own.some((filter) => mayWriteHeaders(filter, headers))
  );
}

/** Whether a filter names one of these headers, or has a script or a server that may set any. */
const mayWriteHeaders = (filter: RequestFilter, headers: readonly string[]): boolean =>
  headers.length > 0 &&
  ((traitsOf(filter).changesAnyHeader ?? headerUseOf(filter)?.writesUnnamed) === true ||
    (headerUseOf(filter)?.writes ?? []).some((name) => headers.includes(canonicalHeaderName(name))));

/** Whether `other` matches all the hosts, methods, clients and routes that `exception` matches. */
const coversException = (other: FilterException, exception: FilterException): boolean =>
  (["hostnames", "methods", "clients", "routes"] as const).every(
    (field) => other[field] === undefined || deepEqual(other[field], exception[field]),
  );

/** The paths that a backend may get for those `excepted` paths that a rule has `matched`. */
function rewriteExceptedPaths(excepted: PathMatch, matched: PathMatch, change: PathChange): PathMatch {
  // Envoy does not normalize a rewritten path, so a backend may read `/public/..` as `/`.
  if (change.kind === "regex" || !isUnambiguousPath(change.value)) return allPaths;
  if (change.kind === "fullPath") return { kind: "exact", value: change.value };
  if (excepted.kind === "regex" || !coversPaths(matched, excepted)) return { kind: "prefix", value: change.value };
  const rest = excepted.value.slice(withoutTrailingSlash(matched.value).length);
  return { kind: excepted.kind, value: `${withoutTrailingSlash(change.value)}${rest}` || "/" };
}
