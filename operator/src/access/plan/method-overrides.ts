// Plans the routes that keep `X-HTTP-Method-Override` from bypassing a guard (an auth filter). If the rule for DELETE
// (`guarded`) has a guard that the rule for POST (`matched`) lacks, it also gets the POSTs that name DELETE, or they
// are refused.
import { hasValueConditions, matchesByPathAlone } from "../../core/ir/index.ts";
import { anyMethodBut } from "../../filters/index.ts";
import { methodOverridePattern, overrideRefusals, withEachOverride, withoutHeaders } from "../override-headers.ts";
import {
  pathIsIn,
  pathStaysWithin,
  plainRoute,
  type PlannedRoute,
  withHeaderTests,
  withoutOverride,
} from "../planned-route.ts";
import { admitsMoreClients } from "../rules/guards.ts";
import { coversPaths } from "../rules/paths.ts";
import { bypassesGuards, type HostRule, type HostRules, sharesBackend } from "../rules/rules.ts";
import { canServeFor, hasVariants, routeForVariants, testsForSkippedGuards } from "./path-variants.ts";
import { maxPairs, type MethodGuard, narrowToRule, type RoutePlanner, withAnyMatch } from "./planner.ts";

/** The rules that would guard the requests of `matched` if these had another method. */
export function methodGuardsOf(matched: HostRule, { near }: HostRules): readonly MethodGuard[] {
  const { method: own, path } = matched.route.match;
  return near(matched).flatMap((guarded, index, all) => {
    const { method, path: guardedPath } = guarded.route.match;
    if (method === own || !bypassesGuards(matched, guarded)) return [];
    // The methods whose requests never get as far as the guarded rule. Undefined stands for all of them.
    const taken = all
      .slice(0, index)
      .filter(({ route: { match } }) => !hasValueConditions(match) && !match.isWidened)
      .filter(({ route: { match } }) => coversPaths(match.path, path) || coversPaths(match.path, guardedPath))
      .flatMap((each) => (each === matched || sharesBackend(matched, each) ? [each.route.match.method] : []));
    if (taken.includes(undefined) || taken.includes(method)) return [];
    if (method !== undefined) return { guarded, pattern: methodOverridePattern(method) };
    if (guarded.index < matched.index) return [];
    return { guarded, pattern: anyMethodBut([own, ...taken].flatMap((each) => each ?? [])) };
  });
}

/** The routes for the requests of `matched` whose override names the method of a guarded rule. */
export function routesForOverrides(matched: HostRule, planner: RoutePlanner): readonly PlannedRoute[] {
  const { rules, hasRoom, charge, protect } = planner;
  const guards = planner.methodGuardsOf(matched);
  if (guards.length === 0) return [];
  if (guards.length > (hasRoom(matched) ? maxPairs : 0))
    return narrowToRule(matched, withAnyMatch(matched), rules).flatMap((each) => overrideRefusals(each));
  const openRules = laterOpenRules(matched, rules).slice(0, maxPairs);
  return guards.flatMap(({ guarded, pattern }, at) => {
    // Where an open rule precedes the guarded one, the other method needs no guard either.
    const staying = openRules
      .filter(({ index }) => index < guarded.index && index > (guards[at - 1]?.guarded.index ?? -1))
      .map(({ route: { match } }) =>
        withHeaderTests(plainRoute(matched), pathIsIn(match.path), pathStaysWithin(match.path)),
      );
    const overriding = guardedRoutes(guarded, matched, planner).flatMap((each) =>
      charge(matched, withEachOverride(withHeaderTests(each, ...testsForSkippedGuards(matched, guarded)), pattern)),
    );
    return [...charge(matched, staying), ...overriding.flatMap((each) => narrowToRule(matched, each, rules))].flatMap(
      protect,
    );
  });
}

/** The guarded rule without its test of the method, and the refusals of what it cannot serve for `matched`. */
function guardedRoutes(guarded: HostRule, matched: HostRule, planner: RoutePlanner): readonly PlannedRoute[] {
  const { method, ...match } = guarded.route.match;
  const anyMethod = { ...guarded, route: { ...guarded.route, match } };
  const served = withoutHeaders(plainRoute(anyMethod), planner.removedBy(matched));
  const refused = (planned: PlannedRoute): PlannedRoute => ({ ...planned, refusal: "method-override" });
  // A request must not name a second method, whose guards it would bypass.
  const namesNoOther =
    method && planner.methodGuardsOf(matched).length > 1 ? withoutOverride(anyMethodBut([method])) : [];
  const canServe = canServeFor(guarded, matched);
  return [
    ...(canServe ? [withHeaderTests(served, ...namesNoOther)] : []),
    ...(hasVariants(guarded) ? [refused(routeForVariants(anyMethod, [matched]))] : []),
    ...(namesNoOther.length > 0 || !canServe ? [refused(served)] : []),
  ];
}

/**
 * The later rules that take all methods of some paths, and need no guard that `matched` lacks. Only a regex can have
 * the paths of such a rule, since a longer prefix would precede it.
 */
const laterOpenRules = (matched: HostRule, { near }: HostRules): readonly HostRule[] =>
  (matched.route.match.path.kind === "regex" ? near(matched) : []).filter(
    (each) =>
      each.index > matched.index &&
      matchesByPathAlone(each.route.match) &&
      each.route.action.kind === "forward" &&
      each.route.action.rewrite === undefined &&
      sharesBackend(matched, each) &&
      !admitsMoreClients(matched.guards, each.guards),
  );
