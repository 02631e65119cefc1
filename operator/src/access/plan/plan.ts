// Orders a virtual host's routes for Envoy, and adds those that keep requests from bypassing a guard. Envoy selects the
// `matched` rule for a request, but the backend may read it as one for the `guarded` rule. The routes for such requests
// directly precede the matched rule.
import type { VirtualHost } from "../../core/ir/index.ts";
import {
  createRemovedHeaderFinder,
  isExemptByMethod,
  refuseUncheckedOverrides,
  routeSpecificFilters,
  withRemovedHeaders,
} from "../override-headers.ts";
import { type PlannedRoute, plannedRouteOf } from "../planned-route.ts";
import { createBypassFinder, type RewriteBypass } from "../rewrites/bypasses.ts";
import { routesOfBypasses } from "../rewrites/routes.ts";
import { mayHaveGuards } from "../rules/guards.ts";
import { createRegexBypassFinder } from "../rules/regex-bypasses.ts";
import { type HostRule, type HostRules, hostRulesOf, isBlockedByInvalidMatch } from "../rules/rules.ts";
import { methodGuardsOf, routesForMethodOverrides } from "./method-overrides.ts";
import { laterOverlappingRules, routesForOtherCases } from "./path-variants.ts";
import {
  catchAllRouteOf,
  createAddedRouteQuota,
  maxAddedRoutes,
  maxRulePairs,
  narrowToRule,
  type RoutePlanner,
} from "./planner.ts";
import { routesForRegexBypasses } from "./regex-routes.ts";
import { routesForAmbiguousPaths, routesForGuardedVariants } from "./variant-routes.ts";

export function planRoutes(host: VirtualHost): readonly PlannedRoute[] {
  const { routes, filters = [] } = host;
  if (filters.length === 0 && !host.ignoresCase && !routes.some(mayHaveGuards))
    return routes.map((route, index) => plannedRouteOf({ index, route }));
  const rules = hostRulesOf(host);
  const planner = createPlanner(rules);
  const variantsBefore = routesForGuardedVariants(planner);
  const regexBypassesOf = createRegexBypassFinder(rules);
  // A rule with an invalid match fails closed by refusing the requests of a broader match. That route is moved to the
  // end if it would block a later rule that it must not block.
  const deferredRules = rules.all.filter(
    (ruleInfo) =>
      ruleInfo.route.match.isWidened &&
      laterOverlappingRules(ruleInfo, rules).some((each) => !isBlockedByInvalidMatch(each, ruleInfo)),
  );
  const hostFilters = filters.filter(({ except }) => !except?.some(({ isByRoute }) => isByRoute));
  return [
    ...rules.all.slice(0, 1).flatMap((rule) => refuseUncheckedOverrides(catchAllRouteOf(rule), hostFilters)),
    ...rules.all.flatMap((rule) => [
      ...routesOfInvalidMatches(rule, deferredRules, planner),
      ...(variantsBefore.get(rule) ?? []),
      ...routesForAmbiguousPaths(rule, planner),
      ...routesForRegexBypasses(rule, regexBypassesOf(rule), planner),
      ...routesForMethodOverrides(rule, planner),
      ...(deferredRules.includes(rule) ? [] : [plannedRouteOf(rule), ...routesForOtherCases(rule, rules)]).flatMap(
        planner.protect,
      ),
    ]),
    ...deferredRules.map(plannedRouteOf),
  ];
}

function createPlanner(rules: HostRules): RoutePlanner {
  const quota = createAddedRouteQuota(rules);
  const bypassesOf = createBypassFinder(rules);
  const headersRemovedBy = createRemovedHeaderFinder(rules);
  const hasMethods = rules.all.some(({ route }) => route.match.method);
  const forwardingRuleInfo = rules.all.map((rule) => {
    if (rule.route.action.kind !== "forward") return undefined;
    const bypasses = bypassesOf(rule);
    const methodGuards = hasMethods ? methodGuardsOf(rule, rules) : [];
    const removed = headersRemovedBy(rule, methodGuards.length > 0 || bypasses.some(dependsOnMethod));
    return { rule, bypasses, methodGuards, removed };
  });

  function protect(candidate: PlannedRoute): readonly PlannedRoute[] {
    const ruleInfo = forwardingRuleInfo[candidate.index];
    if (candidate.refusal || ruleInfo === undefined) return [candidate];
    const { rule, bypasses, removed } = ruleInfo;
    const planned = withRemovedHeaders(candidate, removed);
    return [
      ...refuseUncheckedOverrides(planned, routeSpecificFilters(rules, rule.route)),
      ...quota.charge(rule, routesOfBypasses(planned, rule, bypasses, quota.hasRoom(rule) ? maxAddedRoutes / 4 : 0)),
      planned,
    ];
  }

  return {
    ...quota,
    rules,
    protect,
    methodGuardsOf: ({ index }) => forwardingRuleInfo[index]?.methodGuards ?? [],
    removedBy: ({ index }) => forwardingRuleInfo[index]?.removed ?? [],
  };
}

const dependsOnMethod = ({ guarded: { route }, paths, exemptions = [] }: RewriteBypass): boolean =>
  paths !== undefined && [{ match: route.match, of: route }, ...exemptions].some(isExemptByMethod);

/** Repeats the `deferredRules` rules before a rule that they must block. */
function routesOfInvalidMatches(
  matched: HostRule,
  deferredRules: readonly HostRule[],
  { rules, hasRoom, charge }: RoutePlanner,
) {
  if (deferredRules.length === 0 || matched.route.action.kind !== "forward") return [];
  const blocking = rules
    .near(matched)
    .filter(
      (ruleInfo) =>
        ruleInfo.index < matched.index &&
        deferredRules.includes(ruleInfo) &&
        isBlockedByInvalidMatch(matched, ruleInfo),
    );
  const areTooMany = blocking.length > (hasRoom(matched) ? maxRulePairs : 1);
  const routes = areTooMany ? blocking.slice(0, 1).map(catchAllRouteOf) : blocking.map(plannedRouteOf);
  return routes.flatMap((planned) => charge(matched, narrowToRule(matched, planned, rules)));
}
