// Finds the guards that refuse requests which their authors want to pass.
import {
  type FilterException,
  type Filters,
  filtersOfRoute,
  formatOrigin,
  keyOfOrigin,
  type RequestFilter,
  type Route,
  type RouteMatch,
  sequenceOf,
  type VirtualHost,
  wayOf,
  waysOf,
} from "../../core/ir/index.ts";
import { circumstancesOf, effectsOf, weakestEffect } from "../../access/index.ts";
import { preflight } from "../../core/conditions/index.ts";
import { authenticates, decidesByClaims, traitsOf } from "../../filters/index.ts";
import { warningOf } from "../problem.ts";
import { coversPaths } from "../../access/index.ts";
import { type HostWarning, isPlain, isRule, reachableRoutes, warn } from "./host-warning.ts";

const circumstances = circumstancesOf(undefined, {});

/** Whether a filter refuses all unauthenticated requests of this kind, unless they skip it. */
const refusesStrangers = (filter: RequestFilter, match: RouteMatch): boolean =>
  traitsOf(filter).isGuard === true && weakestEffect(filter, { match }, circumstances).effect === "guards";

/** Whether an exception may be meant for all unauthenticated requests of this kind. */
const isExcepted = ({ except = [] }: RequestFilter, { path, method = "" }: RouteMatch): boolean =>
  except.some(
    (entry) =>
      entry.clients === undefined &&
      (entry.methods?.includes(method) ?? true) &&
      (entry.path === undefined || entry.path.kind === "regex" || coversPaths(entry.path, path)),
  );

const challenges = "/.well-known/acme-challenge";

export const isForChallenges = ({ match }: Route): boolean =>
  coversPaths({ kind: "prefix", value: challenges }, match.path);

/** A solver's route cannot be exempt by its label, since any route's author could then get past the Gateway's guard. */
export function* refusedChallenges(host: VirtualHost): Generator<HostWarning> {
  if (host.filters === undefined || !isPlain(host)) return;
  for (const route of host.routes.filter(isForChallenges)) {
    const match = { ...route.match, method: "GET" };
    for (const guard of wayOf(host, route).listener) {
      if (guard.origin === undefined || isExcepted(guard, match) || !refusesStrangers(guard, match)) continue;
      const effect = `so no certificate is issued or renewed; add {path: {value: ${challenges}}} to the filter's except`;
      yield warn(
        guard.origin,
        warningOf(
          "refused-challenge",
          `this filter refuses the ACME challenges of ${formatOrigin(route.origin)}, ${effect}`,
        ),
      );
      yield warn(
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

const isCors = (filter: RequestFilter): boolean => traitsOf(filter).isCors === true;

export function* refusedPreflights(host: VirtualHost): Generator<HostWarning> {
  if (!host.filters?.some(authenticates)) return;
  for (const route of host.routes) {
    if (!isRule(route) || (route.cors === undefined && !filtersOfRoute(route).some(isCors))) continue;
    const match = { ...route.match, method: "OPTIONS" };
    // An authorization server decides for itself whether preflights pass.
    const refuses = (login: RequestFilter) =>
      authenticates(login) &&
      (login.servers === undefined || traitsOf(login).provides === "claims") &&
      !isExcepted(login, match) &&
      refusesStrangers(login, match) &&
      !effectsOf(login, circumstances).cases.some(({ shown }) => shown === preflight);
    const first = wayOf(host, route).listener.find((each) => isCors(each) || refuses(each));
    if (first === undefined || isCors(first)) continue;
    const message = `the rule's CORS policy cannot answer preflights, which have no credentials: the listener's authentication filter, HTTPFilter ${keyOfOrigin(first.origin)}, refuses them first; give the listener a cors filter before that filter`;
    yield warn(route.origin, warningOf("refused-preflight", message, route.origin.field));
  }
}

const givesClaims = (filter: RequestFilter): boolean => traitsOf(filter).provides === "claims";
const isSkippedLogin = (filter: RequestFilter): boolean => filter.except !== undefined && givesClaims(filter);

export function* futileExceptions(host: VirtualHost): Generator<HostWarning> {
  const isConcerned = host.filters?.some(isSkippedLogin) === true;
  for (const route of reachableRoutes(host))
    if (isRule(route) && (isConcerned || filtersOfRoute(route).some(isSkippedLogin)))
      for (const way of waysOf(host, route)) yield* refusalsOnWay(sequenceOf(way), route);
}

function* refusalsOnWay(filters: Filters, { match, origin }: Route): Generator<HostWarning> {
  for (const [index, policy] of filters.entries()) {
    const traits = traitsOf(policy);
    if (policy.origin === undefined || !decidesByClaims(traits) || traits.opensWithoutClaims) continue;
    const [login, ...others] = filters.slice(0, index).filter(givesClaims);
    const isRefused = (entry: FilterException) => {
      const path = entry.path === undefined || coversPaths(entry.path, match.path) ? match.path : entry.path;
      // The policy may admit the exempt clients by their addresses.
      if (entry.clients || !coversPaths(match.path, path)) return false;
      const skips = ({ except = [] }: RequestFilter) => except.some((each) => includes(each, { ...entry, path }));
      const [method = match.method] = entry.methods ?? [];
      return (
        others.every(skips) && !skips(policy) && refusesStrangers(policy, { ...match, path, ...(method && { method }) })
      );
    };
    if (!login?.except?.some(isRefused)) continue;
    const message = `requests to ${formatOrigin(origin)} that skip HTTPFilter ${keyOfOrigin(login.origin)} have no claims, so this filter refuses them; give both filters the same exceptions`;
    yield warn(policy.origin, warningOf("futile-exception", message));
  }
}

const includes = (outer: FilterException, inner: FilterException): boolean =>
  outer.clients === undefined &&
  (outer.path === undefined ||
    outer.path.kind === "regex" ||
    (inner.path !== undefined && coversPaths(outer.path, inner.path))) &&
  (["hostnames", "methods"] as const).every(
    (field) => outer[field] === undefined || inner[field]?.every((each) => outer[field]?.includes(each)),
  );
