// A cluster reaches its server through a forward proxy by way of a listener on a Unix socket, whose TCP proxy sends
// CONNECT. TLS stays between the cluster and the server. Envoy's main thread, which gets the tokens for backends, could
// not reach an internal listener. The transport socket `http_11_proxy` takes a proxy only by its IP address.
import { hash } from "node:crypto";
import { isIP } from "node:net";
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import { ClusterSchema } from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import { ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import { TcpProxySchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/tcp_proxy/v3/tcp_proxy_pb";
import {
  type Cluster,
  type Ir,
  parseResourceUseKey,
  reservedProxyFolders,
  resourceUseKey,
  urlClusterMarker,
} from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { inlineSource, providerCallsListenerName } from "../../filters/index.ts";
import { dnsDiscovery, systemResolver } from "./dns-discovery.ts";
import { loadAssignment } from "./endpoints.ts";
import { appendFields, type EncodedResource, encodeResource } from "../resource.ts";
import { typedFilter } from "../typed-config.ts";
import { onlyEndpointAt, unixAddress } from "../socket.ts";
import { clientSocket, exactSanMatcher, tlsParams } from "../transport-socket.ts";

type TunnelledServer = Required<Extract<Cluster["endpoints"], { kind: "dns" }>> & {
  /** The name of the tunnel's listener, and the path of its socket. */
  readonly listener: string;
  readonly path: string;
};

/** The keys are `resourceUseKey(proxy, name)`. */
export type Tunnels = {
  /** One for each server behind the forward proxy. */
  readonly listener: Table<EncodedResource>;
  /** The forward proxy itself. */
  readonly cluster: Table<EncodedResource>;
  /** Gives a cluster its tunnel as its endpoint, if it has one. */
  readonly withTunnel: (cluster: EncodedResource, use: string) => EncodedResource;
};

const forwardProxyClusterName = "gatewright-forward-proxy";

export function createTunnels(
  graph: Graph,
  { clusters, clusterUses }: Ir,
  folder: string = reservedProxyFolders.work,
): Tunnels {
  const servers = graph.join<TunnelledServer>("xds tunnelled servers", {
    keysOf: [
      graph.index("xds uses of URL servers", clusterUses, (_, use) => (use.includes(urlClusterMarker) ? [use] : [])),
    ],
    compute: (use) => {
      const { proxy, name } = parseResourceUseKey(use);
      const endpoints = clusters.get(name)?.endpoints;
      if (endpoints?.kind !== "dns" || endpoints.tunnel === undefined) return undefined;
      const listener = `${forwardProxyClusterName}|${endpoints.hostname}|${endpoints.port}`;
      // In standalone mode, the Envoys of all Gateways share the folder. A socket's path must be short.
      const path = `${folder}/${hash("sha256", resourceUseKey(proxy, listener), "base64url").slice(0, 17)}.sock`;
      return { ...endpoints, tunnel: endpoints.tunnel, listener, path };
    },
  });
  const resources = (
    type: string,
    nameOf: (server: TunnelledServer) => string,
    build: (server: TunnelledServer) => EncodedResource,
  ) =>
    graph.map(`xds tunnel ${type}`, {
      from: graph.index(`xds tunnel ${type} uses`, servers, (server, use) => [
        resourceUseKey(parseResourceUseKey(use).proxy, nameOf(server)),
      ]),
      compute: ([first = ""]): EncodedResource | undefined => {
        const server = servers.get(first);
        return server && build(server);
      },
      equal: (left, right) => left.version === right.version,
    });
  return {
    listener: resources("listener", ({ listener }) => listener, buildTunnelListener),
    cluster: resources("cluster", () => forwardProxyClusterName, buildProxyCluster),
    withTunnel: (cluster, use) => {
      const server = use.includes(urlClusterMarker) ? servers.get(use) : undefined;
      if (server === undefined) return cluster;
      const endpoints = onlyEndpointAt(unixAddress(server.path));
      return appendFields(cluster, ClusterSchema, { loadAssignment: { endpoints } });
    },
  };
}

function buildTunnelListener(server: TunnelledServer): EncodedResource {
  const value = server.tunnel.authorization?.reveal();
  const tcpProxy = packAny(TcpProxySchema, {
    statPrefix: forwardProxyClusterName,
    clusterSpecifier: { case: "cluster", value: forwardProxyClusterName },
    tunnelingConfig: {
      hostname: `${server.hostname}:${server.port}`,
      headersToAdd: value === undefined ? [] : [{ header: { key: "proxy-authorization", value } }],
    },
  });
  return encodeResource(ListenerSchema, {
    name: server.listener,
    // The bootstrap excludes these statistics, so tunnels do not count as connections of clients.
    statPrefix: `${providerCallsListenerName}-tunnel`,
    address: unixAddress(server.path),
    filterChains: [{ filters: [typedFilter("envoy.filters.network.tcp_proxy", tcpProxy)] }],
  });
}

const buildProxyCluster = ({ tunnel: { hostname, port, authorities } }: TunnelledServer): EncodedResource =>
  encodeResource(ClusterSchema, {
    name: forwardProxyClusterName,
    connectTimeout: durationFromMs(5_000),
    // The administrator may name the proxy by a short name.
    ...dnsDiscovery(loadAssignment(forwardProxyClusterName, [{ address: hostname, port }]), systemResolver),
    ...(authorities !== undefined && { transportSocket: proxyTlsSocket(hostname, authorities) }),
  });

function proxyTlsSocket(host: string, authorities: string) {
  const isHostname = isIP(host) === 0;
  const matchTypedSubjectAltNames = [exactSanMatcher(isHostname ? "DNS" : "IP_ADDRESS", host)];
  const value = { trustedCa: inlineSource(authorities), matchTypedSubjectAltNames };
  return clientSocket({
    sni: isHostname ? host : "",
    commonTlsContext: { tlsParams: tlsParams(), validationContextType: { case: "validationContext", value } },
  });
}
