import type { Route } from "../../core/ir/index.ts";
import { buildForward, type ShareConfigs } from "./forward.ts";
import { buildMatch } from "./match.ts";
import type { RouteInit } from "./route-init.ts";

/** If a backend has a cluster of its own for upgrades, they get an earlier route. */
export function upgradeRoutes(built: RouteInit, route: Route, ofShare: ShareConfigs): readonly RouteInit[] {
  const { action } = route;
  if (action.kind !== "forward" || !action.backends.some(({ upgradeClusters }) => upgradeClusters)) return [];
  const backends = action.backends.map((backend) => ({
    ...backend,
    cluster: backend.upgradeClusters?.[0] ?? backend.cluster,
  }));
  const match = buildMatch(route.match);
  const isUpgrade = { name: "upgrade", headerMatchSpecifier: { case: "presentMatch", value: true } } as const;
  return [
    {
      ...built,
      match: { ...match, headers: [isUpgrade, ...(match.headers ?? [])] },
      action: { case: "route", value: buildForward({ ...action, backends }, route, ofShare) },
    },
  ];
}
