// Warns of guards that refuse requests which should pass: ACME challenges, CORS preflights, and requests that are
// excepted from an earlier filter.
import {
  type FilterException,
  type FilterList,
  filterPathOf,
  filterPathsOf,
  filtersInOrder,
  filtersOfRoute,
  formatOrigin,
  keyOfOrigin,
  type RequestFilter,
  type Route,
  type RouteMatch,
  type VirtualHost,
} from "../../core/ir/index.ts";
import {
  acmeChallengePath,
  coversPaths,
  guardContextOf,
  hasCorsPolicy,
  isForAcmeChallenges,
  loginAfterPreflights,
  preflightObstacleOf,
  weakestEffect,
} from "../../access/index.ts";
import { decidesByClaims, traitsOf } from "../../filters/index.ts";
import { warningOf } from "../problem.ts";
import { hostWarning, type HostWarning, isPlainHttp, isUserWrittenRule, reachableRoutes } from "./host-warning.ts";

const guardContext = guardContextOf(undefined, {});

/** Whether a filter refuses all unauthenticated requests of this kind, unless they skip it. */
const refusesAnonymous = (filter: RequestFilter, match: RouteMatch): boolean =>
  traitsOf(filter).isGuard === true && weakestEffect(filter, { match }, guardContext).effect === "guards";

/** Whether an exception may be meant for all unauthenticated requests of this kind. */
const isExcepted = ({ except = [] }: RequestFilter, { path, method = "" }: RouteMatch): boolean =>
  except.some(
    (entry) =>
      entry.clients === undefined &&
      (entry.methods?.includes(method) ?? true) &&
      (entry.path === undefined || entry.path.kind === "regex" || coversPaths(entry.path, path)),
  );

/** A solver's route cannot be exempt by its label, since any route's author could then get past the Gateway's guard. */
export function* refusedAcmeWarnings(host: VirtualHost): Generator<HostWarning> {
  if (host.filters === undefined || !isPlainHttp(host)) return;
  for (const route of host.routes.filter(isForAcmeChallenges)) {
    const match = { ...route.match, method: "GET" };
    for (const guard of filterPathOf(host, route).listener) {
      if (guard.origin === undefined || isExcepted(guard, match) || !refusesAnonymous(guard, match)) continue;
      const effect = `so no certificate is issued or renewed; add {path: {value: ${acmeChallengePath}}} to the filter's except`;
      yield hostWarning(
        guard.origin,
        warningOf(
          "refused-challenge",
          `this filter refuses the ACME challenges of ${formatOrigin(route.origin)}, ${effect}`,
        ),
      );
      yield hostWarning(
        route.origin,
        warningOf(
          "refused-challenge",
          `HTTPFilter ${keyOfOrigin(guard.origin)} refuses this route's ACME challenges, ${effect}`,
          route.origin.field,
        ),
      );
    }
  }
}

export function* refusedPreflightWarnings(host: VirtualHost): Generator<HostWarning> {
  const { login, addressGuard } = preflightObstacleOf(host) ?? {};
  if (login === undefined || addressGuard === undefined) return;
  const message = `the rule's CORS policy cannot answer preflights, which have no credentials: the listener's authentication filter, HTTPFilter ${keyOfOrigin(login.origin)}, refuses them first; list HTTPFilter ${keyOfOrigin(addressGuard.origin)} before that filter`;
  for (const route of host.routes)
    if (isUserWrittenRule(route) && hasCorsPolicy(route))
      yield hostWarning(route.origin, warningOf("refused-preflight", message, route.origin.field));
}

/** A browser shows a response without CORS headers to no script, so an app cannot tell a 429 from a broken network. */
export function* hiddenLimitWarnings(host: VirtualHost): Generator<HostWarning> {
  const { filters = [] } = host;
  const at = filters.findIndex((each) => traitsOf(each).limit !== undefined);
  const limit = filters[at]?.origin;
  if (limit === undefined || !host.routes.some(hasCorsPolicy)) return;
  const login = loginAfterPreflights(host);
  if (filters.slice(0, at).some((each) => each === login || traitsOf(each).isCors)) return;
  const message = `a 429 of the listener's limit, HTTPFilter ${keyOfOrigin(limit)}, lacks the rule's CORS headers, so browsers hide it; give the listener a cors filter before that limit`;
  for (const route of host.routes)
    if (isUserWrittenRule(route) && hasCorsPolicy(route))
      yield hostWarning(route.origin, warningOf("refused-preflight", message, route.origin.field));
}

const givesClaims = (filter: RequestFilter): boolean => traitsOf(filter).provides === "claims";
const isSkippableClaimsSource = (filter: RequestFilter): boolean => filter.except !== undefined && givesClaims(filter);

export function* ineffectiveExceptions(host: VirtualHost): Generator<HostWarning> {
  const isConcerned = host.filters?.some(isSkippableClaimsSource) === true;
  for (const route of reachableRoutes(host))
    if (isUserWrittenRule(route) && (isConcerned || filtersOfRoute(route).some(isSkippableClaimsSource)))
      for (const path of filterPathsOf(host, route)) yield* futileExceptionWarnings(filtersInOrder(path), route);
}

function* futileExceptionWarnings(filters: FilterList, { match, origin }: Route): Generator<HostWarning> {
  for (const [index, policy] of filters.entries()) {
    const traits = traitsOf(policy);
    if (policy.origin === undefined || !decidesByClaims(traits) || traits.opensWithoutClaims) continue;
    const [authFilter, ...others] = filters.slice(0, index).filter(givesClaims);
    const isRefused = (entry: FilterException) => {
      const path = entry.path === undefined || coversPaths(entry.path, match.path) ? match.path : entry.path;
      // The policy may admit the exempt clients by their addresses.
      if (entry.clients || !coversPaths(match.path, path)) return false;
      const skips = ({ except = [] }: RequestFilter) =>
        except.some((each) => coversException(each, { ...entry, path }));
      const [method = match.method] = entry.methods ?? [];
      return (
        others.every(skips) && !skips(policy) && refusesAnonymous(policy, { ...match, path, ...(method && { method }) })
      );
    };
    if (!authFilter?.except?.some(isRefused)) continue;
    const message = `requests to ${formatOrigin(origin)} that skip HTTPFilter ${keyOfOrigin(authFilter.origin)} have no claims, so this filter refuses them; give both filters the same exceptions`;
    yield hostWarning(policy.origin, warningOf("futile-exception", message));
  }
}

const coversException = (outer: FilterException, inner: FilterException): boolean =>
  outer.clients === undefined &&
  (outer.path === undefined ||
    outer.path.kind === "regex" ||
    (inner.path !== undefined && coversPaths(outer.path, inner.path))) &&
  (["hostnames", "methods"] as const).every(
    (field) => outer[field] === undefined || inner[field]?.every((each) => outer[field]?.includes(each)),
  );
