// Plans the routes that keep `X-HTTP-Method-Override` from bypassing a guard. If the rule for DELETE (`guarded`) has a
// guard that the rule for POST (`matched`) lacks, it also gets the POSTs that name DELETE, or they are refused.
import { hasValueConditions, matchesByPathAlone } from "../../core/ir/index.ts";
import { otherMethodsPattern } from "../../filters/index.ts";
import {
  methodOverridePattern,
  routePerOverrideHeader,
  routesRefusingOverrides,
  withRemovedHeaders,
} from "../override-headers.ts";
import {
  headerTestForPathMatch,
  noMethodOverrideTests,
  noPathEscapeTest,
  type PlannedRoute,
  plannedRouteOf,
  withHeaderTests,
} from "../planned-route.ts";
import { admitsMoreClients } from "../rules/guards.ts";
import { coversPaths } from "../rules/paths.ts";
import { bypassesGuards, type HostRule, type HostRules, sharesBackend } from "../rules/rules.ts";
import { canServeFor, hasPathVariants, routeForPathVariants, testsForSkippedGuards } from "./path-variants.ts";
import { catchAllRouteOf, maxRulePairs, type MethodGuard, narrowToRule, type RoutePlanner } from "./planner.ts";

/** Returns the rules whose guards would apply to the requests of `matched` if these had another method. */
export function methodGuardsOf(matched: HostRule, { near }: HostRules): readonly MethodGuard[] {
  const { method: matchedMethod, path } = matched.route.match;
  return near(matched).flatMap((guarded, index, all) => {
    const { method, path: guardedPath } = guarded.route.match;
    if (method === matchedMethod || !bypassesGuards(matched, guarded)) return [];
    // The methods whose requests never get as far as the guarded rule. Undefined stands for all of them.
    const shadowedMethods = all
      .slice(0, index)
      .filter(({ route: { match } }) => !hasValueConditions(match) && !match.isWidened)
      .filter(({ route: { match } }) => coversPaths(match.path, path) || coversPaths(match.path, guardedPath))
      .flatMap((each) => (each === matched || sharesBackend(matched, each) ? [each.route.match.method] : []));
    if (shadowedMethods.includes(undefined) || shadowedMethods.includes(method)) return [];
    if (method !== undefined) return { guarded, pattern: methodOverridePattern(method) };
    if (guarded.index < matched.index) return [];
    return { guarded, pattern: otherMethodsPattern([matchedMethod, ...shadowedMethods].flatMap((each) => each ?? [])) };
  });
}

/** The routes for the requests of `matched` whose override names the method of a guarded rule. */
export function routesForMethodOverrides(matched: HostRule, planner: RoutePlanner): readonly PlannedRoute[] {
  const { rules, hasRoom, charge, protect } = planner;
  const guards = planner.methodGuardsOf(matched);
  if (guards.length === 0) return [];
  if (guards.length > (hasRoom(matched) ? maxRulePairs : 0))
    return narrowToRule(matched, catchAllRouteOf(matched), rules).flatMap((each) => routesRefusingOverrides(each));
  const unguardedRules = laterUnguardedRules(matched, rules).slice(0, maxRulePairs);
  return guards.flatMap(({ guarded, pattern }, at) => {
    // Where an open rule precedes the guarded one, the other method needs no guard either.
    const exemptRoutes = unguardedRules
      .filter(({ index }) => index < guarded.index && index > (guards[at - 1]?.guarded.index ?? -1))
      .map(({ route: { match } }) =>
        withHeaderTests(plannedRouteOf(matched), headerTestForPathMatch(match.path), noPathEscapeTest(match.path)),
      );
    const overrideRoutes = anyMethodRoutesOf(guarded, matched, planner).flatMap((each) =>
      charge(
        matched,
        routePerOverrideHeader(withHeaderTests(each, ...testsForSkippedGuards(matched, guarded)), pattern),
      ),
    );
    return [
      ...charge(matched, exemptRoutes),
      ...overrideRoutes.flatMap((each) => narrowToRule(matched, each, rules)),
    ].flatMap(protect);
  });
}

/** The guarded rule without its test of the method, and the refusals of what it cannot serve for `matched`. */
function anyMethodRoutesOf(guarded: HostRule, matched: HostRule, planner: RoutePlanner): readonly PlannedRoute[] {
  const { method, ...match } = guarded.route.match;
  const anyMethod = { ...guarded, route: { ...guarded.route, match } };
  const served = withRemovedHeaders(plannedRouteOf(anyMethod), planner.removedBy(matched));
  const asRefusal = (planned: PlannedRoute): PlannedRoute => ({ ...planned, refusal: "method-override" });
  // A request must not name a second method, whose guards it would bypass.
  const singleOverrideTests =
    method && planner.methodGuardsOf(matched).length > 1 ? noMethodOverrideTests(otherMethodsPattern([method])) : [];
  const canServe = canServeFor(guarded, matched);
  return [
    ...(canServe ? [withHeaderTests(served, ...singleOverrideTests)] : []),
    ...(hasPathVariants(guarded) ? [asRefusal(routeForPathVariants(anyMethod, [matched]))] : []),
    ...(singleOverrideTests.length > 0 || !canServe ? [asRefusal(served)] : []),
  ];
}

/**
 * The later rules that take all methods of some paths, and need no guard that `matched` lacks. Only a regex can have
 * the paths of such a rule, since a longer prefix would precede it.
 */
const laterUnguardedRules = (matched: HostRule, { near }: HostRules): readonly HostRule[] =>
  (matched.route.match.path.kind === "regex" ? near(matched) : []).filter(
    (each) =>
      each.index > matched.index &&
      matchesByPathAlone(each.route.match) &&
      each.route.action.kind === "forward" &&
      each.route.action.rewrite === undefined &&
      sharesBackend(matched, each) &&
      !admitsMoreClients(matched.guards, each.guards),
  );
