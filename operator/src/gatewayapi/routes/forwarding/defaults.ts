// Applies a Gateway's default timeouts, retry and buffer sizes to the rules that are attached to it. This is a separate
// step, because rules are translated without regard to Gateways.
import type * as api from "@gatewright/crd-types/config/v1";
import {
  type ClientSettings,
  filtersOfBackend,
  filtersOfRule,
  type Proxy,
  type Route,
  type RouteDefaults,
  type RuleDefaults,
} from "../../../core/ir/index.ts";
import type { Graph, Table } from "../../../core/lib/index.ts";
import {
  connectionBufferBytes,
  failoverBufferBytes,
  maxBufferBytes,
  routeBufferBytes,
  traitsOf,
} from "../../../filters/index.ts";
import { isLargeBuffer, withBuffer } from "../../backends/index.ts";
import { withClusters } from "./clusters-of.ts";
import { retriedByRule } from "./forward.ts";
import { createRuleReport } from "../report.ts";
import { translateRetry, translateTimeouts } from "./timeouts.ts";

export const translateRouteDefaults = ({ http, grpc }: api.RouteDefaults): RouteDefaults => ({
  ...(http && { HTTPRoute: translateRuleDefaults(http) }),
  ...(grpc && { GRPCRoute: translateRuleDefaults(grpc) }),
});

function translateRuleDefaults(stated: api.RuleDefaults): RuleDefaults {
  // The schema already rejects everything that this report could receive.
  const report = createRuleReport(0);
  const timeouts = translateTimeouts(stated.timeouts, report);
  const retry = translateRetry(stated.retry, report);
  return { ...(Object.keys(timeouts).length > 0 && { timeouts }), ...(retry && { retry }) };
}

/** A table of these few settings, by Gateway key, so that edits of other settings do not recompute all routes. */
export const createRouteDefaults = (
  graph: Graph,
  settings: Table<ClientSettings>,
  budgets?: Table<Pick<Proxy, "namespaceBudget">>,
): Table<RouteDefaults> =>
  graph.join<RouteDefaults>("routeDefaults", {
    keysOf: budgets ? [settings, budgets] : [settings],
    compute: (key) => {
      const { routeDefaults, buffers: { connectionBytes = connectionBufferBytes } = {} } = settings.get(key) ?? {};
      const bufferDefaults: RuleDefaults = {
        ...(connectionBytes > connectionBufferBytes && { connectionBytes }),
        ...(budgets?.get(key)?.namespaceBudget?.bufferedBytes !== undefined && { countsBuffers: true }),
      };
      if (Object.keys(bufferDefaults).length === 0) return routeDefaults;
      return Object.fromEntries(
        ["HTTPRoute", "GRPCRoute"].map((kind) => [kind, { ...routeDefaults?.[kind], ...bufferDefaults }]),
      );
    },
  });

/** Gives a route the defaults for the settings that it lacks. Apply it before `routeWithCertificate`. */
export function withRouteDefaults(route: Route, defaults: RouteDefaults | undefined): Route {
  const ofKind = defaults?.[route.origin.kind];
  if (ofKind === undefined) return route;
  const own = withBufferFor(withInherited(route, ofKind), ofKind);
  return ofKind.countsBuffers ? withBufferClusters(own) : own;
}

/**
 * Envoy counts requests only by cluster. So requests that can fill a filter's large buffer use a variant of the
 * cluster.
 */
function withBufferClusters(route: Route): Route {
  const { action, origin } = route;
  if (action.kind !== "forward") return route;
  const backends = action.backends.map((backend) => {
    const filters = [...filtersOfRule(route), ...filtersOfBackend(backend.filters)];
    const bytes = Math.ceil(Math.max(0, ...filters.map((filter) => traitsOf(filter).bufferBytes ?? 0)));
    return isLargeBuffer(bytes)
      ? withClusters(backend, (name) => withBuffer(name, { namespace: origin.namespace, bytes }))
      : backend;
  });
  return backends.every((each, at) => each === action.backends[at])
    ? route
    : { ...route, action: { ...action, backends } };
}

/** Whether a budget for buffers gives a route other clusters. */
export const needsBufferClusters = (route: Route): boolean => withBufferClusters(route) !== route;

/**
 * Envoy retries a request only while its body fits into the route's buffer, and it reads a few times before it learns
 * that an endpoint refuses connections. So the buffer grows with the read size, to hold the same number of reads as by
 * default.
 */
function withBufferFor(route: Route, { connectionBytes }: RuleDefaults): Route {
  if (connectionBytes === undefined || route.action.kind !== "forward") return route;
  const usual = route.action.backends.some(({ members }) => members) ? failoverBufferBytes : routeBufferBytes;
  return { ...route, bufferBytes: Math.min((usual / connectionBufferBytes) * connectionBytes, maxBufferBytes) };
}

function withInherited(route: Route, ofKind: RuleDefaults): Route {
  const { action } = route;
  if (action.kind !== "forward") return route;
  // An idle timeout counts too: it marks a rule for streams, and is the only timeout that a GRPCRoute can set.
  const hasTimeouts = (action.requestTimeoutMs ?? action.backendTimeoutMs ?? action.idleTimeoutMs) !== undefined;
  const timeouts = hasTimeouts ? undefined : ofKind.timeouts;
  const retry = action.retry ? undefined : ofKind.retry;
  const inherited = [timeouts ? ("timeouts" as const) : [], retry ? ("retry" as const) : []].flat();
  if (inherited.length === 0) return route;
  const retried = retry && { retry, backends: action.backends.map(retriedByRule) };
  return { ...route, action: { ...action, ...timeouts, ...retried, inherited } };
}
