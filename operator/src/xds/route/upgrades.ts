import { type BackendFilters, filterPathOf, filtersInOrder, type Route } from "../../core/ir/index.ts";
import { isFilterOf, noteSessionEndpoint, sessionPersistence } from "../../filters/index.ts";
import type { FilterLayout, NamedFilter } from "../filters/index.ts";
import { buildForward } from "./forward.ts";
import { buildMatch } from "./match.ts";
import type { RouteInit } from "./route-init.ts";

/**
 * Builds a route for upgrades such as WebSockets, placed before the rule's own, if a backend has a separate cluster for
 * them. `first` runs before the filters of the rule.
 */
export function upgradeRoutes(
  built: RouteInit,
  route: Route,
  layout: FilterLayout,
  first: readonly NamedFilter[],
): readonly RouteInit[] {
  const { action } = route;
  if (action.kind !== "forward" || !action.backends.some(({ upgradeClusters }) => upgradeClusters)) return [];
  const backends = action.backends.map((backend) => ({
    ...backend,
    cluster: backend.upgradeClusters?.[0] ?? backend.cluster,
  }));
  const firstOf = (backend?: BackendFilters) => [
    ...first,
    ...filtersInOrder(filterPathOf({}, route, backend)).flatMap((each) =>
      isFilterOf(sessionPersistence, each) ? noteSessionEndpoint(each.config) : [],
    ),
  ];
  const ofShare = (backend?: BackendFilters) => layout.share(route, firstOf(backend), backend).configs;
  const match = buildMatch(route.match);
  const isUpgrade = { name: "upgrade", headerMatchSpecifier: { case: "presentMatch", value: true } } as const;
  return [
    {
      ...built,
      match: { ...match, headers: [isUpgrade, ...(match.headers ?? [])] },
      action: { case: "route", value: buildForward({ ...action, backends }, route, ofShare) },
      typedPerFilterConfig: { ...built.typedPerFilterConfig, ...layout.route(route, firstOf()).configs },
    },
  ];
}
