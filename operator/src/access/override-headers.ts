// Some backends take the method from `X-HTTP-Method-Override`, or the path from `X-Original-URL`, although Envoy has
// chosen the route, and so the guards, by the real ones. This file closes that gap. Legitimate clients send the method
// override, so it stays, and the request must pass the guards of both methods. The path override is removed wherever it
// could bypass a guard.
import { holdsForSample, type PartTest } from "../core/conditions/index.ts";
import {
  type FilterException,
  type FilterList,
  filterPathOf,
  filtersOfRoute,
  isSkippedOnRule,
  namespaceOfDestination,
  type RequestFilter,
  type Route,
  routeBackendsOf,
} from "../core/ir/index.ts";
import { escapeRegex } from "../core/regex/index.ts";
import {
  canonicalHeaderName,
  decidesWhoMayPass,
  externalAuth,
  fitsEnvoyRegexLimit,
  headerUseOf,
  isDirectResponseGate,
  isFilterOf,
  lua,
  otherMethodsPattern,
  overridingHeaders,
  pathPattern,
  shortNameOf,
  traitsOf,
  unambiguousPathPattern,
} from "../filters/index.ts";
import { configEffectsOf } from "./verdict/effects.ts";
import type { MethodTest } from "./verdict/rbac.ts";
import { matchesAllRequests, withoutTrailingSlash } from "./rules/paths.ts";
import { admitsMoreClients, guardOf, type RouteGuards } from "./rules/guards.ts";
import { type Exemption, type HostRule, type HostRules, rewrittenHostOf, sharesBackend } from "./rules/rules.ts";
import {
  headerTestForPathMatch,
  pathHeaderTest,
  type PlannedRoute,
  withHeaderTests,
  withOptionalQuery,
} from "./planned-route.ts";
import { pathAndMethodTestsOf } from "./verdict/verdict.ts";

/** A pattern for the values of an override that name this method. */
export const methodOverridePattern = (method: string): string => `(?i)(?:.*[^a-z])?${method}(?:[^a-z].*)?`;

/** A copy of a route for each header that can override the method. */
export const routePerOverrideHeader = (
  planned: PlannedRoute,
  pattern: string,
  headers: readonly string[] = overridingHeaders.method,
) => headers.map((header) => withHeaderTests(planned, { header, pattern }));

export const routesRefusingOverrides = (planned: PlannedRoute, pattern = ".+", headers?: readonly string[]) =>
  routePerOverrideHeader({ ...planned, refusal: "method-override" }, pattern, headers);

const commonMethods = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"];

const decidesAccess = (filter: RequestFilter): boolean =>
  decidesWhoMayPass(traitsOf(filter)) && !isSkippedOnRule(filter);

export const isExtAuthzFilter = ({ filter }: RequestFilter) =>
  ["forwardAuth", "externalAuth", "ext_authz"].includes(shortNameOf(filter));

/**
 * Refuses requests with a method override that these filters cannot check. `forwardAuth` can check one: it asks its
 * server about both methods.
 */
export const refuseUncheckedOverrides = (planned: PlannedRoute, filters: FilterList): readonly PlannedRoute[] =>
  filters.filter(decidesAccess).flatMap((filter) => {
    if (shortNameOf(filter.filter) === "forwardAuth") return [];
    const refusalRoutes = (pattern: string, headers?: readonly string[]) =>
      routesRefusingOverrides(planned, pattern, headers).map((each) =>
        withHeaderTests(each, ...testsExcludingExceptedPaths(filter)),
      );
    if (isExtAuthzFilter(filter)) {
      // If the author forwards the header to the authorization server, that server decides.
      const forwarded = isFilterOf(externalAuth, filter) ? filter.config.requestHeaders : [];
      return refusalRoutes(
        ".+",
        overridingHeaders.method.filter((name) => !forwarded.includes(name)),
      );
    }
    const tests: readonly MethodTest[] =
      configEffectsOf(filter).methodTests ??
      pathAndMethodTestsOf(filter).flatMap((when) => (when.on === "method" ? { when } : []));
    if (tests.length === 0) return [];
    // An override is harmless if the filter treats both methods as it treats POST.
    const testResultsFor = (method: string) =>
      tests.map(({ when }) => holdsForSample(when, new Map([["method", [method]]]))).join();
    const methodsTreatedAsPost = commonMethods.filter((each) => testResultsFor(each) === testResultsFor("POST"));
    const paths = tests.flatMap((each) => each.paths?.map(patternOfPathTest) ?? ".*").join("|");
    const pathTests =
      tests.every((each) => each.paths) && !filter.hasSecrets && fitsEnvoyRegexLimit(paths)
        ? [pathHeaderTest(paths)]
        : [];
    const isNotTreatedAsPost = { header: ":method", pattern: methodsTreatedAsPost.join("|"), isNegated: true };
    return [
      ...refusalRoutes(otherMethodsPattern(methodsTreatedAsPost)),
      ...refusalRoutes(".+").map((each) => withHeaderTests(each, isNotTreatedAsPost)),
    ].map((each) => withHeaderTests(each, ...pathTests));
  });

/** Tests that fail for the paths which a filter excepts for every request. */
const testsExcludingExceptedPaths = ({ except = [] }: RequestFilter) =>
  except.flatMap(({ path, clients, methods: only, hostnames, routes, unless }) => {
    if (path === undefined || path.kind === "regex" || (clients ?? only ?? hostnames ?? routes ?? unless)) return [];
    const below = String.raw`${pathPattern(withoutTrailingSlash(path.value))}(?:${unambiguousPathPattern}|\?.*)?`;
    return path.kind === "exact" ? headerTestForPathMatch(path, true) : pathHeaderTest(below, true);
  });

const patternOfPathTest = ({ by, value }: PartTest): string =>
  by === "regex" ? withOptionalQuery(value) : `${escapeRegex(value)}${by === "exact" ? String.raw`(?:\?.*)?` : ".*"}`;

/** The filters of a rule, plus the listener's filters that exempt some routes. */
export const routeSpecificFilters = ({ host }: HostRules, route: Route): FilterList => [
  ...filterPathOf(host, route).listener.filter(({ exceptOnHost }) => exceptOnHost),
  ...filtersOfRoute(route),
];

/** A `forwardAuth` server gets our own values in the last two headers, so it cannot check the client's values. */
const forwardAuthHeaders = [
  ...overridingHeaders.path,
  ...overridingHeaders.method,
  "x-original-uri",
  "x-original-method",
];

/** Explains why a route removes a header although no author has asked for that. */
export const headerRemovalReason = (name: string): string | undefined =>
  forwardAuthHeaders.includes(canonicalHeaderName(name))
    ? "a backend may take the path or method from it, and so bypass a guard"
    : undefined;

/** Whether the method decides that a request gets this route, and not a fixed response. */
const isExceptedByMethod = (route: Route | undefined): boolean =>
  route?.skips?.some((gate) => isDirectResponseGate(gate) && gate.except?.some((entry) => entry.methods)) === true;

export const isExemptByMethod = ({ match, of }: Exemption): boolean =>
  match.method !== undefined || isExceptedByMethod(of);

/** Adds headers that a route removes. Those that override the method stay in their usual spelling, which we check. */
export const withRemovedHeaders = (planned: PlannedRoute, names: readonly string[]): PlannedRoute => ({
  ...planned,
  removed: new Map([
    ...(planned.removed ?? []),
    ...names.map((name) => [name, overridingHeaders.method.some((each) => each === name)] as const),
  ]),
});

export const headersToRemoveFor = (filters: FilterList): readonly string[] =>
  filters
    .filter(decidesAccess)
    .flatMap((each) =>
      isExtAuthzFilter(each)
        ? forwardAuthHeaders
        : pathAndMethodTestsOf(each).flatMap(({ on }) => overridingHeaders[on]),
    );

/**
 * Returns a function that lists the override headers which a rule's routes must remove. Its parameter `hasOtherMethods`
 * says that another method could select a different route.
 */
export function createRemovedHeaderFinder(rules: HostRules) {
  const { filters = [] } = rules.host;
  const listenerHeaders = headersToRemoveFor(
    filters.filter(({ except }) => !except?.some(({ isByRoute }) => isByRoute)),
  );
  // A listener's guard that exempts some routes still applies to the paths that no route matches. A catch-all rule of
  // another namespace changes that only if it is exempt too.
  const unroutedGuards = {
    possible: filters.flatMap((each) => (each.except?.some(({ routes }) => routes) ? guardOf(each) : [])),
  };
  const catchAlls = rules.all.filter(({ route }) => matchesAllRequests(route.match));
  const leavesPathsUnrouted = ({ route: { origin } }: HostRule) =>
    !catchAlls.some(
      ({ route, guards }) => route.origin.namespace === origin.namespace || admitsMoreClients(guards, unroutedGuards),
    );
  const guarded = rules.all.flatMap((rule) =>
    rule.guards.possible.length > 0
      ? [...new Set([...rule.destinations, ...rule.named])].map((destination) => ({ rule, at: destination }))
      : [],
  );
  // Most rules of a large host have the same guards, so checking one of them is enough.
  const guardsKey = ({ rule, at: destination }: (typeof guarded)[number]) => {
    const { namespace } = rule.route.origin;
    const guards = rule.guards.possible.map(({ id, except }) => [id, except]);
    return JSON.stringify([
      namespace,
      (namespaceOfDestination(destination) === namespace && rule.named.includes(destination)) || destination,
      rewrittenHostOf(rule),
      guards,
    ]);
  };
  const byNamespace = Map.groupBy(
    new Map(guarded.map((each) => [guardsKey(each), each])).values(),
    ({ at: destination }) => namespaceOfDestination(destination),
  );
  const skipsGuard = (own: HostRule) =>
    (admitsMoreClients(own.guards, unroutedGuards) && leavesPathsUnrouted(own)) ||
    own.destinations
      .flatMap((destination) => byNamespace.get(namespaceOfDestination(destination)) ?? [])
      .some(
        ({ rule }) =>
          admitsMoreClients(guardsWithReachableExceptions(rule, own), rule.guards) && sharesBackend(own, rule, true),
      );

  return (own: HostRule, hasOtherMethods: boolean): readonly string[] =>
    [
      ...(skipsGuard(own) ? overridingHeaders.path : []),
      ...(hasOtherMethods || isExceptedByMethod(own.route) ? overridingHeaders.method : []),
      ...listenerHeaders,
      ...headersToRemoveFor(routeSpecificFilters(rules, own.route)),
    ].filter((name) => !isHeaderSetByConfig([...filters, ...filtersOfRoute(own.route)], own.route, name));
}

/** The guards of a rule, without its exceptions for paths that an `earlier` rule takes from it. */
function guardsWithReachableExceptions(earlier: HostRule, { guards, index }: HostRule): RouteGuards {
  if (earlier.index >= index || !guards.certain?.some(({ except }) => except.length > 0)) return guards;
  const isReached = ({ path }: FilterException) => path === undefined || !matchesAllRequests(earlier.route.match, path);
  return { ...guards, certain: guards.certain.map((guard) => ({ ...guard, except: guard.except.filter(isReached) })) };
}

/**
 * Whether the route or one of its filters sets the header itself, so that the client's value does not reach the
 * backend.
 */
const isHeaderSetByConfig = (filters: FilterList, route: Route, name: string): boolean =>
  [route, ...routeBackendsOf(route)].some(({ requestHeaders }) =>
    requestHeaders?.set.some((each) => each.name.toLowerCase() === name),
  ) ||
  filters.some(
    (filter) =>
      filter.except === undefined &&
      (isFilterOf(lua, filter)
        ? new RegExp(String.raw`:replace\(\s*["']${name}["']`, "i").test(filter.config.inlineCode)
        : headerUseOf(filter)?.writes?.includes(name)),
  );
