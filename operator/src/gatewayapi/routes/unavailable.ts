import { bareRoute, type Route, type RouteAction } from "../../core/ir/index.ts";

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

/** Replaces a route by one that answers 500, because its requests must not bypass a filter that is missing or misplaced. */
export const withheld = (route: Route): Route => bareRoute(route, unavailableTo(route.origin.kind));
