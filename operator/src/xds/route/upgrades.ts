import { type BackendFilters, filterPathOf, filtersInOrder, type Route } from "../../core/ir/index.ts";
import { buildSessionEndpointLua, isFilterOf, sessionPersistence } from "../../filters/index.ts";
import type { FilterLayout, NamedFilter } from "../filters/index.ts";
import { buildForward } from "./forward.ts";
import { buildMatch } from "./match.ts";
import type { RouteInit } from "./route-init.ts";

/**
 * Builds a route for upgrades such as WebSockets, placed before the rule's own, if a backend has a separate cluster for
 * them. `leadingFilters` run before the filters of the rule.
 */
export function upgradeRoutes(
  built: RouteInit,
  route: Route,
  layout: FilterLayout,
  leadingFilters: readonly NamedFilter[],
): readonly RouteInit[] {
  const { action } = route;
  if (action.kind !== "forward" || !action.backends.some(({ upgradeClusters }) => upgradeClusters)) return [];
  const backends = action.backends.map((backend) => ({
    ...backend,
    cluster: backend.upgradeClusters?.[0] ?? backend.cluster,
  }));
  const leadingFiltersOf = (backend?: BackendFilters) => [
    ...leadingFilters,
    ...filtersInOrder(filterPathOf({}, route, backend)).flatMap((each) =>
      isFilterOf(sessionPersistence, each) ? buildSessionEndpointLua(each.config) : [],
    ),
  ];
  const backendConfigsOf = (backend?: BackendFilters) =>
    layout.share(route, leadingFiltersOf(backend), backend).configs;
  const match = buildMatch(route.match);
  const isUpgrade = { name: "upgrade", headerMatchSpecifier: { case: "presentMatch", value: true } } as const;
  return [
    {
      ...built,
      match: { ...match, headers: [isUpgrade, ...(match.headers ?? [])] },
      action: { case: "route", value: buildForward({ ...action, backends }, route, backendConfigsOf) },
      typedPerFilterConfig: { ...built.typedPerFilterConfig, ...layout.route(route, leadingFiltersOf()).configs },
    },
  ];
}
