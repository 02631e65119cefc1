// Places the routes that send variants of a path, such as `/Admin` or `/admin;x`, to the guarded rule: the one with an
// auth filter. With a guarded `/admin`, an open `/admin/help` and an open `/`, two routes precede `/`: one leaves
// `/Admin/help` to `/`, and the next gives all other variants to `/admin`.
import { deepEqual } from "../../core/lib/index.ts";
import {
  anyParameters,
  dotSegmentPath,
  fitsEnvoy,
  overridingHeaders,
  pathInAnyCase,
  pathPattern,
  skippingParameters,
  wholePathPattern,
} from "../../filters/index.ts";
import { isExemptByMethod, overrideRefusals, withoutHeaders } from "../override-headers.ts";
import {
  pathIsIn,
  pathMatches,
  plainRoute,
  type PlannedRoute,
  withHeaderTests,
  withMatchConditions,
  withoutOverride,
  withQuery,
} from "../planned-route.ts";
import { coversPaths, literalPrefixOf } from "../rules/paths.ts";
import { bypassesGuards, type Exemption, exemptionsOf, type HostRule, type HostRules } from "../rules/rules.ts";
import {
  bypassesByParameters,
  hasVariants,
  laterOverlappingRules,
  pathVariantsPattern,
  routeForVariants,
  testsForAmbiguousPaths,
  testsForSkippedGuards,
  withOwnParameters,
} from "./path-variants.ts";
import { maxPairs, narrowToRule, type RoutePlanner } from "./planner.ts";

/** For each rule, the routes that take the variants of earlier, guarded rules' paths away from it. */
export function routesForGuardedVariants(planner: RoutePlanner): ReadonlyMap<HostRule, readonly PlannedRoute[]> {
  const { rules, hasRoom, charge } = planner;
  const before = new Map<HostRule, readonly PlannedRoute[]>();
  const prepend = (rule: HostRule, routes: readonly PlannedRoute[]) =>
    before.set(rule, [...routes, ...(before.get(rule) ?? [])]);
  // The guarded rules that get one route for all later rules, in place of one for each.
  const coarse = new Set<HostRule>();
  for (const guarded of rules.all.toReversed()) {
    if (guarded.guards.possible.length === 0 || !hasVariants(guarded)) continue;
    const matching = laterOverlappingRules(guarded, rules).filter((each) => bypassesByParameters(each, guarded));
    const [first] = matching;
    // The coarse route of a later rule would otherwise come first.
    if (first && (matching.length > (hasRoom(guarded) ? maxPairs : 1) || matching.some((each) => coarse.has(each)))) {
      coarse.add(guarded);
      prepend(first, guardedVariants(guarded, matching, planner));
      continue;
    }
    for (const matched of matching)
      prepend(matched, [
        ...exemptVariants(guarded, matched, planner),
        ...charge(guarded, guardedVariants(guarded, [matched], planner)).flatMap((each) =>
          narrowToRule(matched, withHeaderTests(each, ...testsForSkippedGuards(matched, guarded)), rules),
        ),
      ]);
  }
  return before;
}

/** The route that serves the variants of a guarded rule's paths. It first refuses overrides that name a guarded method. */
function guardedVariants(
  guarded: HostRule,
  matching: readonly HostRule[],
  planner: RoutePlanner,
): readonly PlannedRoute[] {
  const planned = routeForVariants(guarded, matching);
  const guards = planner.methodGuardsOf(guarded);
  const refusals =
    guards.length > maxPairs / 4
      ? overrideRefusals(planned)
      : guards.flatMap(({ guarded: other, pattern }) =>
          overrideRefusals(withHeaderTests(planned, pathMatches(pathVariantsPattern(other) ?? ".*")), pattern),
        );
  return [...refusals, ...planner.protect(planned)];
}

/** Variants of a guarded rule's path still go to `matched` if the rest of the path, or the method, is exempt. */
function exemptVariants(guarded: HostRule, matched: HostRule, planner: RoutePlanner): readonly PlannedRoute[] {
  const { rules, hasRoom, charge, protect } = planner;
  const { match } = guarded.route;
  // Guards that check no clients, such as rate limits and body limits, matter only for path parameters, and a regex
  // may match a path only because of its parameters.
  const byParams = matched.route.match.path.kind === "prefix" ? exemptionsOf(matched, guarded, rules, true) : [];
  const byCase = exemptionsOf(matched, guarded, rules).filter(
    (one) => !byParams.some((each) => deepEqual(each.match, one.match)),
  );
  return [...byParams, ...byCase].slice(0, maxPairs).flatMap((exemption) => {
    const [pattern, variants] = [patternOfExemption(exemption, guarded, matched, rules), pathVariantsPattern(guarded)];
    if (pattern === undefined || variants === undefined || !hasRoom(matched) || !fitsEnvoy(pattern)) return [];
    const testsMethod = exemption.match.method ?? match.method ?? planner.methodGuardsOf(matched).length;
    const planned = withHeaderTests(
      withoutHeaders(plainRoute(matched), isExemptByMethod(exemption) || match.method ? overridingHeaders.method : []),
      pathMatches(pattern),
      ...(match.path.kind === "regex" && pattern !== variants ? [pathMatches(variants)] : []),
      pathMatches(dotSegmentPath, true),
      ...(byCase.includes(exemption) ? [pathMatches(anyParameters, true)] : []),
      ...(testsMethod ? withoutOverride() : []),
    );
    // An exempt subset must not capture the requests of a later guarded rule.
    const routes = withMatchConditions(planned, match).flatMap((each) => withMatchConditions(each, exemption.match));
    return charge(matched, routes).flatMap(protect);
  });
}

/** The variants that an exemption covers: the guarded rule's own prefix may vary, but the rest must be as written. */
function patternOfExemption(
  { match: { path: open }, of }: Exemption,
  guarded: HostRule,
  matched: HostRule,
  rules: HostRules,
) {
  const { path } = guarded.route.match;
  if (deepEqual(path, open)) {
    // Below a wider guarded rule, a case-sensitive backend treats a path in another case as a page of that wider rule.
    const isNested = laterOverlappingRules(guarded, rules).some(
      (each) => each.index < matched.index && bypassesGuards(matched, each),
    );
    return of && isNested ? undefined : pathVariantsPattern(guarded);
  }
  if (path.kind === "exact") return undefined;
  const prefix = path.kind === "regex" ? literalPrefixOf(path).replace(/\/[^/]*$/, "") : path.value;
  const withParams = of && open.kind === "exact" ? `|${withOwnParameters(open.value)}` : "";
  if (prefix === "" || !coversPaths({ kind: "prefix", value: prefix }, open))
    return open.kind === "exact" ? withQuery(skippingParameters(pathPattern(open.value))) + withParams : undefined;
  const anyPrefix = `(?i:${skippingParameters(pathPattern(prefix))})(?:;[^/?]*)?`;
  return withQuery(anyPrefix + wholePathPattern({ ...open, value: open.value.slice(prefix.length) })) + withParams;
}

/**
 * An open regex such as `.*\.css` matches `/admin;.css`, which a backend may read as `/admin`. Such a path goes to the
 * later rule that guards it.
 */
export function routesForAmbiguousPaths(matched: HostRule, planner: RoutePlanner): readonly PlannedRoute[] {
  const { rules, hasRoom, charge } = planner;
  const { path } = matched.route.match;
  if (path.kind !== "regex") return [];
  const later = laterOverlappingRules(matched, rules).filter((each) => bypassesByParameters(matched, each));
  if (later.length === 0) return [];
  const routes: readonly PlannedRoute[] =
    later.length > (hasRoom(matched) && fitsEnvoy(pathIsIn(pathInAnyCase(path)).pattern) ? maxPairs : 0)
      ? [{ ...plainRoute(matched), refusal: "ambiguous-path" }]
      : later
          .flatMap((guarded) => guardedVariants(guarded, [matched], planner))
          .flatMap((each) => narrowToRule(matched, each, rules));
  const alternatives = testsForAmbiguousPaths(path.value);
  return charge(
    matched,
    routes.flatMap((each) => alternatives.map((tests) => withHeaderTests(each, ...tests))),
  );
}
