// Builds the routes for requests that a rule rewrites to the paths of a rule with a guard. They are refused, or served
// with copies of that rule's filters (borrowed), unless that rule exempts them too. Envoy flags a request that matches
// a filter's exception, and a route's `marks` match those flags.
import {
  appliesToRule,
  type ExceptionBypass,
  type FilterException,
  hasValueConditions,
  maxRegexProgramSize,
  pathChangeOf,
  type RequestFilter,
  type Route,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import { regexProblem } from "../../core/regex/index.ts";
import {
  dotSegmentPathPattern,
  hostWideGateOf,
  isDirectResponseGate,
  patternIgnoringParameters,
  skipFlagOfFilter,
  unambiguousPathPattern,
} from "../../filters/index.ts";
import {
  headersToRemoveFor,
  methodOverridePattern,
  refuseUncheckedOverrides,
  routePerOverrideHeader,
  withRemovedHeaders,
} from "../override-headers.ts";
import {
  noMethodOverrideTests,
  pathHeaderTest,
  type PlannedRoute,
  plannedRouteOf,
  withHeaderTests,
  withMatchConditions,
  withOptionalQuery,
} from "../planned-route.ts";
import { allPaths, coversPaths, pathsOverlap } from "../rules/paths.ts";
import { type Exemption, type HostRule, hostRulesOf } from "../rules/rules.ts";
import { withBorrowedFilters } from "./borrowed-filters.ts";
import { createBypassFinder, maxBypassesPerRule, type RewriteBypass } from "./bypasses.ts";
import { clientPathsRewrittenTo, isExactRewrite, pathsAtBackend } from "./paths.ts";
import { backendPathsOf, overlapWithPaths } from "./reach.ts";

const asRefusal = (planned: PlannedRoute): PlannedRoute => ({ ...planned, refusal: "guarded-rewrite" });

const hiddenFromExposure = (planned: PlannedRoute): PlannedRoute => ({ ...planned, shown: undefined });

const preflightTests = [
  { header: ":method", pattern: "OPTIONS" },
  { header: "access-control-request-method", pattern: ".+" },
];

/** The routes that precede a route of a rewriting rule: for each bypass its exemptions, and then its remedy. */
export function routesOfBypasses(
  planned: PlannedRoute,
  rewriting: HostRule,
  all: readonly RewriteBypass[],
  maxExemptions: number,
) {
  return all.flatMap((bypass): readonly PlannedRoute[] => {
    const { remedy, borrowed, refusesPreflights, paths } = bypass;
    if (remedy === undefined && !refusesPreflights) return [];
    const isAsWritten = planned.headerTests.length === 0 && deepEqual(planned.route.match, rewriting.route.match);
    const start = { ...planned, shown: isAsWritten ? paths?.usual : undefined };
    const { exempt, guarded } = splitGuardedAndExempt(
      start,
      rewriting.route,
      bypass,
      Math.ceil(maxExemptions / all.length),
    );
    const preflights = refusesPreflights
      ? guarded.map((each) => withHeaderTests(hiddenFromExposure(each), ...preflightTests))
      : [];
    const rest = remedy === "refuse" ? guarded.map((each) => (borrowed ? hiddenFromExposure(each) : each)) : [];
    return [
      ...exempt,
      ...preflights.map(asRefusal),
      ...guarded.flatMap((each) => routesWithBorrowedFilters(each, rewriting.route, bypass)),
      ...rest.map(asRefusal),
    ];
  });
}

/** The requests of `planned` whose rewrite reaches the guarded rule, and those of them that are exempt from its guards. */
function splitGuardedAndExempt(planned: PlannedRoute, rewriting: Route, bypass: RewriteBypass, maxExemptions: number) {
  const [{ paths, exemptions: declaredExemptions = [] }, change] = [bypass, pathChangeOf(rewriting)];
  if (paths === undefined || change === undefined) return { exempt: [], guarded: [] };
  const { marks: _marks, method, ...match } = bypass.guarded.route.match;
  const exemptions = (isExactRewrite(rewriting.match.path, change) ? declaredExemptions : [])
    .flatMap((each) =>
      each.of ? requireHostWideSkipFlags(each, rewriting) : withSkipFlagsOf(bypass.guarded.route, each, rewriting),
    )
    .slice(0, maxExemptions);
  const guarded = withMatchConditions(withHeaderTests(planned, pathHeaderTest(paths.pattern)), match).flatMap((each) =>
    method
      ? [
          ...withMatchConditions(each, { ...match, method, headers: [], queryParams: [] }),
          ...routePerOverrideHeader(hiddenFromExposure(each), methodOverridePattern(method)),
        ]
      : each,
  );
  const exempt = guarded.flatMap((each) =>
    exemptions.flatMap((one) => narrowToExemption(one, each, rewriting, bypass.guarded.route)),
  );
  return { exempt, guarded };
}

/** The routes that serve some guarded requests with borrowed filters. */
function routesWithBorrowedFilters(
  planned: PlannedRoute,
  rewriting: Route,
  { remedy, borrowed, guarded: { route: other } }: RewriteBypass,
) {
  if (borrowed === undefined) return [];
  const asMatched = withSkipFlagsOf(
    other,
    { match: { ...other.match, headers: [], queryParams: [], marks: [] } },
    rewriting,
  );
  const served =
    remedy === "borrow" ? [planned] : asMatched.flatMap((each) => narrowToExemption(each, planned, rewriting, other));
  return served.flatMap((each): readonly PlannedRoute[] => [
    ...refuseUncheckedOverrides(hiddenFromExposure(each), borrowed.added),
    withRemovedHeaders(
      { ...each, route: withBorrowedFilters(each.route, other, borrowed), hasBorrowed: true },
      headersToRemoveFor(borrowed.added),
    ),
  ]);
}

/**
 * A direct response's exception has a route that matches only flagged requests. So a subset of that route's requests
 * must require the same flags.
 */
const withSkipFlagsOf = (guarded: Route, subset: Exemption, rewriting: Route): readonly Exemption[] =>
  guarded.skips?.some(isDirectResponseGate)
    ? requireHostWideSkipFlags({ match: guarded.match, of: guarded }, rewriting).map(({ match: { marks = [] } }) => ({
        match: { ...subset.match, marks },
      }))
    : [subset];

/**
 * All exceptions of a direct response set the same flag. If `rewriting` has an exception that the exempting rule lacks,
 * the flag does not show that this rule would serve the request. The request then also needs the host-wide flag.
 */
function requireHostWideSkipFlags(exemption: Exemption, rewriting: Route): readonly Exemption[] {
  const { of: exemptingRule, match } = exemption;
  if (exemptingRule?.skips === undefined) return [exemption];
  const applies = (entry: FilterException, route: Route) =>
    appliesToRule(entry, route.origin) && pathsOverlap(entry.path, route.match.path);
  // An exception sees the path before the rewrite. Its author can mean that only on a rule that has the filter.
  const isForeign = (entry: FilterException, responseFilter: RequestFilter) =>
    !applies(entry, exemptingRule) ||
    (entry.path && !rewriting.skips?.some(({ origin }) => deepEqual(origin, responseFilter.origin)));
  const hostWideFilters = exemptingRule.skips
    .filter(
      (responseFilter) =>
        isDirectResponseGate(responseFilter) &&
        responseFilter.except?.some((entry) => applies(entry, rewriting) && isForeign(entry, responseFilter)),
    )
    .map(hostWideGateOf);
  if (!hostWideFilters.every((responseFilter) => responseFilter !== undefined)) return [];
  return [
    {
      of: exemptingRule,
      match: { ...match, marks: [...(match.marks ?? []), ...hostWideFilters.map(skipFlagOfFilter)] },
    },
  ];
}

/** The paths that the backend gets for the requests of an exemption. Undefined if we cannot tell. */
function backendPathsOfExemption({ match, of: exemptingRule }: Exemption, guarded: Route) {
  const change = pathChangeOf(exemptingRule ?? guarded);
  const [paths, whole] = [pathsAtBackend(match.path, change), backendPathsOf(guarded)];
  // We know where a rewritten path arrives only for a rule that names a subset of the guarded rule's paths.
  const isPart =
    exemptingRule && paths && whole && coversPaths(guarded.match.path, match.path) && !coversPaths(paths, whole);
  return change === undefined || isPart || (!exemptingRule && deepEqual(match.path, guarded.match.path))
    ? paths
    : undefined;
}

/** Narrows a route of `rewriting` to the requests that it rewrites to those of an exemption, without any variant. */
function narrowToExemption(exemption: Exemption, planned: PlannedRoute, rewriting: Route, guarded: Route) {
  const [{ match }, change, target] = [exemption, pathChangeOf(rewriting), backendPathsOfExemption(exemption, guarded)];
  if (change === undefined || target === undefined) return [];
  const sent = clientPathsRewrittenTo(target, rewriting.match.path, change);
  if (sent.kind !== "some" && sent.kind !== "all") return [];
  const paths = sent.kind === "some" ? sent.pattern : ".*";
  const pattern = target.kind === "regex" ? patternIgnoringParameters(paths) : withOptionalQuery(paths);
  if (pattern === undefined) return [];
  const noEscapeTest =
    target.kind === "regex" ? pathHeaderTest(unambiguousPathPattern) : pathHeaderTest(dotSegmentPathPattern, true);
  const overrides = match.method === undefined ? [] : noMethodOverrideTests();
  const shown = planned.shown && (overlapWithPaths(target, rewriting.match.path, change).paths?.usual ?? planned.shown);
  return withMatchConditions(
    withHeaderTests({ ...planned, shown }, pathHeaderTest(pattern), noEscapeTest, ...overrides),
    match,
  );
}

/**
 * Returns the requests of a bypass as header matchers, by which an exception can exclude them. If an exemption cannot
 * be expressed so, the guard runs for its requests too.
 */
export function excludedRequestsOf({ index, route }: HostRule, bypass: RewriteBypass): readonly ExceptionBypass[] {
  const {
    paths,
    guarded: {
      route: {
        match: { method },
      },
    },
  } = bypass;
  const anyRequest = plannedRouteOf({
    index,
    route: { ...route, match: { path: allPaths, headers: [], queryParams: [] } },
  });
  const parts = splitGuardedAndExempt({ ...anyRequest, shown: paths?.usual }, route, bypass, maxBypassesPerRule / 4);
  const testsOf = (routes: readonly PlannedRoute[]) =>
    routes
      .map(({ headerTests, route: { match } }) =>
        match.method ? [...headerTests, { header: ":method", pattern: match.method }] : headerTests,
      )
      .filter((tests) => tests.every(({ pattern }) => regexProblem(pattern, maxRegexProgramSize) === undefined));
  const exempt = parts.exempt.filter(({ route: { match } }) => !hasValueConditions(match) && !match.marks);
  const shownOpen = exempt.flatMap(({ shown: path, route: { match } }) =>
    path ? { path, ...(match.method && { method: match.method }) } : [],
  );
  const guarded = testsOf(parts.guarded);
  if (guarded.length === 0 || paths === undefined) return [];
  const shown = { path: paths.usual, ...(method && { method }) };
  return [{ rule: route.origin, guarded, open: testsOf(exempt), shown, ...(shownOpen.length > 0 && { shownOpen }) }];
}

/** The routes of a host, and their copies with borrowed filters. Each Envoy route is named after one of them. */
export function routesServedOn(host: VirtualHost): readonly Route[] {
  if (!host.routes.some(pathChangeOf)) return host.routes;
  const rules = hostRulesOf(host);
  const bypassesOf = createBypassFinder(rules);
  return rules.all.flatMap((rule) => [
    rule.route,
    ...bypassesOf(rule).flatMap(({ guarded, borrowed }) =>
      borrowed ? withBorrowedFilters(rule.route, guarded.route, borrowed) : [],
    ),
  ]);
}
