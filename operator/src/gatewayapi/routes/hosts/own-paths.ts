// Adds routes for the paths that an OIDC filter handles itself, such as its callback, so that they reach the filter
// even if its rule does not match them. It also reports the paths that still do not reach it.
import {
  filtersOfRoute,
  filtersOfRule,
  keyOfOrigin,
  matchesByPathAlone,
  type RequestFilter,
  type Route,
  routeWithOnlyAction,
  type VirtualHost,
} from "../../../core/ir/index.ts";
import { compareText } from "../../../core/lib/index.ts";
import { filterPathsHandledBy } from "../../../filters/index.ts";
import { compareSpecificity } from "../../attach/index.ts";
import { coversPaths } from "../../../access/index.ts";
import type { CandidateRoute } from "../matches/precedence.ts";

/**
 * A Service's filter gets routes for the paths that it handles only if they are below this prefix, because the
 * Service's owner does not own the hostnames on which these routes appear.
 */
const oauthPathPrefix = "/oauth2/";

const mayAddRouteFor = (route: Route, filter: RequestFilter, path: string): boolean =>
  path.startsWith(oauthPathPrefix) || filtersOfRule(route).includes(filter);

const matchesExactly = (route: Route, path: string): boolean =>
  matchesByPathAlone(route.match) && route.match.path.kind === "exact" && route.match.path.value === path;

const matchesPath = ({ match }: Route, value: string): boolean =>
  matchesByPathAlone(match) && coversPaths(match.path, { kind: "exact", value });

/**
 * The rank of the route for a path that a filter handles: before all rules with the same hostname, but after those with
 * a more specific one.
 */
const filterPathRank = {
  path: "exact",
  pathLength: Number.MAX_SAFE_INTEGER,
  hasMethod: false,
  headerCount: 0,
  queryParamCount: 0,
  rule: 0,
  match: 0,
} as const;

const byAge = (left: CandidateRoute, right: CandidateRoute): number =>
  compareText(left.createdAt, right.createdAt) || compareText(left.key, right.key);

/**
 * Adds a route for each path that a filter handles itself, such as an OIDC callback. The route has only that filter,
 * and no backend. If several filters claim a path, the more specific hostname gets it, and then the older claim. A
 * claim is as old as the younger of its route and its HTTPFilter, whose creation time `createdAtOf` returns.
 * `mayClaim` is false for a path outside the prefixes of a guest of the host.
 */
export function withFilterPaths(
  contenders: readonly CandidateRoute[],
  createdAtOf: (filter: string) => string,
  mayClaim: (route: Route, path: string) => boolean = () => true,
): readonly CandidateRoute[] {
  const claims = new Map<string, CandidateRoute>();
  for (const { route, statedHost, createdAt: routeCreatedAt } of contenders)
    for (const filter of filtersOfRoute(route))
      for (const { path } of filterPathsHandledBy(filter)) {
        if (!mayAddRouteFor(route, filter, path) || !mayClaim(route, path)) continue;
        const key = keyOfOrigin(filter.origin);
        const filterCreatedAt = createdAtOf(key);
        const createdAt = compareText(routeCreatedAt, filterCreatedAt) > 0 ? routeCreatedAt : filterCreatedAt;
        const claim = { route: routeToFilter(filter, path, route), rank: filterPathRank, statedHost, createdAt, key };
        const competing = claims.get(path);
        if (
          competing === undefined ||
          (compareSpecificity(statedHost, competing.statedHost) || byAge(claim, competing)) < 0
        )
          claims.set(path, claim);
      }
  if (claims.size === 0) return contenders;
  // A rule that matches the path exactly wins over the filter if the rule is older. A rule of the same namespace wins
  // regardless of its age, since its author presumably intends that.
  const outranks = (rule: CandidateRoute, claim: CandidateRoute, path: string) =>
    matchesExactly(rule.route, path) &&
    rule.statedHost === claim.statedHost &&
    (rule.route.origin.namespace === claim.route.origin.namespace || byAge(rule, claim) < 0);
  const kept = [...claims].filter(([path, claim]) => !contenders.some((rule) => outranks(rule, claim, path)));
  return [...kept.map(([, claim]) => claim), ...contenders];
}

function routeToFilter(filter: RequestFilter, path: string, { origin }: Route): Route {
  const match = { path: { kind: "exact", value: path }, headers: [], queryParams: [] } as const;
  const source = { name: `${keyOfOrigin(filter.origin)}/${path}`, origin: filter.origin ?? origin, match };
  return routeWithOnlyAction(source, { kind: "respond", status: 404 }, [filter]);
}

/**
 * A path that an HTTPFilter should handle, but that does not reach it. `filter` is the HTTPFilter's key. `isVital` is
 * set if the filter cannot work without that path.
 */
export type UnreachedPath = {
  readonly filter: string;
  readonly field: string;
  readonly message: string;
  readonly isVital: boolean;
};

/** The paths of a host that do not reach the filters that should handle them. */
export function unreachedPathsOf({
  host,
  routes,
  filters: listenerFilters = [],
}: VirtualHost): readonly UnreachedPath[] {
  const owners = [...listenerFilters, ...routes.flatMap(filtersOfRoute)].filter(
    (each) => filterPathsHandledBy(each).length > 0,
  );
  return [...new Map(owners.map((owner) => [keyOfOrigin(owner.origin), owner]))].flatMap(([filter, owner]) =>
    filterPathsHandledBy(owner).flatMap(({ field, path, isVital = false }) => {
      const route = routes.find((each) => matchesPath(each, path));
      const first = [...listenerFilters, ...(route ? filtersOfRoute(route) : [])].find((each) =>
        filterPathsHandledBy(each).some((own) => own.path === path),
      );
      if (first !== undefined && keyOfOrigin(first.origin) === filter) return [];
      const why = first
        ? `HTTPFilter ${keyOfOrigin(first.origin)} already handles that path; choose another path`
        : unreachedPathReason(route, path, routes, owner);
      return [{ filter, field, isVital, message: `${path} of host ${host} does not reach the filter: ${why}` }];
    }),
  );
}

function unreachedPathReason(
  route: Route | undefined,
  path: string,
  routes: readonly Route[],
  filter: RequestFilter,
): string {
  if (route === undefined || !routes.some((each) => matchesExactly(each, path)))
    return routes.some((each) => filtersOfRoute(each).includes(filter) && mayAddRouteFor(each, filter, path))
      ? "hostOwners gives the route's namespace only some paths of that host; choose a path below its prefixes"
      : `no rule with the filter matches it; choose a path below ${oauthPathPrefix}`;
  const how = matchesExactly(route, path) ? "exactly" : "with a more specific hostname";
  return `${route.origin.kind} ${keyOfOrigin(route.origin)} matches it ${how}; choose another path`;
}
