// Hands the xDS resources that a pass of the reconcile loop has changed to the xDS server, by Envoy configuration.
import {
  type ConfigurationKey,
  configurationOf,
  type GatewayKey,
  nodesConfiguration,
  parseResourceUseKey,
} from "../../core/ir/index.ts";
import {
  appendAdaptation,
  type EnvoyLocation,
  type ResourceChange,
  topologyAdaptation,
} from "../../core/envoy-facts/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { objectKey, type Store } from "../../core/store/index.ts";
import { buildAmendments, xdsResourceTypes } from "../../xds/index.ts";
import type { DrainingTables } from "./draining-tables.ts";
import type { Publisher } from "./publisher.ts";
import type { Round } from "./round.ts";
import type { ReconcilerSources } from "./sources.ts";
import type { ReconcilerTables } from "./tables.ts";

export type ChangePublisher = {
  /** Publishes the resources that have changed since the last call. Call it when the graph has settled. */
  readonly publish: () => Pick<Round, "wanted" | "proxies">;
  readonly isPublished: (proxy: ConfigurationKey) => boolean;
  /** Sets whether the next publication removes a configuration. */
  readonly setRemoved: (proxy: ConfigurationKey, isRemoved: boolean) => void;
};

type ChangePublisherOptions = {
  readonly publisher: Publisher | undefined;
  readonly draining: DrainingTables;
  /** The configurations that a bug has closed. */
  readonly closed: () => ReadonlySet<ConfigurationKey>;
  /** Whether the changes of a configuration are held back until the module of an extension has been fetched. */
  readonly isHeld: (proxy: ConfigurationKey) => boolean;
};

export function createChangePublisher(
  graph: Graph,
  { store, placements }: ReconcilerSources,
  { translation, ir, xds }: ReconcilerTables,
  { publisher, draining, closed, isHeld }: ChangePublisherOptions,
): ChangePublisher {
  const resourceWatchers = new Map(
    xdsResourceTypes.map((type) => [type, [xds[type].watch(), draining[type]?.watch()]]),
  );
  const changedProxies = [ir.proxies.watch(), translation.unclaimed.watch(), translation.waiting.watch()];
  const changedPlacements = placements.watch();
  const locations = createEnvoyLocations(graph, store);
  const changedLocations = locations.watch();
  const changedMesh = translation.mesh.watch();
  const changedNodes = translation.meshNodes.watch();
  const pendingRemovals = new Set<ConfigurationKey>();
  const publishedProxies = new Set<ConfigurationKey>();
  const heldBackChanges = new Map<ConfigurationKey, readonly ResourceChange[]>();

  const isHeldBack = (proxy: ConfigurationKey) => isHeld(proxy) && !closed().has(proxy);

  function publish(): ReturnType<ChangePublisher["publish"]> {
    const changedGateways = new Set(changedProxies.flatMap((changed) => [...changed.take()]));
    const relocatedGateways = [...changedPlacements.take()];
    // With HTTP/3, a new placement may change the Gateway's Service: whether it gets the UDP ports depends on its load
    // balancer.
    for (const gateway of relocatedGateways) if (ir.proxies.get(gateway)?.clients?.http3) changedGateways.add(gateway);
    for (const nodeId of changedLocations.take()) {
      const location = locations.get(nodeId);
      publisher?.adapt?.(nodeId, "location", location === undefined ? [] : [topologyAdaptation(location)]);
    }
    for (const name of changedNodes.take()) {
      const node = translation.meshNodes.get(name);
      const amendments = node === undefined ? [] : buildAmendments(node);
      publisher?.adapt?.(
        name,
        "receiver",
        amendments.map((each) => appendAdaptation(nodesConfiguration, each)),
      );
    }
    return { wanted: changedGateways, proxies: publishChanges([...changedGateways, ...relocatedGateways]) };
  }

  function publishChanges(gateways: readonly GatewayKey[]): readonly ConfigurationKey[] {
    // Publish even a Gateway without resources, such as one with no valid listener, since a new Envoy waits for a first
    // response. But wait until the Gateway has its placement, because its listeners are unknown before.
    const placed = gateways.filter((gateway) => ir.proxies.get(gateway) && placements.get(gateway));
    const byProxy = new Map<ConfigurationKey, ResourceChange[]>(
      placed.map((gateway) => [configurationOf(gateway), []]),
    );
    if ([...changedMesh.take()].some((key) => translation.mesh.get(key))) byProxy.set(nodesConfiguration, []);
    // Envoys that have their resources from another replica must learn that these are gone.
    for (const proxy of closed()) if (!publishedProxies.has(proxy)) byProxy.set(proxy, []);
    for (const [type, changed] of resourceWatchers) {
      for (const key of new Set(changed.flatMap((each) => [...(each?.take() ?? [])]))) {
        const { proxy, name } = parseResourceUseKey(key);
        const changes = byProxy.get(proxy) ?? [];
        changes.push({ type, name, resource: xds[type].get(key) ?? draining[type]?.get(key) });
        byProxy.set(proxy, changes);
      }
    }
    for (const proxy of heldBackChanges.keys()) byProxy.set(proxy, byProxy.get(proxy) ?? []);
    for (const [proxy, changes] of byProxy) {
      publisher?.publish(proxy, takePublishableChanges(proxy, changes));
      publishedProxies.add(proxy);
    }
    // Remove configurations last, since a publication for a removed one would create it again.
    for (const proxy of pendingRemovals) {
      publisher?.remove(proxy);
      publishedProxies.delete(proxy);
      heldBackChanges.delete(proxy);
    }
    pendingRemovals.clear();
    return [...byProxy.keys()];
  }

  /**
   * The changes that may be published now. While a module is being fetched, only endpoints may: the edit that added the
   * module may also have added a route that it guards, or removed the guard that it replaces.
   */
  function takePublishableChanges(
    proxy: ConfigurationKey,
    changes: readonly ResourceChange[],
  ): readonly ResourceChange[] {
    const earlier = heldBackChanges.get(proxy);
    if (earlier === undefined && !isHeldBack(proxy)) return changes;
    const latest = new Map([...(earlier ?? []), ...changes].map((each) => [`${each.type} ${each.name}`, each]));
    const { due = [], later } = Object.groupBy(latest.values(), ({ type, resource }) =>
      isHeldBack(proxy) && (type !== "endpoint" || resource === undefined) ? "later" : "due",
    );
    if (later === undefined) heldBackChanges.delete(proxy);
    else heldBackChanges.set(proxy, later);
    return due;
  }

  return {
    publish,
    isPublished: (proxy) => publishedProxies.has(proxy),
    setRemoved: (proxy, isRemoved) => {
      if (isRemoved) pendingRemovals.add(proxy);
      else pendingRemovals.delete(proxy);
    },
  };
}

/**
 * Where the Envoys of Gateways run, by node ID: `namespace/pod`. The EndpointSlices of a Gateway's Service have the node and zone of each pod,
 * ready or not, on every version of Kubernetes.
 */
function createEnvoyLocations(graph: Graph, { objects: { EndpointSlice } }: Store): Table<EnvoyLocation> {
  const slicesOf = graph.index("slices of Envoys", EndpointSlice, ({ metadata, endpoints = [] }) =>
    // Take only the slices of our Envoys' Services. An EndpointSlice has the labels of its Service.
    metadata.labels?.["app.kubernetes.io/name"] === "gatewright-proxy"
      ? endpoints.map(({ targetRef }) => objectKey(metadata.namespace ?? "", targetRef?.name ?? ""))
      : [],
  );
  return graph.map("locations of Envoys", {
    from: slicesOf,
    compute: (slices, nodeId): EnvoyLocation | undefined => {
      const endpoint = [...slices]
        .flatMap((key) => EndpointSlice.get(key)?.endpoints ?? [])
        .find(({ targetRef }) => nodeId.endsWith(`/${targetRef?.name}`));
      return endpoint && { node: endpoint.nodeName, zone: endpoint.zone };
    },
  });
}
