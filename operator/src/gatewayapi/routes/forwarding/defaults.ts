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
import { bufferLimitedClusterName, isLargeBuffer } from "../../backends/index.ts";
import { withRenamedClusters } from "./clusters-of.ts";
import { withRuleRetryCluster } from "./forward.ts";
import { createRuleReport } from "../report.ts";
import { translateRetry, translateTimeouts } from "./timeouts.ts";

export const translateRouteDefaults = ({ http, grpc }: api.RouteDefaults): RouteDefaults => ({
  ...(http && { HTTPRoute: translateRuleDefaults(http) }),
  ...(grpc && { GRPCRoute: translateRuleDefaults(grpc) }),
});

function translateRuleDefaults(spec: api.RuleDefaults): RuleDefaults {
  // The report is discarded, because the CRD's schema already rejects every invalid value.
  const report = createRuleReport(0);
  const timeouts = translateTimeouts(spec.timeouts, report);
  const retry = translateRetry(spec.retry, report);
  return { ...(Object.keys(timeouts).length > 0 && { timeouts }), ...(retry && { retry }) };
}

/**
 * Builds the table of defaults by Gateway key. It holds only these few settings, so that edits of other settings do not
 * recompute all routes. `countsBuffers` is set if the Gateway limits the bytes that each namespace may buffer.
 */
export const createRouteDefaults = (
  graph: Graph,
  settings: Table<ClientSettings>,
  budgets: Table<Pick<Proxy, "namespaceBudget">>,
): Table<RouteDefaults> =>
  graph.join<RouteDefaults>("routeDefaults", {
    keysOf: [settings, budgets],
    compute: (key) => {
      const { routeDefaults, buffers: { connectionBytes = connectionBufferBytes } = {} } = settings.get(key) ?? {};
      const bufferDefaults: RuleDefaults = {
        ...(connectionBytes > connectionBufferBytes && { connectionBytes }),
        ...(budgets.get(key)?.namespaceBudget?.bufferedBytes !== undefined && { countsBuffers: true }),
      };
      if (Object.keys(bufferDefaults).length === 0) return routeDefaults;
      return Object.fromEntries(
        ["HTTPRoute", "GRPCRoute"].map((kind) => [kind, { ...routeDefaults?.[kind], ...bufferDefaults }]),
      );
    },
  });

/**
 * Returns the route with the defaults for the settings that it lacks. This may change its cluster names, so it must run
 * before `routeWithCertificate`, which derives the final names from them.
 */
export function withRouteDefaults(route: Route, defaults: RouteDefaults | undefined): Route {
  const kindDefaults = defaults?.[route.origin.kind];
  if (kindDefaults === undefined) return route;
  const defaulted = withScaledRetryBuffer(withDefaultTimeoutsAndRetry(route, kindDefaults), kindDefaults);
  return kindDefaults.countsBuffers ? withBufferLimitedClusters(defaulted) : defaulted;
}

/**
 * A circuit breaker enforces the namespace's buffer budget by limiting concurrent requests, and Envoy has one per
 * cluster. So requests that can fill a filter's large buffer use a variant of the cluster, named after the namespace
 * and the buffer's size.
 */
function withBufferLimitedClusters(route: Route): Route {
  const { action, origin } = route;
  if (action.kind !== "forward") return route;
  const backends = action.backends.map((backend) => {
    const filters = [...filtersOfRule(route), ...filtersOfBackend(backend.filters)];
    const bytes = Math.ceil(Math.max(0, ...filters.map((filter) => traitsOf(filter).bufferBytes ?? 0)));
    return isLargeBuffer(bytes)
      ? withRenamedClusters(backend, (name) => bufferLimitedClusterName(name, { namespace: origin.namespace, bytes }))
      : backend;
  });
  return backends.every((each, at) => each === action.backends[at])
    ? route
    : { ...route, action: { ...action, backends } };
}

/** Whether a namespace's buffer budget would switch the route to such variants of its clusters. */
export const needsBufferClusters = (route: Route): boolean => withBufferLimitedClusters(route) !== route;

/**
 * Envoy retries a request only while its body fits into the route's buffer, and it reads a few times before it learns
 * that an endpoint refuses connections. So the buffer grows with the read size, to hold the same number of reads as by
 * default.
 */
function withScaledRetryBuffer(route: Route, { connectionBytes }: RuleDefaults): Route {
  if (connectionBytes === undefined || route.action.kind !== "forward") return route;
  const defaultBufferBytes = route.action.backends.some(({ members }) => members)
    ? failoverBufferBytes
    : routeBufferBytes;
  return {
    ...route,
    bufferBytes: Math.min((defaultBufferBytes / connectionBufferBytes) * connectionBytes, maxBufferBytes),
  };
}

function withDefaultTimeoutsAndRetry(route: Route, kindDefaults: RuleDefaults): Route {
  const { action } = route;
  if (action.kind !== "forward") return route;
  // An idle timeout counts too: it marks a rule for streams, and is the only timeout that a GRPCRoute can set.
  const hasTimeouts = (action.requestTimeoutMs ?? action.backendTimeoutMs ?? action.idleTimeoutMs) !== undefined;
  const timeouts = hasTimeouts ? undefined : kindDefaults.timeouts;
  const retry = action.retry ? undefined : kindDefaults.retry;
  const inherited = [timeouts ? ("timeouts" as const) : [], retry ? ("retry" as const) : []].flat();
  if (inherited.length === 0) return route;
  const retryFields = retry && { retry, backends: action.backends.map(withRuleRetryCluster) };
  return { ...route, action: { ...action, ...timeouts, ...retryFields, inherited } };
}
