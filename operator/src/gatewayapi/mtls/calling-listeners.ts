// Makes the mesh's outbound listeners identify the calling pod wherever they lead to a port with mTLS.
import {
  type Cluster,
  enrolledPortKey,
  type FilterChain,
  type Listener,
  nodesConfiguration,
  routeBackendsOf,
  type VirtualHost,
  virtualHostKey,
} from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { anyHost } from "../attach/index.ts";
import { formatBackendName } from "../backend-objects.ts";
import { backendOfCluster } from "../backends/index.ts";
import type { Enrolments } from "./enrolments.ts";

type CallerSources = { readonly virtualHosts: Table<VirtualHost>; readonly clusters: Table<Cluster> };

/**
 * Sets `identifiesPods` only on such filter chains, because a change drains a chain's connections. A port with mTLS
 * also stays captured while Envoy is down, since its pods would refuse a direct connection.
 */
export function withCallerIdentity(
  graph: Graph,
  captured: Table<Listener>,
  { ports, trust }: Enrolments,
  { virtualHosts, clusters }: CallerSources,
): Table<Listener> {
  /**
   * Whether a cluster leads to a port with mTLS. This is true from the first step of the switch to mTLS, so that
   * connections whose pod was not identified have drained by the time the routes switch to mTLS.
   */
  function leadsToMtls(cluster: string): boolean {
    if (!cluster.includes("|")) return false;
    const backend = backendOfCluster(cluster);
    if (backend === undefined) return clusters.get(cluster)?.mtls !== undefined;
    return ports.get(enrolledPortKey({ ...backend, service: formatBackendName(backend) })) !== undefined;
  }

  function clustersOf({ http, tcp }: FilterChain): readonly string[] {
    const routes = (http && virtualHosts.get(virtualHostKey(http.routeTable, anyHost))?.routes) ?? [];
    const backends = tcp?.backends ?? routes.flatMap(routeBackendsOf);
    return backends.flatMap(({ cluster, members = [] }) => [cluster, ...members]);
  }

  return graph.map("callingListeners", {
    from: captured,
    compute: (listener, key): Listener => {
      if (listener.captures === undefined || trust.get(nodesConfiguration) === undefined) return listener;
      const [, port, service = ""] = key.split("|");
      const hasMtls = ports.get(enrolledPortKey({ service, port: Number(port) })) !== undefined;
      return {
        ...listener,
        filterChains: listener.filterChains.map((chain) =>
          clustersOf(chain).some(leadsToMtls) ? { ...chain, identifiesPods: true } : chain,
        ),
        ...(hasMtls && { captures: { ...listener.captures, failureMode: "closed" } }),
      };
    },
  });
}
