// Builds the action of a rule that fails closed: it returns 500 (503 for gRPC) in place of forwarding. The action
// records its causes, which statuses and commands read.
import {
  bareRoute,
  type Cause,
  causesOf,
  destinationsOf,
  distinctCauses,
  type ForwardAction,
  type Route,
  type RouteAction,
} from "../../core/ir/index.ts";

/** Kinds of routes whose rules are about HTTP requests. */
export type HttpRouteKind = "HTTPRoute" | "GRPCRoute";

export type ClosedAction = Extract<RouteAction, { kind: "respond" }>;

/**
 * The status of requests that fail closed. For gRPC, Envoy maps 503 to UNAVAILABLE, which the API requires.
 * https://github.com/grpc/grpc/blob/master/doc/http-grpc-status-mapping.md
 */
export const closedStatus = (kind: string): number => (kind === "GRPCRoute" ? 503 : 500);

/**
 * The action of a rule that cannot be served. From the action that it `replaces`, it keeps the earlier causes, and the
 * backends, which other rules must not expose.
 */
export function closedAction(kind: string, causes: readonly Cause[], replaces?: RouteAction): ClosedAction {
  const standsFor = replaces && destinationsOf({ action: replaces });
  return {
    kind: "respond",
    status: closedStatus(kind),
    ...(standsFor && { standsFor }),
    causes: distinctCauses([...causes, ...(replaces ? causesOf(replaces) : [])]),
  };
}

/** Closes a route, and drops its filters: its requests must not pass the others if one is missing or misplaced. */
export const closeRoute = (route: Route, causes: readonly Cause[]): Route =>
  bareRoute(route, closedAction(route.origin.kind, causes, route.action));

/** Fails only the part of a rule's requests that its invalid backends would get by weight. */
export function closedShare(
  { status, causes = [] }: ClosedAction,
  weight: number,
  total: number,
  order?: readonly OrderedShare[],
): Pick<ForwardAction, "failing"> {
  if (weight <= 0) return {};
  const before = order && failingBefore(order);
  return { failing: { weight, total, ...(status !== 500 && { status }), causes, ...(before && { before }) } };
}

/** A share of a rule whose hash chooses by the order of the shares. */
type OrderedShare = { readonly weight: number; readonly isServed: boolean };

function failingBefore(order: readonly OrderedShare[]): readonly number[] {
  let failing = 0;
  return order.flatMap(({ weight, isServed }) => {
    const before = failing;
    failing = isServed ? 0 : failing + weight;
    return isServed ? before : [];
  });
}

/** A cause that concerns a whole rule. */
export const causeAt = ({ origin }: Route, cause: Cause): Cause => ({ field: origin.field ?? "spec.rules", ...cause });
