import type { Route } from "../../core/ir/index.ts";
import { isOf, sessionPersistence } from "../../filters/index.ts";
import { buildForward, type ShareConfigs } from "./forward.ts";
import { buildMatch, ofSession } from "./match.ts";
import type { RouteInit } from "./route-init.ts";

/**
 * Adds an earlier route for requests with a session, if a share of the rule's requests fails because a backend is
 * missing. Their own backend exists, so they must not fall into that share.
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
