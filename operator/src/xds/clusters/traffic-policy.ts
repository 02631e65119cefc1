// Builds a cluster's load balancing, circuit breakers, health checks and outlier detection:
// https://www.envoyproxy.io/docs/envoy/v1.40.2/intro/arch_overview/upstream/upstream
import { type Any, durationFromMs } from "@bufbuild/protobuf/wkt";
import { Cluster_LbPolicy, type ClusterSchema } from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import type { HealthCheckSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/health_check_pb";
import type { RouteAction_HashPolicySchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { ClientSideWeightedRoundRobinSchema } from "@gatewright/crd-types/proto/envoy/extensions/load_balancing_policies/client_side_weighted_round_robin/v3/client_side_weighted_round_robin_pb";
import { OverrideHostSchema } from "@gatewright/crd-types/proto/envoy/extensions/load_balancing_policies/override_host/v3/override_host_pb";
import { RoundRobinSchema } from "@gatewright/crd-types/proto/envoy/extensions/load_balancing_policies/round_robin/v3/round_robin_pb";
import { CodecClientType } from "@gatewright/crd-types/proto/envoy/type/v3/http_pb";
import {
  type Cluster,
  type HashSource,
  type HealthCheck,
  hostOf,
  type RetryBudget,
  type TrafficPolicy,
} from "../../core/ir/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { pickedEndpointMetadata, sessionEndpointMetadata } from "../../filters/index.ts";
import { plaintextCheckCriteria, plaintextCheckSockets } from "../mesh/index.ts";

type ClusterInit = Init<typeof ClusterSchema>;
type CheckInit = Init<typeof HealthCheckSchema>;

export function trafficSettings(cluster: Cluster): ClusterInit {
  const { limits, healthCheck, outliers, retryBudget } = cluster.traffic ?? {};
  return {
    ...loadBalancingSettings(cluster),
    circuitBreakers: { thresholds: [{ ...noLimits, ...limits, ...(retryBudget && buildBudget(retryBudget)) }] },
    ...(healthCheck && { healthChecks: [buildHealthCheck(healthCheck, cluster)] }),
    ...(checksWithoutMtls(cluster) && { transportSocketMatches: plaintextCheckSockets }),
    ...(outliers && outlierDetection(outliers)),
  };
}

/**
 * The value for a circuit breaker that users have not set. Envoy's defaults (1,024, and 3 retries) cause surprising
 * 503s, and the Gateway API has no such limits. Retries need none either: a route bounds those of one request, and a
 * limit on all together would reject requests while half of the endpoints are down.
 */
const unlimited = 4_294_967_295;
const noLimits = {
  maxConnections: unlimited,
  maxPendingRequests: unlimited,
  maxRequests: unlimited,
  maxRetries: unlimited,
};

/**
 * Builds a retry budget. It has no `budget_interval`, with which Envoy would compare the retries in progress with all
 * requests of the interval, and hardly ever reach the limit. gatewayapi/backends/bypass.ts
 */
const buildBudget = ({ percent, minRetries }: RetryBudget) => ({
  retryBudget: { budgetPercent: { value: percent }, minRetryConcurrency: minRetries },
});

const lbPolicies = {
  "least-request": Cluster_LbPolicy.LEAST_REQUEST,
  "round-robin": Cluster_LbPolicy.ROUND_ROBIN,
  random: Cluster_LbPolicy.RANDOM,
  "ring-hash": Cluster_LbPolicy.RING_HASH,
  maglev: Cluster_LbPolicy.MAGLEV,
} as const;

const singleLbPolicy = (name: string, typedConfig: Any) => ({
  policies: [{ typedExtensionConfig: { name: `envoy.load_balancing_policies.${name}`, typedConfig } }],
});

const metadataAt = (namespace: string, key: string) => ({
  key: namespace,
  path: [{ segment: { case: "key", value: key } as const }],
});

/**
 * Load balancing that takes the endpoint from a request's metadata, if the cluster has that endpoint. Other requests
 * are balanced in turn. Envoy notes the endpoint that it used at `servedKey`.
 */
function metadataLoadBalancing({
  namespace,
  key,
  servedKey,
}: {
  namespace: string;
  key: string;
  servedKey?: string;
}): ClusterInit {
  const config = packAny(OverrideHostSchema, {
    overrideHostSources: [{ metadata: metadataAt(namespace, key) }],
    ...(servedKey !== undefined && { selectedHostKey: metadataAt(namespace, servedKey) }),
    fallbackPolicy: singleLbPolicy("round_robin", packAny(RoundRobinSchema, {})),
  });
  return { loadBalancingPolicy: singleLbPolicy("override_host", config) };
}

/** Envoy trusts an endpoint's reports once they have come for a second. By default it would wait for ten. */
function utilizationLoadBalancing(): ClusterInit {
  const config = packAny(ClientSideWeightedRoundRobinSchema, { blackoutPeriod: durationFromMs(1_000) });
  return { loadBalancingPolicy: singleLbPolicy("client_side_weighted_round_robin", config) };
}

function loadBalancingSettings({
  protocol,
  keepsSessions,
  followsSession,
  followsPicker,
  hasAffinity,
  endpoints,
  traffic = {},
}: Cluster): ClusterInit {
  if (endpoints.kind === "attempts" || endpoints.kind === "failover" || endpoints.kind === "pod")
    return { lbPolicy: Cluster_LbPolicy.CLUSTER_PROVIDED };
  if (followsSession) return metadataLoadBalancing(sessionEndpointMetadata);
  if (followsPicker) return metadataLoadBalancing(pickedEndpointMetadata);
  // These clusters use round robin. With sessions, the weights of endpoints stand for those of backends, and
  // `least-request` would distort them. For connections, it would prefer an endpoint that refuses them.
  const isRoundRobin = keepsSessions || ((protocol === "tcp" || protocol === "udp") && !hasAffinity);
  const algorithm = isRoundRobin ? "round-robin" : (traffic.algorithm ?? (hasAffinity ? "ring-hash" : "least-request"));
  if (algorithm === "utilization") return utilizationLoadBalancing();
  const lbPolicy = lbPolicies[algorithm];
  if (traffic.slowStart === undefined) return { lbPolicy };
  const { windowMs, minPercent } = traffic.slowStart;
  const value = {
    slowStartConfig: { slowStartWindow: durationFromMs(windowMs), minWeightPercent: { value: minPercent } },
  };
  return {
    lbPolicy,
    lbConfig: { case: algorithm === "round-robin" ? "roundRobinLbConfig" : "leastRequestLbConfig", value },
  };
}

export const hashPolicies = (hashBy: readonly HashSource[] = []) =>
  hashBy.map((source) => ({ policySpecifier: hashSpecifier(source) }));

function hashSpecifier(source: HashSource): NonNullable<Init<typeof RouteAction_HashPolicySchema>["policySpecifier"]> {
  switch (source.kind) {
    case "header":
      return { case: "header", value: { headerName: source.name } };
    case "cookie":
      return { case: "cookie", value: { name: source.name } };
    case "query":
      return { case: "queryParameter", value: { name: source.name } };
    case "address":
      return { case: "connectionProperties", value: { sourceIp: true } };
    case "path":
      return { case: "header", value: { headerName: ":path", regexRewrite: { pattern: { regex: "[?].*" } } } };
  }
}

const buildHealthCheck = (check: HealthCheck, cluster: Cluster): CheckInit => ({
  interval: durationFromMs(check.intervalMs),
  // Otherwise Envoy checks once a minute until the first request.
  noTrafficInterval: durationFromMs(check.intervalMs),
  timeout: durationFromMs(check.timeoutMs),
  unhealthyThreshold: check.unhealthyThreshold,
  healthyThreshold: check.healthyThreshold,
  // Each check opens a new connection, because a kept one would hide that the endpoint accepts no new ones.
  reuseConnection: false,
  healthChecker: healthCheckerOf(check, cluster),
  ...(checksWithoutMtls(cluster) && { transportSocketMatchCriteria: plaintextCheckCriteria }),
});

const checksWithoutMtls = ({ mtls, traffic }: Cluster): boolean =>
  mtls !== undefined && traffic?.healthCheck?.port !== undefined;

const statusRange = (first: number, last: number) => ({ start: BigInt(first), end: BigInt(last + 1) });

function healthCheckerOf({ http, grpc }: HealthCheck, cluster: Cluster): NonNullable<CheckInit["healthChecker"]> {
  const { protocol } = cluster;
  if (grpc !== undefined && protocol === "http2")
    return {
      case: "grpcHealthCheck",
      value: { serviceName: grpc.service ?? "", authority: healthCheckHostOf(cluster) },
    };
  if (http === undefined || protocol === "tcp") return { case: "tcpHealthCheck", value: {} };
  return {
    case: "httpHealthCheck",
    value: {
      path: http.path,
      host: http.host ?? healthCheckHostOf(cluster),
      codecClientType: protocol === "http2" ? CodecClientType.HTTP2 : CodecClientType.HTTP1,
      expectedStatuses: http.statuses?.map((status) => statusRange(status, status)) ?? [statusRange(200, 399)],
      // Without this, one unexpected status would mark the endpoint unhealthy, whatever `unhealthyThreshold` says.
      retriableStatuses: [statusRange(100, 599)],
    },
  };
}

function healthCheckHostOf(cluster: Cluster): string {
  const { tls, endpoints } = cluster;
  if (tls !== undefined && tls.serverName !== "") return tls.serverName;
  return endpoints.kind === "dns" ? endpoints.hostname : hostOf(cluster);
}

const outlierDetection = ({ errors, ejectionMs, maxPercent }: NonNullable<TrafficPolicy["outliers"]>): ClusterInit => ({
  outlierDetection: {
    consecutive5xx: errors,
    baseEjectionTime: durationFromMs(ejectionMs),
    maxEjectionPercent: maxPercent,
    // Envoy ends ejections at this interval.
    interval: durationFromMs(Math.min(Math.max(Math.round(ejectionMs / 3), 100), 10_000)),
    enforcingSuccessRate: 0,
    // A passed health check does not end an ejection, because an endpoint may pass it and still fail requests.
    successfulActiveHealthCheckUnejectHost: false,
  },
});
