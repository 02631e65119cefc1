import { bareRoute, destinationsOf, type Route, type RouteAction } from "../../core/ir/index.ts";

/** Kinds of routes whose rules are about HTTP requests. */
export type HttpRouteKind = "HTTPRoute" | "GRPCRoute";

export type Unavailable = Extract<RouteAction, { kind: "respond" }>;

/**
 * The response if there is no backend. For gRPC, Envoy maps 503 to UNAVAILABLE, which the API requires.
 * https://github.com/grpc/grpc/blob/master/doc/http-grpc-status-mapping.md
 */
export const unavailableTo = (kind: string): Unavailable => ({
  kind: "respond",
  status: kind === "GRPCRoute" ? 503 : 500,
});

/** The action of a route that cannot be served. It keeps the route's backends, which other rules must not expose. */
export function closedAction(route: Pick<Route, "origin" | "action">, kind = route.origin.kind): Unavailable {
  const standsFor = destinationsOf(route);
  return { ...unavailableTo(kind), ...(standsFor && { standsFor }) };
}

/**
 * Replaces a route by one that returns 500, because its requests must not bypass a filter that is missing or misplaced.
 */
export const withheld = (route: Route): Route => bareRoute(route, closedAction(route));
