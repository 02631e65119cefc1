// Builds Envoy's clusters (CDS) from the IR: discovery type, protocol options, retries and timeouts.
import { create, fromJson } from "@bufbuild/protobuf";
import { AnySchema, durationFromMs } from "@bufbuild/protobuf/wkt";
import { Cluster_DiscoveryType, ClusterSchema } from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import { HealthStatus } from "@gatewright/crd-types/proto/envoy/config/core/v3/health_check_pb";
import { ClusterConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/clusters/composite/v3/cluster_pb";
import type { HttpProtocolOptionsSchema } from "@gatewright/crd-types/proto/envoy/extensions/upstreams/http/v3/http_protocol_options_pb";
import {
  type Cluster,
  failoverMemberClusters,
  hashSourcesOf,
  maxHeaders,
  negotiatesHttp2,
  statsNameOf,
} from "../../core/ir/index.ts";
import { adsConfigSource, encode, type Init, packAny, protoRegistry, typeUrl } from "../../core/proto/index.ts";
import { dnsDiscovery } from "./dns-discovery.ts";
import { loadAssignment } from "./endpoints.ts";
import { clusterPerAttempt, retryPolicyOf } from "./failover.ts";
import { backendHttp2Options, preserveHeaderCaseOptions } from "../http-options.ts";
import { tcpKeepalive } from "../listeners/connections.ts";
import { podClusterSettings } from "../mesh/index.ts";
import {
  appendFields,
  type EncodedResource,
  type ProblemDetail,
  type ResourceBuild,
  resourceFromBytes,
} from "../resource.ts";
import { receiverRetryPolicy, upgradeRetryPolicy, withRetryOnUnreachedPod } from "../retry-policy.ts";
import { hashPolicies, trafficSettings } from "./traffic-policy.ts";
import { packHttpProtocolOptions } from "../typed-config.ts";
import { upstreamFilters } from "../upstream-filters/index.ts";
import { upstreamSocket } from "./upstream-tls.ts";
import { socketOption } from "../socket.ts";

type ClusterInit = Init<typeof ClusterSchema>;

export type ClusterContext = {
  /** Whether a secret exists. A cluster that refers to a missing one would never finish warming. */
  readonly hasSecret: (name: string) => boolean;
  /** The file in which Envoy finds the system's CAs. Default: that of Envoy's images. */
  readonly caFile?: string | undefined;
};

export function buildCluster(cluster: Cluster, context: ClusterContext): ResourceBuild {
  const transportSocket = upstreamSocket(cluster, context.caFile);
  // In statistics, Envoy cuts a cluster's name at the first dot, so dots become `_`. No Kubernetes name has a `_`, so
  // names stay distinct.
  const statsName = statsNameOf(cluster);
  const specificFields = create(ClusterSchema, {
    name: cluster.name,
    connectTimeout: durationFromMs(cluster.connectTimeoutMs),
    ...(statsName !== cluster.name && { altStatName: statsName }),
    ...discoverySettings(cluster),
    ...(transportSocket && { transportSocket }),
  });
  const violations = tlsViolations(cluster, context);
  if (violations.length > 0) {
    const { name, origin } = cluster;
    return {
      encoded: undefined,
      problems: [{ type: "cluster", resource: name, origin, effect: "left-out", violations }],
    };
  }
  // Appends the already encoded settings that many clusters share. Protobuf merges concatenated messages.
  const body = Buffer.concat([encode(ClusterSchema, specificFields), encodeSharedSettings(cluster)]);
  const encoded = resourceFromBytes(typeUrl(ClusterSchema), body);
  return { encoded: cluster.resetsCalls ? { ...encoded, graceMs: processorGraceMs } : encoded, problems: [] };
}

/**
 * Envoy ends the calls of filters when it removes their cluster, and a processor's call lasts as long as its request.
 * This covers long polls. With much more, a namespace could pile up clusters beyond its budget.
 */
const processorGraceMs = 300_000;

/** Finds what Envoy rejects beyond its field rules, and references that would never resolve. */
function tlsViolations({ tls }: Cluster, { hasSecret }: ClusterContext): readonly ProblemDetail[] {
  const messages: string[] = [];
  if (tls?.clientCertificate !== undefined && !hasSecret(tls.clientCertificate))
    messages.push("the proxy's own certificate cannot be used");
  if (tls?.serverName.includes("\0")) messages.push("the server name has a null byte");
  return messages.map((message) => ({ path: "transport_socket", message }));
}

function compositeClusterType(clusters: readonly string[]): ClusterInit {
  const typedConfig = packAny(ClusterConfigSchema, { clusters: clusters.map((name) => ({ name })) });
  return { clusterDiscoveryType: { case: "clusterType", value: { name: "envoy.clusters.composite", typedConfig } } };
}

function discoverySettings(cluster: Cluster): ClusterInit {
  const { name, endpoints, ruleRetries } = cluster;
  if (endpoints.kind === "eds") return { clusterDiscoveryType: { case: "type", value: Cluster_DiscoveryType.EDS } };
  if (endpoints.kind === "attempts") return compositeClusterType(endpoints.clusters);
  // A composite cluster goes by the number of the attempt, which Envoy's TCP proxy does not count. So TCP gets an
  // aggregate cluster.
  if (endpoints.kind === "failover" && cluster.protocol === "tcp")
    return aggregateClusterType(failoverMemberClusters(cluster));
  if (endpoints.kind === "failover")
    return compositeClusterType(clusterPerAttempt(endpoints.members, ruleRetries !== undefined));
  if (endpoints.kind === "pod") return podClusterSettings(endpoints.port);
  // The endpoint of a tunnel differs for each proxy, so `tunnels.ts` adds it.
  if (endpoints.kind === "none" || endpoints.tunnel !== undefined)
    return {
      clusterDiscoveryType: { case: "type", value: Cluster_DiscoveryType.STATIC },
      loadAssignment: loadAssignment(name, []),
    };
  return dnsDiscovery(loadAssignment(name, [{ address: endpoints.hostname, port: endpoints.port }], cluster));
}

/** The settings of a proxy for all its HTTP connections to backends. */
export type BackendSettings = { readonly idleTimeoutMs?: number; readonly keepsHeaderCase?: true };

/**
 * A copy of the cluster for a proxy with settings of its own. The appended fields override the earlier
 * ones, so other proxies can still share the original.
 */
export function withBackendSettings(
  encoded: EncodedResource,
  cluster: Cluster,
  settings: BackendSettings,
): EncodedResource {
  return appendFields(encoded, ClusterSchema, { typedExtensionProtocolOptions: httpOptions(cluster, settings) });
}

/**
 * A copy of a cluster for a Gateway's TCP connections. If a pod vanishes without closing them, Linux repeats a write
 * for a quarter of an hour, and Envoy has no setting that closes the connections of a removed endpoint. The limit is
 * not on by default, because Linux also counts the time in which a live backend reads nothing.
 */
export function withWriteTimeout(
  encoded: EncodedResource,
  { protocol, traffic: { writeTimeoutMs } = {} }: Cluster,
): EncodedResource {
  // Only Linux has this option, and in standalone mode Envoy runs on the same system as we do.
  if (protocol !== "tcp" || writeTimeoutMs === undefined || process.platform !== "linux") return encoded;
  const socketOptions = [socketOption("TCP_USER_TIMEOUT", 6n, 18n, writeTimeoutMs)];
  return appendFields(encoded, ClusterSchema, { upstreamBindConfig: { socketOptions } });
}

const sharedSettingsCache = new Map<string, Uint8Array>();

/**
 * Encodes the settings that do not depend on a cluster's name. They are cached, because there is a cluster for each
 * Service, and most have the same settings.
 */
function encodeSharedSettings(cluster: Cluster): Uint8Array {
  const { endpoints, protocol, ruleRetries, keepsSessions, hasSessions, isPerClient = false, keepaliveMs } = cluster;
  const key = `${endpoints.kind} ${protocol} ${ruleRetries !== undefined} ${keepsSessions} ${hasSessions} ${cluster.followsSession} ${cluster.followsPicker} ${cluster.hasAffinity} ${cluster.mtls?.carries}`;
  const isPlain =
    (cluster.traffic ?? cluster.credentials ?? cluster.servesTokens ?? cluster.countsRounds) === undefined &&
    endpoints.kind !== "failover";
  const isShared = isPlain && !isPerClient && !cluster.resetsCalls && keepaliveMs === undefined;
  let encodedSettings = isShared ? sharedSettingsCache.get(key) : undefined;
  if (encodedSettings === undefined) {
    const settings = create(ClusterSchema, {
      // Drop an endpoint as soon as Kubernetes removes it, even if it passes Envoy's health check.
      ignoreHealthOnHostRemoval: true,
      perConnectionBufferLimitBytes: cluster.traffic?.buffers?.connectionBytes ?? defaultBufferBytes,
      ...trafficSettings(cluster),
      commonLbConfig: lbConfigOf(cluster),
      ...(endpoints.kind === "eds" ? { edsClusterConfig: { edsConfig: adsConfigSource() } } : {}),
      ...(protocol !== "udp" && { upstreamConnectionOptions: { tcpKeepalive: tcpKeepalive(keepaliveMs) } }),
      connectionPoolPerDownstreamConnection: isPerClient,
      typedExtensionProtocolOptions: httpOptions(cluster),
    });
    encodedSettings = encode(ClusterSchema, settings);
    if (isShared) sharedSettingsCache.set(key, encodedSettings);
  }
  return encodedSettings;
}

/** The health states in which an endpoint keeps its sessions. */
const sessionHealthStates = [HealthStatus.UNKNOWN, HealthStatus.HEALTHY, HealthStatus.DEGRADED, HealthStatus.DRAINING];

const lbConfigOf = ({ keepsSessions, hasSessions, label, priorities }: Cluster) => ({
  // Turns off panic mode. If no endpoint is healthy, Envoy returns 503 instead of trying those that are known to be
  // down.
  healthyPanicThreshold: { value: 0 },
  ...((keepsSessions ?? hasSessions) && { overrideHostStatus: { statuses: [...sessionHealthStates] } }),
  // Envoy would hold a change of health back for up to a second, and with it the switch to or from a failover backend.
  ...((label ?? priorities) !== undefined && { updateMergeWindow: durationFromMs(0) }),
});

/**
 * Envoy's recommendation for an edge: without it a slow peer may make it buffer a megabyte a connection.
 * https://www.envoyproxy.io/docs/envoy/latest/configuration/best_practices/edge
 */
const defaultBufferBytes = 32_768;

/**
 * Node's HTTP/2 server takes 1,000 quick resets for an attack, and drops the connection with all its calls. Envoy's
 * runtime flag `ext_proc_graceful_grpc_close` avoids the resets, but in 1.40 it crashes after a call of 50 seconds:
 * https://github.com/envoyproxy/envoy/pull/49125
 */
const maxResetCalls = 900;

/** A receiver of mTLS passes resets on to its pod, and cannot know whether that is a processor. */
const mayResetCalls = ({ resetsCalls, endpoints, isPerClient }: Cluster): boolean =>
  resetsCalls !== undefined || (endpoints.kind === "pod" && !isPerClient);

const httpOptions = (cluster: Cluster, settings: BackendSettings = {}) =>
  cluster.protocol === "tcp" || cluster.protocol === "udp"
    ? {}
    : packHttpProtocolOptions(protocolOptions(cluster, settings));

function protocolOptions(
  cluster: Cluster,
  { idleTimeoutMs = idleTimeoutOf(cluster), keepsHeaderCase }: BackendSettings,
): Init<typeof HttpProtocolOptionsSchema> {
  const { ruleRetries, traffic, endpoints } = cluster;
  return {
    commonHttpProtocolOptions: {
      idleTimeout: durationFromMs(idleTimeoutMs),
      ...(traffic?.maxAgeMs !== undefined && { maxConnectionDuration: durationFromMs(traffic.maxAgeMs) }),
      ...(mayResetCalls(cluster) && { maxRequestsPerConnection: maxResetCalls }),
      maxHeadersCount: maxHeaders.count,
      maxResponseHeadersKb: maxHeaders.kibibytes,
    },
    upstreamProtocolOptions: httpVersions(cluster, keepsHeaderCase),
    hashPolicy: hashPolicies(hashSourcesOf(cluster)),
    httpFilters: upstreamFilters(cluster),
    // The default retry policy is set once on the cluster instead of on every route.
    ...(ruleRetries === undefined && { retryPolicy: clusterRetryPolicy(cluster) }),
    ...(endpoints.kind === "attempts" && { retryPolicy: upgradeRetryPolicy(endpoints.clusters.length) }),
  };
}

function httpVersions(
  cluster: Cluster,
  keepsHeaderCase = false,
): NonNullable<Init<typeof HttpProtocolOptionsSchema>["upstreamProtocolOptions"]> {
  const http1 = keepsHeaderCase ? preserveHeaderCaseOptions : {};
  const http2 = backendHttp2Options(cluster.traffic?.buffers);
  if (cluster.endpoints.kind === "pod")
    return { case: "useDownstreamProtocolConfig", value: { httpProtocolOptions: {}, http2ProtocolOptions: http2 } };
  if (negotiatesHttp2(cluster))
    return { case: "autoConfig", value: { httpProtocolOptions: http1, http2ProtocolOptions: http2 } };
  const protocolConfig =
    cluster.protocol === "http2"
      ? ({ case: "http2ProtocolOptions", value: http2 } as const)
      : ({ case: "httpProtocolOptions", value: http1 } as const);
  return { case: "explicitHttpConfig", value: { protocolConfig } };
}

function clusterRetryPolicy(cluster: Cluster) {
  if (cluster.endpoints.kind === "pod") return receiverRetryPolicy;
  const policy = retryPolicyOf(cluster);
  return cluster.mtls?.carries === "requests" ? withRetryOnUnreachedPod(policy) : policy;
}

function idleTimeoutOf({ mtls, isPerClient }: Cluster): number {
  if (isPerClient) return perClientIdleTimeoutMs;
  return mtls?.carries === "requests" ? mtlsIdleTimeoutMs : defaultIdleTimeoutMs;
}

/**
 * Idle connections with mTLS are kept this long, because a handshake costs as much as ten requests. The receiver does
 * not close them earlier.
 */
const mtlsIdleTimeoutMs = 60_000;

/**
 * How long idle connections to backends are kept. Some servers close them after one second, which loses a request in
 * flight that may or may not have been processed. So Envoy closes them first.
 */
const defaultIdleTimeoutMs = 900;

/**
 * The idle timeout of a backend connection that belongs to one client. The backend ties the client's sign-in to the
 * connection, as with NTLM, so it must outlast the round trips of that sign-in. IIS closes idle connections only after
 * two minutes.
 */
const perClientIdleTimeoutMs = 30_000;

/** An aggregate cluster sends traffic to the first of `clusters` that exists in this Envoy and is healthy. */
export function aggregateClusterType(clusters: readonly string[]): Init<typeof ClusterSchema> {
  const json = {
    "@type": "type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig",
    clusters: [...clusters],
  };
  const typedConfig = fromJson(AnySchema, json, { registry: protoRegistry() });
  return { clusterDiscoveryType: { case: "clusterType", value: { name: "envoy.clusters.aggregate", typedConfig } } };
}
