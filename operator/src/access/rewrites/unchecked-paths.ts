// Handles authorization servers and scripts, which see a path before the route rewrites it. If `/admin` and `/de`,
// which rewrites to `/`, share one, it may admit `/de/admin` and refuse `/admin`. So `forwardAuth` asks its server
// about `/admin` too. The others get a warning, and `exposure` states what it assumes of them.
import {
  type FilterList,
  filterPathsOf,
  filtersInOrder,
  isSameRule,
  isSkippedOnRule,
  mapRouteFilters,
  type PathChange,
  pathChangeOf,
  type PathMatch,
  type RequestFilter,
  type Route,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { deepEqual, memoize, sumOf } from "../../core/lib/index.ts";
import { type AskedPaths, type AskedRewrite, forwardAuth, isFilterOf, lua, traitsOf } from "../../filters/index.ts";
import { backendPathsOf, rewriteReachOf } from "./reach.ts";
import { asksServer } from "../override-headers.ts";
import {
  allPaths,
  coversPaths,
  literalPrefixOf,
  lowerCaseMatch,
  matchesAllRequests,
  pathsOverlap,
  withoutSlash,
} from "../rules/paths.ts";
import { isExactRewrite } from "./paths.ts";
import { onlyChanges } from "../rules/guards.ts";
import { type HostRule, type HostRules, hostRulesOf, sharesBackend } from "../rules/rules.ts";

/** If a rewrite reaches more rules than this, or more parts that they leave out, the server is asked about each result. */
const maxReached = 64;

/** Whether a filter may refuse requests by their path, in a way that its configuration does not show. */
export const mayDecideByPath = (filter: RequestFilter): boolean =>
  isFilterOf(lua, filter)
    ? !onlyChanges(filter) && filter.config.inlineCode.includes(":path")
    : asksServer(filter) || (traitsOf(filter).isGuard === true && traitsOf(filter).changesAnyHeader === true);

const filtersOn = (host: VirtualHost, route: Route): FilterList =>
  filterPathsOf(host, route)
    .flatMap(filtersInOrder)
    .filter((each) => !isSkippedOnRule(each) || each.except?.some(({ detours }) => detours));

const isSameFilter = (one: RequestFilter, other: RequestFilter): boolean =>
  one.filter === other.filter &&
  (one.origin
    ? deepEqual(one.origin, other.origin)
    : deepEqual([one.config, one.servers], [other.config, other.servers]));

const keepsItsPath = (route: Route): boolean => pathChangeOf(route) === undefined;

/** Some rules by their backends, each with the paths that it sends there. */
type RulesByBackend = ReadonlyMap<string, readonly { readonly rule: HostRule; readonly paths: PathMatch }[]>;

/** The forwarding rules of a host without a rewrite, and those with one. */
const rulesByBackend = memoize(({ all }: HostRules) => {
  const indexOf = (counts: (route: Route) => boolean): RulesByBackend =>
    Map.groupBy(
      all
        .filter(({ route }) => route.action.kind === "forward" && counts(route))
        .flatMap((rule) =>
          rule.destinations.map((at) => ({ rule, at, paths: lowerCaseMatch(backendPathsOf(rule.route) ?? allPaths) })),
        ),
      ({ at }) => at,
    );
  return { direct: indexOf(keepsItsPath), rewriting: indexOf((route) => !keepsItsPath(route)) };
});

/** The other rules whose paths, at the same backend, a rule's rewrite can reach. */
function reachedBy(own: HostRule, targets: RulesByBackend, counts?: (other: Route) => boolean): readonly HostRule[] {
  const reach = lowerCaseMatch(backendPathsOf(own.route) ?? allPaths);
  const near = own.destinations.flatMap(
    (at) => targets.get(at)?.filter(({ paths }) => pathsOverlap(paths, reach)) ?? [],
  );
  return new Set(near.map(({ rule }) => rule))
    .values()
    .filter(({ route }) => counts?.(route) !== false && !isSameRule(route.origin, own.route.origin))
    .filter((other) => sharesBackend(own, other) && rewriteReachOf(own.route, other.route).kind !== "none")
    .take(maxReached + 1)
    .toArray();
}

/** How to compute the path that a route sends to its backends. A regex costs more, so it is the last resort. */
function replacementOf(route: Route, change: PathChange, { ignoresCase }: VirtualHost) {
  const [{ path }, result = allPaths] = [route.match, backendPathsOf(route)];
  if (result.kind === "exact") return { to: result.value };
  if (change.kind !== "regex" || isExactRewrite(path, change))
    return { from: path.value, to: withoutSlash(result.value) };
  return { pattern: `${ignoresCase ? "(?i)" : ""}${change.pattern}`, substitution: change.substitution };
}

/** Whether a filter checks a request that is rewritten to the paths of `other` as if the client had sent it there. */
export const checksRewrittenPath = (filter: RequestFilter, other: Route): boolean =>
  isFilterOf(forwardAuth, filter) && keepsItsPath(other);

/** A script has no regular expressions. */
const withoutRegex = (path: PathMatch): PathMatch => ({ ...path, value: literalPrefixOf(path) });

/** The paths of a rule for which it runs a filter: those that no exception and no earlier rule takes away. */
function pathsAskedAt(other: HostRule, filter: RequestFilter, own: HostRule, { near }: HostRules): AskedPaths {
  const [{ match, origin }, reach = allPaths] = [other.route, backendPathsOf(own.route)];
  // Another team's rule for another backend can shadow a guarded rule, but does not lift its guard.
  const earlier = near(other)
    .filter(({ index, route }) => index < other.index && matchesAllRequests(route.match, route.match.path))
    .filter((each) => each.route.origin.namespace === origin.namespace || sharesBackend(own, each))
    .map(({ route }) => route.match.path);
  const excepted = (filter.except ?? []).flatMap(({ path, ...rest }) => (path && deepEqual(rest, {}) ? path : []));
  return {
    path: withoutRegex(match.path),
    ...(match.method && { method: match.method }),
    except: [...earlier, ...excepted].filter((path) => path.kind !== "regex" && pathsOverlap(path, reach)),
  };
}

function askedRewriteOf(own: HostRule, filter: RequestFilter, rules: HostRules): AskedRewrite | undefined {
  const [change, reach = allPaths] = [pathChangeOf(own.route), backendPathsOf(own.route)];
  const filterOn = (route: Route) => filtersOn(rules.host, route).find((each) => isSameFilter(each, filter));
  const reached = reachedBy(own, rulesByBackend(rules).direct, (other) => filterOn(other) !== undefined);
  const stated = reached
    .map((other) => pathsAskedAt(other, filterOn(other.route) ?? filter, own, rules))
    .filter(({ except }) => !except.some((path) => coversPaths(path, reach)));
  if (change === undefined || (stated.length === 0 && reached.length <= maxReached)) return undefined;
  const isLong = reached.length > maxReached || sumOf(stated, ({ except }) => except.length) > maxReached;
  const asked = isLong ? [{ path: allPaths, except: [] }] : stated;
  return { match: withoutRegex(own.route.match.path), ...replacementOf(own.route, change, rules.host), asked };
}

/** The name of a route's copy has more words, which the script ignores: a request may reach the copy only after it has run. */
const originalNameOf = ({ name }: Route): string => name.replace(/ .*/, "");

/** Tells each `forwardAuth` of a host about the rewrites that lead to another rule with that filter. */
export function withAskedRewrites(host: VirtualHost): VirtualHost {
  const forwardAuthsOn = (route: Route) => filtersOn(host, route).filter((each) => isFilterOf(forwardAuth, each));
  if (!host.routes.some((route) => pathChangeOf(route) && forwardAuthsOn(route).length > 0)) return host;
  const rules = hostRulesOf(host);
  const found = rules.all.map((own) =>
    (pathChangeOf(own.route) ? forwardAuthsOn(own.route) : []).flatMap((filter) => {
      const rewrite = askedRewriteOf(own, filter, rules);
      return rewrite ? { filter, name: originalNameOf(own.route), rewrite } : [];
    }),
  );
  function withRewrites<F extends RequestFilter>(filter: F, among: (typeof found)[number]): F {
    const own = among.filter((each) => isSameFilter(each.filter, filter));
    if (own.length === 0 || !isFilterOf(forwardAuth, filter)) return filter;
    const rewrites = Object.fromEntries(own.map(({ name, rewrite }) => [name, rewrite]));
    return { ...filter, config: { ...filter.config, rewrites } };
  }
  const routes = host.routes.map((route, index) => {
    const own = found[index] ?? [];
    return own.length > 0 ? mapRouteFilters(route, (list) => list.map((each) => withRewrites(each, own))) : route;
  });
  const all = found.flat();
  return { ...host, routes, ...(host.filters && { filters: host.filters.map((each) => withRewrites(each, all)) }) };
}

/** A rewrite to the paths of `other`, and the filters of the rewriting rule that do not see its result. */
export type UncheckedRewrite = {
  readonly other: Route;
  /** The filters that `other` has too. */
  readonly shared: FilterList;
  /** The authorization servers of the rule, if `other` asks a different filter's, which may be the same server. */
  readonly others: FilterList;
};

const rulesOfHost = memoize(hostRulesOf);

/** Whether an earlier rule takes the requests that `own` would rewrite to the paths of `other`. */
function isShadowed(own: HostRule, other: HostRule, { near }: HostRules): boolean {
  const paths: PathMatch | undefined = rewriteReachOf(own.route, other.route).paths?.usual;
  return (
    paths !== undefined &&
    near(own).some(({ index, route }) => index < own.index && matchesAllRequests(route.match, paths))
  );
}

/**
 * If a rewrite reaches paths that no rule sends to that backend unchanged, not even `forwardAuth` asks about them. The
 * result is then the filters that may decide by the path, and otherwise undefined.
 */
export function guardsOfUnroutedPaths(host: VirtualHost, route: Route): FilterList | undefined {
  if (keepsItsPath(route) || route.action.kind !== "forward") return undefined;
  const deciding = filtersOn(host, route).filter(mayDecideByPath);
  if (deciding.length === 0 && host.rerouting === undefined) return undefined;
  const rules = rulesOfHost(host);
  const [own, reach = allPaths] = [rules.all.find((each) => each.route.match === route.match), backendPathsOf(route)];
  const takesReach = (other: Route) => matchesAllRequests(other.match, reach);
  return own && reachedBy(own, rulesByBackend(rules).direct, takesReach).length === 0 ? deciding : undefined;
}

export function uncheckedRewritesOf(host: VirtualHost, route: Route): readonly UncheckedRewrite[] {
  if (keepsItsPath(route)) return [];
  const deciding = filtersOn(host, route).filter(mayDecideByPath);
  // `rerouting` shows that the host has TrafficExtensions, which are not among its filters.
  if (deciding.length === 0 && host.rerouting === undefined) return [];
  const rules = rulesOfHost(host);
  const own = rules.all.find((each) => each.route.match === route.match);
  if (own === undefined) return [];
  return Object.values(rulesByBackend(rules))
    .flatMap((targets) => reachedBy(own, targets))
    .filter((other) => !isShadowed(own, other, rules))
    .map(({ route: other }) => {
      const otherFilters = filtersOn(host, other);
      const isShared = (filter: RequestFilter) => otherFilters.some((each) => isSameFilter(each, filter));
      const hasOwnServer = otherFilters.some(
        (each) => asksServer(each) && !deciding.some((one) => isSameFilter(one, each)),
      );
      return {
        other,
        shared: deciding.filter((each) => isShared(each) && !checksRewrittenPath(each, other)),
        others: hasOwnServer ? deciding.filter(asksServer) : [],
      };
    });
}
