// The shared state for planning one virtual host's routes: its rules, and a quota for each namespace on the routes that
// are added to keep requests from bypassing a guard.
import type { RequestFilter } from "../../core/ir/index.ts";
import { caseInsensitivePathMatch, fitsEnvoyRegexLimit } from "../../filters/index.ts";
import { headerTestForPathMatch, type PlannedRoute, withHeaderTests, withMatchConditions } from "../planned-route.ts";
import { allPaths } from "../rules/paths.ts";
import type { HostRule, HostRules } from "../rules/rules.ts";

/** A rule that guards another rule's paths under a different method. `pattern` matches the overrides that name it. */
export type MethodGuard = { readonly guarded: HostRule; readonly pattern: string };

export type RoutePlanner = ReturnType<typeof createAddedRouteQuota> & {
  readonly rules: HostRules;
  readonly methodGuardsOf: (rule: HostRule) => readonly MethodGuard[];
  /** The headers that all routes of a rule remove. */
  readonly removedBy: (rule: HostRule) => readonly string[];
  /**
   * Returns a route without its unsafe headers, preceded by the routes that refuse or divert those of its requests that
   * would bypass a guard.
   */
  readonly protect: (planned: PlannedRoute) => readonly PlannedRoute[];
};

/**
 * Each pair of a guarded rule and a rule that could bypass it costs Envoy a route. Beyond this many pairs for one rule,
 * a single coarser route replaces them all.
 */
export const maxRulePairs = 16;

/**
 * No budget counts the added routes. So once a namespace has this many on a host, in addition to four for each rule,
 * it gets coarser ones.
 */
export const maxAddedRoutes = 1_024;

export function createAddedRouteQuota({ all }: HostRules) {
  const remaining = new Map<string, number>();
  const adjustQuota = ({ route: { origin } }: HostRule, by: number) =>
    remaining.set(origin.namespace, (remaining.get(origin.namespace) ?? maxAddedRoutes) + by);
  for (const rule of all) adjustQuota(rule, 4);
  return {
    hasRoom: ({ route }: HostRule) => (remaining.get(route.origin.namespace) ?? 0) > 0,
    /** Counts routes against the namespace of a rule, and returns them. */
    charge: (rule: HostRule, routes: readonly PlannedRoute[]): readonly PlannedRoute[] => {
      adjustQuota(rule, -routes.length);
      return routes;
    },
  };
}

const hasRouteExceptions = ({ except = [] }: RequestFilter): boolean => except.some(({ routes }) => routes);

/** Narrows a route to the requests that `matched` would get, so that it takes none from an unrelated rule. */
export function narrowToRule(matched: HostRule, planned: PlannedRoute, { host }: HostRules): readonly PlannedRoute[] {
  const { match } = matched.route;
  const paths = headerTestForPathMatch(host.ignoresCase ? caseInsensitivePathMatch(match.path) : match.path);
  const isNeeded = paths.pattern !== ".*" && fitsEnvoyRegexLimit(paths.pattern);
  // Envoy flags a request that may skip a filter (`marks`) on the route that it matches first. So a direct response
  // must match the request while it has no flag, or it would use the exception of the matched route.
  const mustMatchUnflagged = planned.route.action.kind === "respond" && matched.route.skips?.some(hasRouteExceptions);
  return withMatchConditions(
    isNeeded ? withHeaderTests(planned, paths) : planned,
    mustMatchUnflagged ? { ...match, marks: [] } : match,
  );
}

/** The route of a rule, with a match for every request. */
export const catchAllRouteOf = ({ index, route }: HostRule): PlannedRoute => ({
  index,
  route: { ...route, match: { path: allPaths, headers: [], queryParams: [] } },
  headerTests: [],
});
