// Places the routes that send variants of a path, such as `/Admin` or `/admin;x`, to the guarded rule: the one with an
// auth filter. With a guarded `/admin`, an open `/admin/help` and an open `/`, two routes precede `/`: one leaves
// `/Admin/help` to `/`, and the next gives all other variants to `/admin`.
import { deepEqual } from "../../core/lib/index.ts";
import {
  caseInsensitivePathMatch,
  dotSegmentPathPattern,
  fitsEnvoyRegexLimit,
  hasPathParametersPattern,
  overridingHeaders,
  pathPattern,
  prefixIgnoringParameters,
  wholePathPattern,
} from "../../filters/index.ts";
import { isExemptByMethod, routesRefusingOverrides, withRemovedHeaders } from "../override-headers.ts";
import {
  headerTestForPathMatch,
  noMethodOverrideTests,
  pathHeaderTest,
  type PlannedRoute,
  plannedRouteOf,
  withHeaderTests,
  withMatchConditions,
  withOptionalQuery,
} from "../planned-route.ts";
import { coversPaths, literalPrefixOf } from "../rules/paths.ts";
import { bypassesGuards, type Exemption, exemptionsOf, type HostRule, type HostRules } from "../rules/rules.ts";
import {
  bypassesByParameters,
  hasPathVariants,
  laterOverlappingRules,
  pathVariantsPattern,
  pathWithParametersPattern,
  routeForPathVariants,
  testsForAmbiguousPaths,
  testsForSkippedGuards,
} from "./path-variants.ts";
import { maxRulePairs, narrowToRule, type RoutePlanner } from "./planner.ts";

/** For each rule, the routes that take the variants of earlier, guarded rules' paths away from it. */
export function routesForGuardedVariants(planner: RoutePlanner): ReadonlyMap<HostRule, readonly PlannedRoute[]> {
  const { rules, hasRoom, charge } = planner;
  const routesBeforeRule = new Map<HostRule, readonly PlannedRoute[]>();
  const prepend = (rule: HostRule, routes: readonly PlannedRoute[]) =>
    routesBeforeRule.set(rule, [...routes, ...(routesBeforeRule.get(rule) ?? [])]);
  // The guarded rules that get one route for all later rules, in place of one for each.
  const rulesWithCoarseRoute = new Set<HostRule>();
  for (const guarded of rules.all.toReversed()) {
    if (guarded.guards.possible.length === 0 || !hasPathVariants(guarded)) continue;
    const matching = laterOverlappingRules(guarded, rules).filter((each) => bypassesByParameters(each, guarded));
    const [first] = matching;
    // The coarse route of a later rule would otherwise come first.
    if (
      first &&
      (matching.length > (hasRoom(guarded) ? maxRulePairs : 1) ||
        matching.some((each) => rulesWithCoarseRoute.has(each)))
    ) {
      rulesWithCoarseRoute.add(guarded);
      prepend(first, guardedVariantRoutes(guarded, matching, planner));
      continue;
    }
    for (const matched of matching)
      prepend(matched, [
        ...exemptVariantRoutes(guarded, matched, planner),
        ...charge(guarded, guardedVariantRoutes(guarded, [matched], planner)).flatMap((each) =>
          narrowToRule(matched, withHeaderTests(each, ...testsForSkippedGuards(matched, guarded)), rules),
        ),
      ]);
  }
  return routesBeforeRule;
}

/** The route that serves the variants of a guarded rule's paths. It first refuses overrides that name a guarded method. */
function guardedVariantRoutes(
  guarded: HostRule,
  matching: readonly HostRule[],
  planner: RoutePlanner,
): readonly PlannedRoute[] {
  const planned = routeForPathVariants(guarded, matching);
  const guards = planner.methodGuardsOf(guarded);
  const refusals =
    guards.length > maxRulePairs / 4
      ? routesRefusingOverrides(planned)
      : guards.flatMap(({ guarded: other, pattern }) =>
          routesRefusingOverrides(
            withHeaderTests(planned, pathHeaderTest(pathVariantsPattern(other) ?? ".*")),
            pattern,
          ),
        );
  return [...refusals, ...planner.protect(planned)];
}

/**
 * Returns the routes that still give variants of a guarded rule's path to `matched`, because the rest of the path, or
 * the method, is exempt.
 */
function exemptVariantRoutes(guarded: HostRule, matched: HostRule, planner: RoutePlanner): readonly PlannedRoute[] {
  const { rules, hasRoom, charge, protect } = planner;
  const { match } = guarded.route;
  // Guards that check no clients, such as rate limits and body limits, matter only for path parameters, and a regex
  // may match a path only because of its parameters.
  const parameterExemptions =
    matched.route.match.path.kind === "prefix" ? exemptionsOf(matched, guarded, rules, true) : [];
  const caseExemptions = exemptionsOf(matched, guarded, rules).filter(
    (one) => !parameterExemptions.some((each) => deepEqual(each.match, one.match)),
  );
  return [...parameterExemptions, ...caseExemptions].slice(0, maxRulePairs).flatMap((exemption) => {
    const [pattern, variants] = [
      exemptVariantsPattern(exemption, guarded, matched, rules),
      pathVariantsPattern(guarded),
    ];
    if (pattern === undefined || variants === undefined || !hasRoom(matched) || !fitsEnvoyRegexLimit(pattern))
      return [];
    const testsMethod = exemption.match.method ?? match.method ?? planner.methodGuardsOf(matched).length;
    const planned = withHeaderTests(
      withRemovedHeaders(
        plannedRouteOf(matched),
        isExemptByMethod(exemption) || match.method ? overridingHeaders.method : [],
      ),
      pathHeaderTest(pattern),
      ...(match.path.kind === "regex" && pattern !== variants ? [pathHeaderTest(variants)] : []),
      pathHeaderTest(dotSegmentPathPattern, true),
      ...(caseExemptions.includes(exemption) ? [pathHeaderTest(hasPathParametersPattern, true)] : []),
      ...(testsMethod ? noMethodOverrideTests() : []),
    );
    // An exempt subset must not capture the requests of a later guarded rule.
    const routes = withMatchConditions(planned, match).flatMap((each) => withMatchConditions(each, exemption.match));
    return charge(matched, routes).flatMap(protect);
  });
}

/** The variants that an exemption covers: the guarded rule's own prefix may vary, but the rest must be as written. */
function exemptVariantsPattern(
  { match: { path: exemptPath }, of: exemptingRule }: Exemption,
  guarded: HostRule,
  matched: HostRule,
  rules: HostRules,
) {
  const { path } = guarded.route.match;
  if (deepEqual(path, exemptPath)) {
    // Below a wider guarded rule, a case-sensitive backend treats a path in another case as a page of that wider rule.
    const isNested = laterOverlappingRules(guarded, rules).some(
      (each) => each.index < matched.index && bypassesGuards(matched, each),
    );
    return exemptingRule && isNested ? undefined : pathVariantsPattern(guarded);
  }
  if (path.kind === "exact") return undefined;
  const prefix = path.kind === "regex" ? literalPrefixOf(path).replace(/\/[^/]*$/, "") : path.value;
  const withParams =
    exemptingRule && exemptPath.kind === "exact" ? `|${pathWithParametersPattern(exemptPath.value)}` : "";
  if (prefix === "" || !coversPaths({ kind: "prefix", value: prefix }, exemptPath))
    return exemptPath.kind === "exact"
      ? withOptionalQuery(prefixIgnoringParameters(pathPattern(exemptPath.value))) + withParams
      : undefined;
  const anyPrefix = `(?i:${prefixIgnoringParameters(pathPattern(prefix))})(?:;[^/?]*)?`;
  return (
    withOptionalQuery(anyPrefix + wholePathPattern({ ...exemptPath, value: exemptPath.value.slice(prefix.length) })) +
    withParams
  );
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
    later.length >
    (hasRoom(matched) && fitsEnvoyRegexLimit(headerTestForPathMatch(caseInsensitivePathMatch(path)).pattern)
      ? maxRulePairs
      : 0)
      ? [{ ...plannedRouteOf(matched), refusal: "ambiguous-path" }]
      : later
          .flatMap((guarded) => guardedVariantRoutes(guarded, [matched], planner))
          .flatMap((each) => narrowToRule(matched, each, rules));
  const alternatives = testsForAmbiguousPaths(path.value);
  return charge(
    matched,
    routes.flatMap((each) => alternatives.map((tests) => withHeaderTests(each, ...tests))),
  );
}
