// Builds the routes for bypasses: requests that a rule rewrites to the paths of a rule with a guard (an auth filter).
// They are refused, or served with copies of that rule's filters (borrowed), unless that rule exempts them too. A mark
// says that a request matches a filter's exception.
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
import { deepEqual, regexProblem } from "../../core/lib/index.ts";
import {
  dotSegmentPath,
  gatesDirectResponse,
  hostWideGateOf,
  ignoringParameters,
  skipMarkOfFilter,
  unambiguousPath,
} from "../../filters/index.ts";
import {
  headersToRemoveFor,
  methodOverridePattern,
  refuseUncheckedOverrides,
  withEachOverride,
  withoutHeaders,
} from "../override-headers.ts";
import {
  pathMatches,
  plainRoute,
  type PlannedRoute,
  withHeaderTests,
  withMatchConditions,
  withoutOverride,
  withQuery,
} from "../planned-route.ts";
import { allPaths, coversPaths, pathsOverlap } from "../rules/paths.ts";
import { type Exemption, type HostRule, hostRulesOf } from "../rules/rules.ts";
import { withBorrowedFilters } from "./borrowed-filters.ts";
import { createBypassFinder, maxBypasses, type RewriteBypass } from "./bypasses.ts";
import { isExactRewrite, pathsAtBackend, pathsLeadingTo } from "./paths.ts";
import { backendPathsOf, reachOfPaths } from "./reach.ts";

const refused = (planned: PlannedRoute): PlannedRoute => ({ ...planned, refusal: "guarded-rewrite" });

const unlisted = (planned: PlannedRoute): PlannedRoute => ({ ...planned, shown: undefined });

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
    const { exempt, guarded } = splitRoute(start, rewriting.route, bypass, Math.ceil(maxExemptions / all.length));
    const preflights = refusesPreflights
      ? guarded.map((each) => withHeaderTests(unlisted(each), ...preflightTests))
      : [];
    const rest = remedy === "refuse" ? guarded.map((each) => (borrowed ? unlisted(each) : each)) : [];
    return [
      ...exempt,
      ...preflights.map(refused),
      ...guarded.flatMap((each) => borrowingRoutes(each, rewriting.route, bypass)),
      ...rest.map(refused),
    ];
  });
}

/** The requests of `planned` whose rewrite reaches the guarded rule, and those of them that are exempt from its guards. */
function splitRoute(planned: PlannedRoute, own: Route, bypass: RewriteBypass, maxExemptions: number) {
  const [{ paths, exemptions: stated = [] }, change] = [bypass, pathChangeOf(own)];
  if (paths === undefined || change === undefined) return { exempt: [], guarded: [] };
  const { marks: _marks, method, ...match } = bypass.guarded.route.match;
  const exemptions = (isExactRewrite(own.match.path, change) ? stated : [])
    .flatMap((each) => (each.of ? withoutForeignMarks(each, own) : withMarksOf(bypass.guarded.route, each, own)))
    .slice(0, maxExemptions);
  const guarded = withMatchConditions(withHeaderTests(planned, pathMatches(paths.pattern)), match).flatMap((each) =>
    method
      ? [
          ...withMatchConditions(each, { ...match, method, headers: [], queryParams: [] }),
          ...withEachOverride(unlisted(each), methodOverridePattern(method)),
        ]
      : each,
  );
  const exempt = guarded.flatMap((each) =>
    exemptions.flatMap((one) => narrowedTo(one, each, own, bypass.guarded.route)),
  );
  return { exempt, guarded };
}

/** The routes that serve some guarded requests with borrowed filters. */
function borrowingRoutes(
  planned: PlannedRoute,
  own: Route,
  { remedy, borrowed, guarded: { route: other } }: RewriteBypass,
) {
  if (borrowed === undefined) return [];
  const asMatched = withMarksOf(other, { match: { ...other.match, headers: [], queryParams: [], marks: [] } }, own);
  const served = remedy === "borrow" ? [planned] : asMatched.flatMap((each) => narrowedTo(each, planned, own, other));
  return served.flatMap((each): readonly PlannedRoute[] => [
    ...refuseUncheckedOverrides(unlisted(each), borrowed.added),
    withoutHeaders(
      { ...each, route: withBorrowedFilters(each.route, other, borrowed), hasBorrowed: true },
      headersToRemoveFor(borrowed.added),
    ),
  ]);
}

/** The route for an exception of a fixed response has only the requests with its marks, and so have its subsets. */
const withMarksOf = (guarded: Route, subset: Exemption, own: Route): readonly Exemption[] =>
  guarded.skips?.some(gatesDirectResponse)
    ? withoutForeignMarks({ match: guarded.match, of: guarded }, own).map(({ match: { marks = [] } }) => ({
        match: { ...subset.match, marks },
      }))
    : [subset];

/**
 * All exceptions of a fixed response set the same mark. If `own` has an exception that the exempting rule lacks, the mark
 * does not show that this rule would serve the request. The request then also needs the host-wide mark.
 */
function withoutForeignMarks(exemption: Exemption, own: Route): readonly Exemption[] {
  const { of, match } = exemption;
  if (of?.skips === undefined) return [exemption];
  const applies = (entry: FilterException, route: Route) =>
    appliesToRule(entry, route.origin) && pathsOverlap(entry.path, route.match.path);
  // An exception sees the path before the rewrite. Its author can mean that only on a rule that has the filter.
  const isForeign = (entry: FilterException, gate: RequestFilter) =>
    !applies(entry, of) || (entry.path && !own.skips?.some(({ origin }) => deepEqual(origin, gate.origin)));
  const gates = of.skips
    .filter(
      (gate) =>
        gatesDirectResponse(gate) && gate.except?.some((entry) => applies(entry, own) && isForeign(entry, gate)),
    )
    .map(hostWideGateOf);
  if (!gates.every((gate) => gate !== undefined)) return [];
  return [{ of, match: { ...match, marks: [...(match.marks ?? []), ...gates.map(skipMarkOfFilter)] } }];
}

/** The paths that the backend gets for the requests of an exemption. Undefined if we cannot tell. */
function backendPathsOfExemption({ match, of }: Exemption, guarded: Route) {
  const change = pathChangeOf(of ?? guarded);
  const [paths, whole] = [pathsAtBackend(match.path, change), backendPathsOf(guarded)];
  // We know where a rewritten path arrives only for a rule that names a subset of the guarded rule's paths.
  const isPart = of && paths && whole && coversPaths(guarded.match.path, match.path) && !coversPaths(paths, whole);
  return change === undefined || isPart || (!of && deepEqual(match.path, guarded.match.path)) ? paths : undefined;
}

/** Narrows a route of `own` to the requests that it rewrites to those of an exemption, without any variant. */
function narrowedTo(exemption: Exemption, planned: PlannedRoute, own: Route, guarded: Route) {
  const [{ match }, change, target] = [exemption, pathChangeOf(own), backendPathsOfExemption(exemption, guarded)];
  if (change === undefined || target === undefined) return [];
  const sent = pathsLeadingTo(target, own.match.path, change);
  if (sent.kind !== "some" && sent.kind !== "all") return [];
  const paths = sent.kind === "some" ? sent.pattern : ".*";
  const pattern = target.kind === "regex" ? ignoringParameters(paths) : withQuery(paths);
  if (pattern === undefined) return [];
  const isPlain = target.kind === "regex" ? pathMatches(unambiguousPath) : pathMatches(dotSegmentPath, true);
  const overrides = match.method === undefined ? [] : withoutOverride();
  const shown = planned.shown && (reachOfPaths(target, own.match.path, change).paths?.usual ?? planned.shown);
  return withMatchConditions(
    withHeaderTests({ ...planned, shown }, pathMatches(pattern), isPlain, ...overrides),
    match,
  );
}

/** The requests of a bypass, in a form that an exception can test. If an exemption has no such form, the guard runs. */
export function excludedRequestsOf({ index, route }: HostRule, bypass: RewriteBypass): readonly ExceptionBypass[] {
  const {
    paths,
    guarded: {
      route: {
        match: { method },
      },
    },
  } = bypass;
  const anyRequest = plainRoute({
    index,
    route: { ...route, match: { path: allPaths, headers: [], queryParams: [] } },
  });
  const parts = splitRoute({ ...anyRequest, shown: paths?.usual }, route, bypass, maxBypasses / 4);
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
