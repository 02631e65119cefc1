// Keeps a request on its route when a filter clears the route cache. The request may then match another rule, whose
// auth filters, and those of its Service, would not run. So a route with such a filter stores its name with the
// request. A copy of the route comes before all routes and matches that name, which pins the request to its route.
import { filtersOfRoute, type Route } from "../../core/ir/index.ts";
import { stringMatchSpecifier, traitsOf } from "../../filters/index.ts";
import { type NamedFilter, storeFilterState } from "../filters/index.ts";
import { buildMatch } from "./match.ts";
import { everyPath, type RouteInit, statusRoute } from "./route-init.ts";

const pinStateKey = "gatewright.route";
const pinPrefix = "pinned ";
const pinValueOf = ({ origin, name }: Route): string => `${pinPrefix}${origin.kind} ${name}`;

export const needsPin = (route: Route): boolean =>
  filtersOfRoute(route).some((filter) => traitsOf(filter).reselectsRoute);

const pinStateMatcher = (how: "exact" | "prefix", value: string) => [
  { key: pinStateKey, matcher: stringMatchSpecifier(how, value) },
];

/** The filters that pin a request to its route, if it needs that. They run before the filters of the rule. */
export const pinFilters = (route: Route): readonly NamedFilter[] =>
  needsPin(route) ? [storeFilterState(pinStateKey, pinValueOf(route))] : [];

/**
 * The copy of a route that takes its pinned requests; none if the route needs no pin. The copy keeps the match of the
 * path, on which rewrites depend.
 */
export function pinnedRoutes(built: RouteInit, route: Route): readonly RouteInit[] {
  if (!needsPin(route)) return [];
  const { pathSpecifier } = buildMatch(route.match);
  return [
    {
      ...built,
      match: { ...(pathSpecifier && { pathSpecifier }), filterState: pinStateMatcher("exact", pinValueOf(route)) },
    },
  ];
}

/** Moves the copies to the front. A pinned request that matches none, since a filter has changed its path, gets 500. */
export function movePinnedRoutesFirst(routes: readonly RouteInit[]): readonly RouteInit[] {
  const copies = routes.filter(isPinned);
  return copies.length === 0 ? routes : [...copies, unmatchedPinRoute, ...routes.filter((route) => !isPinned(route))];
}

const isPinned = ({ match }: RouteInit): boolean => match?.filterState?.[0]?.key === pinStateKey;

const unmatchedPinRoute = statusRoute(
  "left-its-rule",
  { ...everyPath, filterState: pinStateMatcher("prefix", pinPrefix) },
  500,
);
