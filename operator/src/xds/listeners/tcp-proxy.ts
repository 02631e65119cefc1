import { type Any, durationFromMs } from "@bufbuild/protobuf/wkt";
import {
  TcpProxySchema,
  UpstreamConnectMode,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/network/tcp_proxy/v3/tcp_proxy_pb";
import {
  type AccessLog,
  bypassTimeouts,
  type ClientSettings,
  defaultIdleMs,
  originalDstClusterName,
  type TcpProxy,
} from "../../core/ir/index.ts";
import { buildAccessLog } from "../observability/access-log.ts";
import { ageJitter } from "./connections.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { unresolvedCluster } from "../typed-config.ts";

type ProxyInit = Init<typeof TcpProxySchema>;

const backoffOptions = { baseInterval: durationFromMs(5), maxInterval: durationFromMs(200) };

const noBackendsProxy: TcpProxy = { backends: [], failingWeight: 0 };

/**
 * A receiver of mTLS connects to its pod only after the handshake, or the pod would get a connection from a caller that
 * is then refused. There is only one pod to try.
 */
const connectAfterHandshake = {
  upstreamConnectMode: UpstreamConnectMode.ON_DOWNSTREAM_TLS_HANDSHAKE,
  maxEarlyDataBytes: 16_384,
  maxConnectAttempts: 1,
};

export type TcpOptions = {
  readonly statPrefix: string;
  readonly accessLog: AccessLog | undefined;
  readonly clients: ClientSettings | undefined;
  /** Set for a chain that receives mTLS, whose handshake decides whether the caller may connect. */
  readonly isReceiver?: true;
};

export function buildTcpProxy(
  tcp: TcpProxy = noBackendsProxy,
  { statPrefix, accessLog, clients, isReceiver }: TcpOptions,
): Any {
  // A connection that is passed on to its original destination bypasses all routes, even those created later. So its
  // idle time and its duration are limited below.
  const bypassesRoutes = tcp.backends.some(({ cluster }) => cluster === originalDstClusterName);
  return packAny(TcpProxySchema, {
    statPrefix,
    clusterSpecifier: clusterSpecifierOf(tcp),
    // Only the cluster of a Service with affinity uses the hash. It is always here, so that an edit of a Service drains nothing.
    hashPolicy: [{ policySpecifier: { case: "sourceIp", value: {} } }],
    // If an endpoint refuses, Envoy tries another. It gets many attempts, because concurrent clients share the round
    // robin, so a client may get the same endpoint again.
    maxConnectAttempts: 20,
    // With failover backends, attempts are spaced out, because Envoy's main thread must eject the failed endpoint
    // before one can go to one of them.
    ...(tcp.backends.some(({ members }) => members) && { backoffOptions }),
    idleTimeout: durationFromMs(bypassesRoutes ? bypassTimeouts.idleMs : (clients?.tcpIdleTimeoutMs ?? defaultIdleMs)),
    ...(clients?.tcpMaxAgeMs !== undefined && {
      maxDownstreamConnectionDuration: durationFromMs(clients.tcpMaxAgeMs),
      maxDownstreamConnectionDurationJitterPercentage: ageJitter,
    }),
    ...(bypassesRoutes && { maxDownstreamConnectionDuration: durationFromMs(bypassTimeouts.patienceMs) }),
    ...(isReceiver && connectAfterHandshake),
    accessLog: accessLog === undefined ? [] : [buildAccessLog(accessLog)],
  });
}

function clusterSpecifierOf({ backends, failingWeight }: TcpProxy): NonNullable<ProxyInit["clusterSpecifier"]> {
  const clusters = backends.map(({ cluster, weight }) => ({ name: cluster, weight }));
  if (failingWeight > 0) clusters.push({ name: unresolvedCluster, weight: failingWeight });
  const [first, ...others] = clusters;
  return others.length === 0
    ? { case: "cluster", value: first?.name ?? unresolvedCluster }
    : { case: "weightedClusters", value: { clusters } };
}
