// Builds the tables of the Envoy clusters that are in use, and of their endpoints for EDS.
import type { Pod } from "@gatewright/crd-types/core/v1";
import { type Cluster, type EndpointAddress, type Endpoints, meshPort } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { Store } from "../../core/store/index.ts";
import { formatBackendName } from "../backend-objects.ts";
import type { WeightedCluster } from "../views.ts";
import { parseBackendKey } from "./backend-id.ts";
import type { BackendReader, BackendView } from "./backend.ts";
import { backendKeysOfCluster, backendOfCallout, isPodCluster, isWeightedCluster } from "./cluster-name.ts";
import { deriveClusterVariant } from "./cluster-variant.ts";
import { translateEndpoints } from "./endpoints.ts";
import { activePortsOf, sliceOfPod } from "./pods.ts";
import type { PodsOf } from "./selectors.ts";
import { backendsOfSlice, slicesOrSyntheticSlice, valuesBySortedKeys } from "./slices.ts";

/** Resolves each backend whose `formatBackendKey` is a key in one of the tables `inUse`. */
export const createBackends = (
  graph: Graph,
  inUse: readonly Table<unknown>[],
  read: BackendReader,
  name = "backends",
): Table<BackendView> => graph.join(name, { keysOf: inUse, compute: read });

/** The names of the clusters that a route uses, and its own weighted clusters. */
export type RouteClusterRefs = {
  readonly clusters: readonly string[];
  /** The clusters in which the route keeps sessions. */
  readonly withSessions?: readonly string[];
  readonly weighted?: readonly WeightedCluster[];
};

/** A cluster is in use if `routeClusters` lists it, or if its name is a key in one of the tables `otherClusterUses`. */
export function createClusters(
  graph: Graph,
  store: Store,
  backends: Table<BackendView>,
  routeClusters: Table<RouteClusterRefs>,
  otherClusterUses: readonly Table<unknown>[] = [],
  podsOf: PodsOf = () => [],
  podClusters?: Table<Cluster>,
): { readonly clusters: Table<Cluster>; readonly endpoints: Table<Endpoints> } {
  const { EndpointSlice } = store.objects;
  const names = graph.index("clusterNames", routeClusters, ({ clusters }) => clusters);
  const withSessions = graph.index("clustersWithSessions", routeClusters, (each) => each.withSessions ?? []);
  const slicesOf = graph.index("slicesOfService", EndpointSlice, backendsOfSlice);

  function backendOf(name: string) {
    const calloutKey = backendOfCallout(name);
    if (calloutKey !== undefined) {
      const backend = backends.get(calloutKey);
      return backend?.kind === "service"
        ? { ...backend, cluster: { ...backend.cluster, name }, key: calloutKey }
        : undefined;
    }
    for (const key of backendKeysOfCluster(name)) {
      const backend = backends.get(key);
      if (backend?.kind !== "service") continue;
      const { cluster: forwarded, failover } = backend.forwarded ?? {};
      const bases = [backend.cluster, forwarded, failover?.cluster, failover?.forSessions];
      const [cluster] = bases.flatMap((base) => (base && deriveClusterVariant(base, name)) ?? []);
      if (cluster !== undefined) return { ...backend, cluster, key };
    }
    return undefined;
  }

  function addressesOf(cluster: string, hasSessions: boolean): Endpoints["addresses"] | undefined {
    const backend = backendOf(cluster);
    if (backend === undefined || backend.cluster.endpoints.kind !== "eds") return undefined;
    const { priorities } = backend.cluster;
    if (priorities !== undefined)
      return prioritizedEndpointsOf(priorities.map((each) => addressesOf(each, hasSessions) ?? []));
    const { selector, targetPort = 0, podPorts } = backend.endpoints;
    const portsOf = (pod: Pod) => (podPorts ? activePortsOf(pod, podPorts) : [targetPort]);
    const slices =
      selector === undefined
        ? valuesBySortedKeys(slicesOf.get(formatBackendName(parseBackendKey(backend.key))), EndpointSlice)
        : podsOf(selector).flatMap((pod) => portsOf(pod).map((port) => sliceOfPod(pod, port)));
    const addresses = translateEndpoints(
      slicesOrSyntheticSlice(slices, backend.endpoints),
      backend.endpoints,
      hasSessions,
    );
    return backend.cluster.mtls ? addresses.map((each) => ({ ...each, port: meshPort })) : addresses;
  }

  function findWeightedCluster(name: string): WeightedCluster | undefined {
    // Return before reading `names`: an ordinary cluster that depended on its routes would be recomputed for each new
    // one.
    if (!isWeightedCluster(name)) return undefined;
    for (const key of names.get(name) ?? []) {
      for (const weighted of routeClusters.get(key)?.weighted ?? []) {
        const cluster = deriveClusterVariant(weighted.cluster, name);
        if (cluster !== undefined) return { ...weighted, cluster };
      }
    }
    return undefined;
  }

  const clusters = graph.join<Cluster>("clusters", {
    keysOf: [names, ...otherClusterUses, ...(podClusters ? [podClusters] : [])],
    compute: (name) => {
      if (isPodCluster(name)) return podClusters?.get(name);
      const backendCluster = backendOf(name)?.cluster;
      if (backendCluster === undefined) return findWeightedCluster(name)?.cluster;
      return backendCluster.endpoints.kind === "eds" && withSessions.get(name)
        ? { ...backendCluster, hasSessions: true }
        : backendCluster;
    },
    equal: Object.is,
  });

  const endpoints = graph.join<Endpoints>("endpoints", {
    keysOf: [clusters],
    compute: (name) => {
      const weighted = findWeightedCluster(name);
      const addresses =
        weighted === undefined
          ? addressesOf(name, withSessions.get(name) !== undefined)
          : weightedEndpointsOf(weighted, (share) => addressesOf(share, weighted.cluster.keepsSessions === true));
      return addresses && { cluster: name, addresses };
    },
  });

  return { clusters, endpoints };
}

/**
 * Weights are multiplied by this, to limit rounding errors when many endpoints share a backend's weight. 16 maximal
 * weights still fit in 32 bits.
 */
const weightScale = 100;

/** The discard port of the proxy itself, on which nothing listens: requests to it fail. */
const discardEndpoint = { address: "127.0.0.1", port: 9 };

/**
 * The endpoints of all backends, with weights that give each backend its share whatever the number of its endpoints. Duplicates are merged,
 * because several Services may select the same pod.
 */
function weightedEndpointsOf(
  { shares, failingWeight }: WeightedCluster,
  addressesOf: (cluster: string) => readonly EndpointAddress[] | undefined,
): readonly EndpointAddress[] {
  const weights = new Map<string, EndpointAddress & { readonly weight: number }>();
  for (const { cluster, weight } of shares) {
    const addresses = addressesOf(cluster) ?? [];
    const ready = addresses.filter(({ isDraining }) => !isDraining).length;
    for (const { address, port, isDraining } of addresses) {
      const key = `${address} ${port}`;
      const share = weight === 0 || isDraining ? 0 : Math.max(1, Math.round((weight * weightScale) / ready));
      weights.set(key, { address, port, weight: share + (weights.get(key)?.weight ?? 0) });
    }
  }
  // Envoy does not allow a weight of 0.
  const weighted = [...weights.values()].map(
    (each): EndpointAddress => (each.weight > 0 ? each : { ...each, weight: 1, isDraining: true }),
  );
  return failingWeight === 0 ? weighted : [...weighted, { ...discardEndpoint, weight: failingWeight * weightScale }];
}

/**
 * Lists the endpoints of a primary and its failover backends, each once, with its backend's position as the priority.
 * Topology hints are left out, since they would also need Envoy's priorities.
 */
function prioritizedEndpointsOf(backends: readonly (readonly EndpointAddress[])[]): readonly EndpointAddress[] {
  const ranked = new Map<string, EndpointAddress>();
  for (const [priority, addresses] of backends.entries())
    for (const { forZones: _zones, forNodes: _nodes, ...endpoint } of addresses) {
      const key = `${endpoint.address} ${endpoint.port}`;
      if (!ranked.has(key)) ranked.set(key, { ...endpoint, priority });
    }
  return [...ranked.values()];
}
