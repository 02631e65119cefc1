// A server or a script sees a path before the route rewrites it. If `/admin` and `/de`, which rewrites to `/`, have the
// same one, it may admit `/de/admin` and refuse `/admin`. So `forwardAuth` asks its server about `/admin` too. The
// others get a warning, and `exposure` states what it assumes of them.
import {
  type Filters,
  isSameRule,
  isSkippedOnRule,
  mapRouteFilters,
  pathChangeOf,
  type PathMatch,
  type RequestFilter,
  type Route,
  sequenceOf,
  type VirtualHost,
  waysOf,
} from "../../core/ir/index.ts";
import { deepEqual, remembering } from "../../core/lib/index.ts";
import { type AskedPaths, type AskedRewrite, forwardAuth, isOf, lua, traitsOf } from "../../filters/index.ts";
import { reachOf, backendPathsOf } from "./reach.ts";
import { asksServer } from "../override-headers.ts";
import { allPaths, coversPaths, literalOf, overlap, takesAll, withoutSlash } from "../rules/paths.ts";
import { isExact } from "./paths.ts";
import { onlyChanges } from "../rules/guards.ts";
import { type Rule, type Rules, rulesOf, sharesBackend } from "../rules/rules.ts";

/** A rewrite that reaches more rules than this is treated as if it reached one rule with all paths. */
const maxReached = 64;

/** Whether a filter may refuse requests by their path, in a way that its configuration does not show. */
export const mayDecideByPath = (filter: RequestFilter): boolean =>
  isOf(lua, filter)
    ? !onlyChanges(filter) && filter.config.inlineCode.includes(":path")
    : asksServer(filter) || (traitsOf(filter).isGuard === true && traitsOf(filter).changesAnyHeader === true);

const filtersOn = (host: VirtualHost, route: Route): Filters =>
  waysOf(host, route)
    .flatMap(sequenceOf)
    .filter((each) => !isSkippedOnRule(each) || each.except?.some(({ detours }) => detours));

const isSameFilter = (one: RequestFilter, other: RequestFilter): boolean =>
  one.filter === other.filter &&
  (one.origin
    ? deepEqual(one.origin, other.origin)
    : deepEqual([one.config, one.servers], [other.config, other.servers]));

/** The other rules whose paths, at the same backend, a rule's rewrite can reach. */
const reachedBy = (own: Rule, { all }: Rules): readonly Rule[] =>
  pathChangeOf(own.route) === undefined
    ? []
    : all
        .values()
        .filter(({ route }) => route.action.kind === "forward" && !isSameRule(route.origin, own.route.origin))
        .filter((other) => sharesBackend(own, other) && reachOf(own.route, other.route).kind !== "none")
        .take(maxReached + 1)
        .toArray();

/** How a script computes the path that a route sends to its backends. Undefined if that needs a regex. */
function replacementOf(route: Route): Pick<AskedRewrite, "from" | "to"> | undefined {
  const [{ path }, change, result] = [route.match, pathChangeOf(route), backendPathsOf(route)];
  if (change === undefined || result === undefined) return undefined;
  if (result.kind === "exact") return { to: result.value };
  return isExact(path, change) ? { from: path.value, to: withoutSlash(result.value) } : undefined;
}

/** Whether a filter of `own` checks a request for the paths of `other` as if the client had sent it there. */
export const checksAs = (filter: RequestFilter, own: Route, other: Route): boolean =>
  isOf(forwardAuth, filter) && pathChangeOf(other) === undefined && replacementOf(own) !== undefined;

/** A script has no regular expressions. */
const withoutRegex = (path: PathMatch): PathMatch => ({ ...path, value: literalOf(path) });

/** The paths of a rule for which it runs a filter: those that no exception and no earlier rule takes away. */
function pathsAskedAt(other: Rule, filter: RequestFilter, own: Rule, { near }: Rules): AskedPaths {
  const { match, origin } = other.route;
  // Another team's rule for another backend can shadow a guarded rule, but does not lift its guard.
  const earlier = near(other)
    .filter(({ index, route }) => index < other.index && takesAll(route.match, route.match.path))
    .filter((each) => each.route.origin.namespace === origin.namespace || sharesBackend(own, each))
    .map(({ route }) => route.match.path);
  const excepted = (filter.except ?? []).flatMap(({ path, ...rest }) => (path && deepEqual(rest, {}) ? path : []));
  return {
    path: withoutRegex(match.path),
    ...(match.method && { method: match.method }),
    except: [...earlier, ...excepted]
      .filter((path) => path.kind !== "regex" && overlap(path, backendPathsOf(own.route) ?? allPaths))
      .slice(0, maxReached),
  };
}

function askedRewriteOf(own: Rule, filter: RequestFilter, rules: Rules): AskedRewrite | undefined {
  const [replacement, reach = allPaths, reached] = [
    replacementOf(own.route),
    backendPathsOf(own.route),
    reachedBy(own, rules),
  ];
  const paths = reached.flatMap((other) => {
    const its = filtersOn(rules.host, other.route).find((each) => isSameFilter(each, filter));
    return its && checksAs(filter, own.route, other.route) ? pathsAskedAt(other, its, own, rules) : [];
  });
  const asked =
    reached.length > maxReached
      ? [{ path: allPaths, except: [] }]
      : paths.filter(({ except }) => !except.some((path) => coversPaths(path, reach)));
  return replacement && asked.length > 0
    ? { match: withoutRegex(own.route.match.path), ...replacement, asked }
    : undefined;
}

/** Tells each `forwardAuth` of a host about the rewrites that lead to another rule with that filter. */
export function withAskedRewrites(host: VirtualHost): VirtualHost {
  const asking = (route: Route) => filtersOn(host, route).filter((each) => isOf(forwardAuth, each));
  if (!host.routes.some((route) => pathChangeOf(route) && asking(route).length > 0)) return host;
  const rules = rulesOf(host);
  const found = rules.all.map((own) =>
    (pathChangeOf(own.route) ? asking(own.route) : []).flatMap((filter) => {
      const rewrite = askedRewriteOf(own, filter, rules);
      return rewrite ? { filter, name: own.route.name, rewrite } : [];
    }),
  );
  function informed<F extends RequestFilter>(filter: F, among: (typeof found)[number]): F {
    const own = among.filter((each) => isSameFilter(each.filter, filter));
    if (own.length === 0 || !isOf(forwardAuth, filter)) return filter;
    const rewrites = Object.fromEntries(own.map(({ name, rewrite }) => [name, rewrite]));
    return { ...filter, config: { ...filter.config, rewrites } };
  }
  const routes = host.routes.map((route, index) => {
    const own = found[index] ?? [];
    return own.length > 0 ? mapRouteFilters(route, (list) => list.map((each) => informed(each, own))) : route;
  });
  const all = found.flat();
  return { ...host, routes, ...(host.filters && { filters: host.filters.map((each) => informed(each, all)) }) };
}

/** A rewrite to the paths of `other`, and the filters of the rewriting rule that do not see its result. */
export type UnseenRewrite = {
  readonly other: Route;
  /** The filters that `other` has too. */
  readonly shared: Filters;
  /** The authorization servers of the rule, if `other` asks a different filter's, which may be the same server. */
  readonly others: Filters;
};

const rulesOfHost = remembering(rulesOf);

/** Whether an earlier rule takes the requests that `own` would rewrite to the paths of `other`. */
function isShadowed(own: Rule, other: Rule, { near }: Rules): boolean {
  const paths: PathMatch | undefined = reachOf(own.route, other.route).paths?.usual;
  return paths !== undefined && near(own).some(({ index, route }) => index < own.index && takesAll(route.match, paths));
}

export function unseenRewritesOf(host: VirtualHost, route: Route): readonly UnseenRewrite[] {
  if (pathChangeOf(route) === undefined) return [];
  const rules = rulesOfHost(host);
  const own = rules.all.find((each) => each.route.match === route.match);
  if (own === undefined) return [];
  const deciding = filtersOn(host, route).filter(mayDecideByPath);
  return reachedBy(own, rules)
    .filter((other) => !isShadowed(own, other, rules))
    .map(({ route: other }) => {
      const its = filtersOn(host, other);
      const isShared = (filter: RequestFilter) => its.some((each) => isSameFilter(each, filter));
      const hasOwnServer = its.some((each) => asksServer(each) && !deciding.some((one) => isSameFilter(one, each)));
      return {
        other,
        shared: deciding.filter((each) => isShared(each) && !checksAs(each, route, other)),
        others: hasOwnServer ? deciding.filter(asksServer) : [],
      };
    });
}
