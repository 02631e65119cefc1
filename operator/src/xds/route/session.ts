import type { Route } from "../../core/ir/index.ts";
import { isOf, sessionPersistence } from "../../filters/index.ts";
import { buildForward, type ShareConfigs } from "./forward.ts";
import { buildMatch, ofSession } from "./match.ts";
import type { RouteInit } from "./route-init.ts";

/**
 * If a backend of the rule is missing, its share of the requests fails. This builds a route, placed before the rule's
 * own, that keeps requests with a session out of that share, since their backend exists.
 */
export function sessionRoutes(built: RouteInit, route: Route, ofShare: ShareConfigs): readonly RouteInit[] {
  const { action, filters = [] } = route;
  const session = filters.find((filter) => isOf(sessionPersistence, filter))?.config;
  if (session === undefined || action.kind !== "forward" || action.failing === undefined) return [];
  const { failing: _, ...served } = action;
  // Envoy rejects weights that add up to 0. Rules with sessions have one cluster, so any other weight will do.
  const backends = served.backends.map((backend) => ({ ...backend, weight: backend.weight || 1 }));
  return [
    {
      ...built,
      match: ofSession(buildMatch(route.match), session),
      action: { case: "route", value: buildForward({ ...served, backends }, route, ofShare) },
    },
  ];
}
