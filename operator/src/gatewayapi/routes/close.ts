// Builds the action of a rule that fails closed: it returns 500 (503 for gRPC) in place of forwarding. The action
// records its causes, which statuses and commands read.
import {
  type Cause,
  destinationsOf,
  distinctCauses,
  failClosedCausesOf,
  type ForwardAction,
  type Route,
  type RouteAction,
  routeWithOnlyAction,
} from "../../core/ir/index.ts";

/** Kinds of routes whose rules are about HTTP requests. */
export type HttpRouteKind = "HTTPRoute" | "GRPCRoute";

export type FailClosedAction = Extract<RouteAction, { kind: "respond" }>;

/**
 * The status of requests that fail closed. For gRPC, Envoy maps 503 to UNAVAILABLE, which the API requires.
 * https://github.com/grpc/grpc/blob/master/doc/http-grpc-status-mapping.md
 */
export const failClosedStatus = (kind: string): number => (kind === "GRPCRoute" ? 503 : 500);

/**
 * The action of a rule that cannot be served. From the action that it `replaces`, it keeps the earlier causes, and the
 * backends, which other rules must not expose.
 */
export function failClosedAction(kind: string, causes: readonly Cause[], replaces?: RouteAction): FailClosedAction {
  const standsFor = replaces && destinationsOf({ action: replaces });
  return {
    kind: "respond",
    status: failClosedStatus(kind),
    ...(standsFor && { standsFor }),
    causes: distinctCauses([...causes, ...(replaces ? failClosedCausesOf(replaces) : [])]),
  };
}

/** Closes a route, and drops its filters: its requests must not pass the others if one is missing or misplaced. */
export const failClosedRoute = (route: Route, causes: readonly Cause[]): Route =>
  routeWithOnlyAction(route, failClosedAction(route.origin.kind, causes, route.action));

/** Fails only the part of a rule's requests that its invalid backends would get by weight. */
export function failingTrafficShare(
  { status, causes = [] }: FailClosedAction,
  weight: number,
  total: number,
  order?: readonly OrderedShare[],
): Pick<ForwardAction, "failing"> {
  if (weight <= 0) return {};
  const before = order && failingWeightsBefore(order);
  return { failing: { weight, total, ...(status !== 500 && { status }), causes, ...(before && { before }) } };
}

/**
 * One backendRef of a rule that chooses its backend by a hash, where the order of the backendRefs matters. `isServed`
 * is false if it is invalid.
 */
type OrderedShare = { readonly weight: number; readonly isServed: boolean };

function failingWeightsBefore(order: readonly OrderedShare[]): readonly number[] {
  let failing = 0;
  return order.flatMap(({ weight, isServed }) => {
    const before = failing;
    failing = isServed ? 0 : failing + weight;
    return isServed ? before : [];
  });
}

/** A cause that concerns a whole rule. */
export const causeAtRule = ({ origin }: Route, cause: Cause): Cause => ({
  field: origin.field ?? "spec.rules",
  ...cause,
});
