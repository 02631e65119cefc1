// Orders a virtual host's routes for Envoy, and adds those that keep requests from bypassing a guard (an auth filter or
// limit). Envoy selects the `matched` rule for a request, but the backend may read it as one for the `guarded` rule.
// The routes for such requests directly precede the matched rule.
import type { VirtualHost } from "../../core/ir/index.ts";
import {
  createHeaderRemoval,
  filtersDecidingOn,
  isExemptByMethod,
  refuseUncheckedOverrides,
  withoutHeaders,
} from "../override-headers.ts";
import { plainRoute, type PlannedRoute } from "../planned-route.ts";
import { createBypassFinder, type RewriteBypass } from "../rewrites/bypasses.ts";
import { routesOfBypasses } from "../rewrites/routes.ts";
import { mayHaveGuards } from "../rules/guards.ts";
import { type HostRule, type HostRules, hostRulesOf, isClosedBy } from "../rules/rules.ts";
import { methodGuardsOf, routesForOverrides } from "./method-overrides.ts";
import { laterOverlappingRules, routesForOtherCases } from "./path-variants.ts";
import {
  createRouteLimit,
  maxAddedRoutes,
  maxPairs,
  narrowToRule,
  type RoutePlanner,
  withAnyMatch,
} from "./planner.ts";
import { routesForAmbiguousPaths, routesForGuardedVariants } from "./variant-routes.ts";

export function planRoutes(host: VirtualHost): readonly PlannedRoute[] {
  const { routes, filters = [] } = host;
  if (filters.length === 0 && !host.ignoresCase && !routes.some(mayHaveGuards))
    return routes.map((route, index) => plainRoute({ index, route }));
  const rules = hostRulesOf(host);
  const planner = createPlanner(rules);
  const variantsBefore = routesForGuardedVariants(planner);
  // An invalid match fails closed with a broader one. That comes last if it must not block some later rule.
  const deferred = rules.all.filter(
    (own) => own.route.match.isWidened && laterOverlappingRules(own, rules).some((each) => !isClosedBy(each, own)),
  );
  const hostFilters = filters.filter(({ except }) => !except?.some(({ isByRoute }) => isByRoute));
  return [
    ...rules.all.slice(0, 1).flatMap((rule) => refuseUncheckedOverrides(withAnyMatch(rule), hostFilters)),
    ...rules.all.flatMap((rule) => [
      ...routesOfInvalidMatches(rule, deferred, planner),
      ...(variantsBefore.get(rule) ?? []),
      ...routesForAmbiguousPaths(rule, planner),
      ...routesForOverrides(rule, planner),
      ...(deferred.includes(rule) ? [] : [plainRoute(rule), ...routesForOtherCases(rule, rules)]).flatMap(
        planner.protect,
      ),
    ]),
    ...deferred.map(plainRoute),
  ];
}

function createPlanner(rules: HostRules): RoutePlanner {
  const limit = createRouteLimit(rules);
  const bypassesOf = createBypassFinder(rules);
  const headersRemovedBy = createHeaderRemoval(rules);
  const hasMethods = rules.all.some(({ route }) => route.match.method);
  const forwarding = rules.all.map((rule) => {
    if (rule.route.action.kind !== "forward") return undefined;
    const bypasses = bypassesOf(rule);
    const methodGuards = hasMethods ? methodGuardsOf(rule, rules) : [];
    const removed = headersRemovedBy(rule, methodGuards.length > 0 || bypasses.some(dependsOnMethod));
    return { rule, bypasses, methodGuards, removed };
  });

  function protect(given: PlannedRoute): readonly PlannedRoute[] {
    const own = forwarding[given.index];
    if (given.refusal || own === undefined) return [given];
    const { rule, bypasses, removed } = own;
    const planned = withoutHeaders(given, removed);
    return [
      ...refuseUncheckedOverrides(planned, filtersDecidingOn(rules, rule.route)),
      ...limit.charge(rule, routesOfBypasses(planned, rule, bypasses, limit.hasRoom(rule) ? maxAddedRoutes / 4 : 0)),
      planned,
    ];
  }

  return {
    ...limit,
    rules,
    protect,
    methodGuardsOf: ({ index }) => forwarding[index]?.methodGuards ?? [],
    removedBy: ({ index }) => forwarding[index]?.removed ?? [],
  };
}

const dependsOnMethod = ({ guarded: { route }, paths, exemptions = [] }: RewriteBypass): boolean =>
  paths !== undefined && [{ match: route.match, of: route }, ...exemptions].some(isExemptByMethod);

/** Repeats the `deferred` rules before a rule that they must block. */
function routesOfInvalidMatches(
  matched: HostRule,
  deferred: readonly HostRule[],
  { rules, hasRoom, charge }: RoutePlanner,
) {
  if (deferred.length === 0 || matched.route.action.kind !== "forward") return [];
  const blocking = rules
    .near(matched)
    .filter((own) => own.index < matched.index && deferred.includes(own) && isClosedBy(matched, own));
  const areTooMany = blocking.length > (hasRoom(matched) ? maxPairs : 1);
  const routes = areTooMany ? blocking.slice(0, 1).map(withAnyMatch) : blocking.map(plainRoute);
  return routes.flatMap((planned) => charge(matched, narrowToRule(matched, planned, rules)));
}
