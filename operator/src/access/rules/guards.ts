// Lists and compares the guards of a host's routes: the filters that may refuse a request, such as authentication,
// RBAC, and rate or body limits. A guard is lost if a request bypasses it by matching a route that lacks it.
import {
  type FilterException,
  filtersOfRoute,
  isClosed,
  isSameRule,
  type PathMatch,
  type RequestFilter,
  type Route,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import {
  choosesClients,
  isEnvoyFilter,
  isFilterOf,
  knownFilters,
  lua,
  shortNameOf,
  traitsOf,
} from "../../filters/index.ts";
import { guardContextOf } from "../verdict/effects.ts";
import { coversPaths, lowerCaseMatch, pathsOverlap } from "./paths.ts";
import { backendVerdictsOf, weakestEffect } from "../verdict/verdict.ts";

export type Guard = {
  /** A body limit in bytes, or a string that identifies equal guards. */
  readonly id: number | string;
  /** Its exceptions on the route. */
  readonly except: readonly FilterException[];
  /** The paths of the route. If omitted, exceptions by path are ignored. */
  readonly path?: PathMatch | undefined;
  /** Whether it decides who gets through, and not only how often or with how large a body. */
  readonly choosesClients: boolean;
  readonly filter?: RequestFilter;
};

/** Everything that a route has in order to reject or throttle requests. */
export type RouteGuards = {
  /** The guards that some of a route's requests pass. */
  readonly possible: readonly Guard[];
  /** The guards that all of a route's requests pass. Undefined if it lets no request through. */
  readonly certain: readonly Guard[] | undefined;
  /** Whether these guards refuse unauthenticated clients. */
  readonly isGuarded: boolean;
};

/** The guards of the second route that a request bypasses by matching the first. */
export const lostGuards = (
  { certain: given }: RouteGuards,
  { possible: wanted }: Pick<RouteGuards, "possible">,
): readonly Guard[] => (given === undefined ? [] : wanted.filter((guard) => !enforces(given, guard)));

export const hasAllGuards = (own: RouteGuards, other: Pick<RouteGuards, "possible">): boolean =>
  lostGuards(own, other).length === 0;

/** The lost guards that decide who gets through, as opposed to limits. */
export const lostClientGuards = (own: RouteGuards, other: Pick<RouteGuards, "possible">): readonly Guard[] =>
  lostGuards(own, other).filter(({ choosesClients: chooses }) => chooses);

/** Whether a client whom the second route refuses may get through the first. */
export const admitsMoreClients = (own: RouteGuards, other: Pick<RouteGuards, "possible">): boolean =>
  lostClientGuards(own, other).length > 0;

const enforces = (given: readonly Guard[], wanted: Guard): boolean =>
  given.some(
    ({ id, except }) =>
      (typeof id === "number" && typeof wanted.id === "number" ? id <= wanted.id : id === wanted.id) &&
      except.every(
        (entry) =>
          (entry.path && !(wanted.path && pathsOverlap(lowerCaseMatch(entry.path), lowerCaseMatch(wanted.path)))) ||
          wanted.except.some((other) => deepEqual(entry, other)),
      ),
  );

const unguarded: RouteGuards = { possible: [], certain: [], isGuarded: false };

/** A route may return only errors because its guard is invalid. A `directResponse` also blocks clients. */
const failsClosed: RouteGuards = {
  possible: [{ id: "closed", except: [], choosesClients: true }],
  certain: undefined,
  isGuarded: true,
};

/** Returns a function for a route's guards, without the listener's guards that apply to all its routes. */
export function createGuards({ routes, filters: listenerFilters = [] }: VirtualHost): (route: Route) => RouteGuards {
  const filters = listenerFilters.filter(({ except }) => except?.some(({ isByRoute }) => isByRoute));
  const withEachOverride = [
    ...new Set(routes.flatMap(({ overrides = [] }) => overrides.map(({ extension }) => extension))),
  ];
  const context = { filters, besides: () => [], circumstancesOf: () => guardContextOf(undefined, {}) };
  return (route) => {
    if (isClosed(route.action)) return failsClosed;
    if (filters.length + withEachOverride.length === 0 && !mayHaveGuards(route)) return unguarded;
    // Each configuration of a module counts as a guard, since it may be the stricter one.
    const moduleGuards = withEachOverride.map((name): Guard => {
      const override = route.overrides?.find(({ extension }) => extension === name);
      return { id: JSON.stringify([name, override?.filterName, override?.config]), except: [], choosesClients: false };
    });
    const verdicts = backendVerdictsOf(route, context);
    const perBackend = verdicts.map(({ passed }) => [
      ...moduleGuards,
      ...passed.flatMap(({ filter, effect }) =>
        filter ? guardOf(filter, effect !== "changes", route.match.path) : [],
      ),
    ]);
    const all = perBackend.flat();
    return {
      possible: all.filter((guard) => !exemptsRoute(route, guard)),
      certain: all.filter((guard) => perBackend.every((guards) => enforces(guards, guard))),
      isGuarded: verdicts.every(({ access }) => access === "guarded"),
    };
  };
}

/** Whether a guard exempts all paths of a route, for all clients. */
const exemptsRoute = ({ match }: Route, { except }: Guard): boolean =>
  except.some(({ path, ...rest }) => path && Object.keys(rest).length === 0 && coversPaths(path, match.path));

/** A script refuses a request by a response of its own, by an error, or by replacing the status. */
export const onlyChanges = (filter: RequestFilter): boolean =>
  isFilterOf(lua, filter) && !/\b(?:respond|error|assert)\b|(?<!:get\(["']):status/.test(filter.config.inlineCode);

export function guardOf(filter: RequestFilter, mayRefuse = true, path?: PathMatch): readonly Guard[] {
  const traits = traitsOf(filter);
  if (!(traits.isGuard ?? traits.restricts ?? traits.limitsBody) || onlyChanges(filter)) return [];
  const { origin, except: entries = [] } = filter;
  const id =
    traits.limitsBody && isEnvoyFilter(filter)
      ? knownFilters.get(filter.filter)?.prepare(filter.config.value).maxBodyBytes
      : origin
        ? `${origin.namespace}/${origin.name}`
        : JSON.stringify(filter);
  const except = entries.filter(({ unless }) => unless === undefined);
  return id === undefined ? [] : [{ id, except, path, filter, choosesClients: mayRefuse && choosesClients(traits) }];
}

export const isPolicy = ({ filter }: Guard): boolean => filter !== undefined && shortNameOf(filter.filter) === "rbac";

export const effectOn = (route: Route, { filter }: Guard) =>
  filter ? weakestEffect(filter, route, guardContextOf(undefined, {})).effect : "guards";

/** Whether a guard leaves its route open to unauthenticated clients, as a deny list or a script for responses does. */
export const isLenient = (guard: Guard, route: Route): boolean =>
  guard.filter && isFilterOf(lua, guard.filter)
    ? !guard.filter.config.inlineCode.includes("envoy_on_request")
    : ["restricts", "skipped"].includes(effectOn(route, guard));

/** Whether exceptions.ts has found that an exception would open too much on this route. */
export const isIgnoredOn = ({ origin }: Route, { unless = [] }: FilterException): boolean =>
  unless.some(({ rule }) => isSameRule(rule, origin));

/** A quick test that spares most hosts the full comparison. */
export const mayHaveGuards = (route: Route): boolean =>
  isClosed(route.action) || route.overrides !== undefined || filtersOfRoute(route).length > 0;
