import type * as api from "@gatewright/crd-types/config/v1";
import type { Cluster, HashSource, HealthCheck, Shedding, TrafficPolicy } from "../../core/ir/index.ts";
import { parseDurationMs } from "../../core/kubernetes-facts/index.ts";
import { translateBuffers } from "../buffers.ts";

/** Parses a duration, which the schema has already validated. */
const milliseconds = (text: string): number => parseDurationMs(text) ?? 0;

/** The fields of a cluster that a ServicePolicy sets. */
export function clusterSettingsOfPolicy(
  spec: api.ServicePolicySpec,
): Partial<Pick<Cluster, "connectTimeoutMs" | "keepaliveMs" | "isPerClient" | "proxyProtocol" | "traffic">> {
  const { healthCheck, outlierDetection, circuitBreaker, loadShedding, connectTimeout, proxyProtocol } = spec;
  const {
    tcpKeepalive,
    connectionPerClient,
    loadBalancing = connectionPerClient ? hashByClientAddress : undefined,
  } = spec;
  const traffic: TrafficPolicy = {
    ...(loadBalancing && translateBalancing(loadBalancing)),
    ...(healthCheck && { healthCheck: translateHealthCheck(healthCheck) }),
    ...(outlierDetection && translateOutliers(outlierDetection)),
    ...(loadShedding && { shedding: translateShedding(loadShedding) }),
    ...(circuitBreaker && { limits: circuitBreaker }),
    ...translateBuffers(spec),
    ...translateConnections(spec),
  };
  return {
    ...(connectTimeout !== undefined && { connectTimeoutMs: milliseconds(connectTimeout) }),
    ...(tcpKeepalive !== undefined && { keepaliveMs: milliseconds(tcpKeepalive) }),
    ...(connectionPerClient && { isPerClient: true }),
    ...(proxyProtocol && { proxyProtocol }),
    ...(Object.keys(traffic).length > 0 && { traffic }),
  };
}

const translateConnections = ({
  maxConnectionAge,
  tcpWriteTimeout,
  protocol,
}: api.ServicePolicySpec): TrafficPolicy => ({
  ...(maxConnectionAge !== undefined && { maxAgeMs: milliseconds(maxConnectionAge) }),
  ...(tcpWriteTimeout !== undefined && { writeTimeoutMs: milliseconds(tcpWriteTimeout) }),
  ...(protocol === "Auto" && { offersHttp2: true }),
});

/**
 * The default load balancing with `connectionPerClient`: a hash of the client's address, since all requests of an NTLM
 * handshake must reach one endpoint.
 */
const hashByClientAddress: api.LoadBalancing = { algorithm: "RingHash", hashBy: [{ type: "ClientAddress" }] };

const algorithms = {
  RoundRobin: "round-robin",
  Random: "random",
  RingHash: "ring-hash",
  Maglev: "maglev",
  BackendUtilization: "utilization",
} as const;

const translateBalancing = ({
  algorithm = "LeastRequest",
  hashBy,
  hashAcrossBackends,
  slowStart,
}: api.LoadBalancing): TrafficPolicy => ({
  ...(algorithm !== "LeastRequest" && { algorithm: algorithms[algorithm] }),
  ...(hashBy && { hashBy: hashBy.map(translateHashSource) }),
  ...(hashAcrossBackends !== undefined && { hashesBackends: hashAcrossBackends }),
  ...(slowStart && { slowStart: { windowMs: milliseconds(slowStart.window), minPercent: slowStart.minPercent ?? 10 } }),
});

function translateHashSource({ type, name = "" }: api.HashSource): HashSource {
  const sources: Record<typeof type, HashSource> = {
    Header: { kind: "header", name },
    Cookie: { kind: "cookie", name },
    QueryParameter: { kind: "query", name },
    ClientAddress: { kind: "address" },
    Host: { kind: "header", name: ":authority" },
    Path: { kind: "path" },
    URL: { kind: "header", name: ":path" },
  };
  return sources[type];
}

const translateHealthCheck = ({ interval = "5s", timeout = "1s", ...check }: api.HealthCheck): HealthCheck => ({
  unhealthyThreshold: 3,
  healthyThreshold: 1,
  ...check,
  intervalMs: milliseconds(interval),
  timeoutMs: milliseconds(timeout),
});

const translateOutliers = ({
  consecutiveErrors = 5,
  ejectionTime = "30s",
  maxEjectionPercent = 50,
}: api.OutlierDetection): TrafficPolicy => ({
  outliers: { errors: consecutiveErrors, ejectionMs: milliseconds(ejectionTime), maxPercent: maxEjectionPercent },
});

const translateShedding = ({
  successRate,
  latency,
  window = "30s",
  minRequestsPerSecond = 1,
  maxPercent = 80,
}: api.LoadShedding): Shedding => ({
  ...(successRate && { successPercent: successRate.percent ?? 95 }),
  ...(latency && { latency: { thresholdMs: milliseconds(latency.threshold), percent: latency.percent ?? 95 } }),
  windowMs: milliseconds(window),
  minRequestsPerSecond,
  maxPercent,
});
