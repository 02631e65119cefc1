// Decides where the routes for path variants go. With a guarded `/admin`, an open `/admin/help` and an open `/`, two
// routes precede `/`: one leaves `/Admin/help` to `/`, and the next gives all other variants of `/admin` to that rule.
import { deepEqual } from "../../core/lib/index.ts";
import {
  anyParameters,
  fitsEnvoy,
  leavingPrefix,
  overridingHeaders,
  pathInAnyCase,
  pathPattern,
  skippingParameters,
  wholePathPattern,
} from "../../filters/index.ts";
import { isExemptByMethod, refusingOverrides, withoutHeaders } from "../override-headers.ts";
import {
  alsoMatching,
  pathIsIn,
  pathMatches,
  type PlannedRoute,
  requiring,
  unchanged,
  withoutOverride,
  withQuery,
} from "../planned-route.ts";
import { coversPaths, literalOf } from "../rules/paths.ts";
import { bypasses, type Exemption, exemptionsOf, type Rule, type Rules } from "../rules/rules.ts";
import {
  bypassesByParameters,
  hasVariants,
  laterOverlapping,
  routeForVariants,
  testsForAmbiguousPaths,
  variantsOf,
  whereSkipped,
  withOwnParameters,
} from "./path-variants.ts";
import { limitedTo, maxPairs, type Planner } from "./planner.ts";

/** For each rule, the routes that take the variants of earlier, guarded rules' paths away from it. */
export function routesForGuardedVariants(planner: Planner): ReadonlyMap<Rule, readonly PlannedRoute[]> {
  const { rules, hasRoom, charge } = planner;
  const before = new Map<Rule, readonly PlannedRoute[]>();
  const prepend = (rule: Rule, routes: readonly PlannedRoute[]) =>
    before.set(rule, [...routes, ...(before.get(rule) ?? [])]);
  // The guarded rules that get one route for all later rules, in place of one for each.
  const coarse = new Set<Rule>();
  for (const guarded of rules.all.toReversed()) {
    if (guarded.guards.possible.length === 0 || !hasVariants(guarded)) continue;
    const matching = laterOverlapping(guarded, rules).filter((each) => bypassesByParameters(each, guarded));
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
          limitedTo(matched, requiring(each, ...whereSkipped(matched, guarded)), rules),
        ),
      ]);
  }
  return before;
}

/** The route that serves the variants of a guarded rule's paths. It first refuses overrides that name a guarded method. */
function guardedVariants(guarded: Rule, matching: readonly Rule[], planner: Planner): readonly PlannedRoute[] {
  const planned = routeForVariants(guarded, matching);
  const guards = planner.methodGuardsOf(guarded);
  const refusals =
    guards.length > maxPairs / 4
      ? refusingOverrides(planned)
      : guards.flatMap(({ guarded: other, pattern }) =>
          refusingOverrides(requiring(planned, pathMatches(variantsOf(other) ?? ".*")), pattern),
        );
  return [...refusals, ...planner.protect(planned)];
}

/** Variants of a guarded rule's path still go to `matched` if the rest of the path, or the method, is exempt. */
function exemptVariants(guarded: Rule, matched: Rule, planner: Planner): readonly PlannedRoute[] {
  const { rules, hasRoom, charge, protect } = planner;
  const { match } = guarded.route;
  // Guards that check no clients, such as rate limits and body limits, matter only for path parameters, and a regex
  // may match a path only because of its parameters.
  const ofParameters = matched.route.match.path.kind === "prefix" ? exemptionsOf(matched, guarded, rules, true) : [];
  const ofCase = exemptionsOf(matched, guarded, rules).filter(
    (one) => !ofParameters.some((each) => deepEqual(each.match, one.match)),
  );
  return [...ofParameters, ...ofCase].slice(0, maxPairs).flatMap((exemption) => {
    const [pattern, variants] = [patternOfExemption(exemption, guarded, matched, rules), variantsOf(guarded)];
    if (pattern === undefined || variants === undefined || !hasRoom(matched) || !fitsEnvoy(pattern)) return [];
    const testsMethod = exemption.match.method ?? match.method ?? planner.methodGuardsOf(matched).length;
    const planned = requiring(
      withoutHeaders(unchanged(matched), isExemptByMethod(exemption) || match.method ? overridingHeaders.method : []),
      pathMatches(pattern),
      ...(match.path.kind === "regex" && pattern !== variants ? [pathMatches(variants)] : []),
      pathMatches(leavingPrefix, true),
      ...(ofCase.includes(exemption) ? [pathMatches(anyParameters, true)] : []),
      ...(testsMethod ? withoutOverride() : []),
    );
    // An exempt subset must not capture the requests of a later guarded rule.
    const routes = alsoMatching(planned, match).flatMap((each) => alsoMatching(each, exemption.match));
    return charge(matched, routes).flatMap(protect);
  });
}

/** The variants that an exemption covers: the guarded rule's own prefix may vary, but the rest must be as written. */
function patternOfExemption({ match: { path: open }, of }: Exemption, guarded: Rule, matched: Rule, rules: Rules) {
  const { path } = guarded.route.match;
  if (deepEqual(path, open)) {
    // Below a wider guarded rule, a case-sensitive backend treats a path in another case as a page of that wider rule.
    const isNested = laterOverlapping(guarded, rules).some(
      (each) => each.index < matched.index && bypasses(matched, each),
    );
    return of && isNested ? undefined : variantsOf(guarded);
  }
  if (path.kind === "exact") return undefined;
  const prefix = path.kind === "regex" ? literalOf(path).replace(/\/[^/]*$/, "") : path.value;
  const ofRule = of && open.kind === "exact" ? `|${withOwnParameters(open.value)}` : "";
  if (prefix === "" || !coversPaths({ kind: "prefix", value: prefix }, open))
    return open.kind === "exact" ? withQuery(skippingParameters(pathPattern(open.value))) + ofRule : undefined;
  const anyPrefix = `(?i:${skippingParameters(pathPattern(prefix))})(?:;[^/?]*)?`;
  return withQuery(anyPrefix + wholePathPattern({ ...open, value: open.value.slice(prefix.length) })) + ofRule;
}

/**
 * An open regex such as `.*\.css` matches `/admin;.css`, which a backend may read as `/admin`. Such a path goes to the
 * later rule that guards it.
 */
export function routesForAmbiguousPaths(matched: Rule, planner: Planner): readonly PlannedRoute[] {
  const { rules, hasRoom, charge } = planner;
  const { path } = matched.route.match;
  if (path.kind !== "regex") return [];
  const later = laterOverlapping(matched, rules).filter((each) => bypassesByParameters(matched, each));
  if (later.length === 0) return [];
  const routes: readonly PlannedRoute[] =
    later.length > (hasRoom(matched) && fitsEnvoy(pathIsIn(pathInAnyCase(path)).pattern) ? maxPairs : 0)
      ? [{ ...unchanged(matched), refusal: "ambiguous-path" }]
      : later
          .flatMap((guarded) => guardedVariants(guarded, [matched], planner))
          .flatMap((each) => limitedTo(matched, each, rules));
  const alternatives = testsForAmbiguousPaths(path.value);
  return charge(
    matched,
    routes.flatMap((each) => alternatives.map((tests) => requiring(each, ...tests))),
  );
}
