// Resolves the servers that the filters of listeners call, such as authorization servers, and lists their clusters.
import type { Gateway, Listener, ListenerEntry } from "@gatewright/crd-types/gateway/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { Store } from "../../core/store/index.ts";
import {
  backendKeyOf,
  type BackendReader,
  type BackendView,
  clientCertClusterName,
  createBackends,
} from "../backends/index.ts";
import { backendsCalledBy, clustersCalledBy } from "../routes/index.ts";
import type { GatewaySide, ListenerGroup } from "../views.ts";
import { declaredListenerFilters } from "./listener-filters.ts";

export type ListenerBackends = {
  /** The backends of listener filters, by `formatBackendKey`. */
  readonly listenerBackends: Table<BackendView>;
  /** Tables whose keys identify these backends. */
  readonly listenerBackendKeys: readonly Table<unknown>[];
};

export function createListenerBackends(
  graph: Graph,
  { objects }: Store,
  ownGateways: Table<Gateway>,
  read: BackendReader,
  /** Further tables, whose keys are the backend keys of other servers that filters call. */
  otherServerKeys: readonly Table<unknown>[],
  filterServers: Table<readonly string[]>,
): ListenerBackends {
  const listenerBackendKeys = [
    ...otherServerKeys,
    graph.index("backendsOfFilter", filterServers, (keys) => keys),
    graph.index("backendsOfGateway", ownGateways, ({ metadata, spec }) =>
      backendKeysOfListeners(spec.listeners, metadata.namespace),
    ),
    graph.index("backendsOfListenerSet", objects.ListenerSet, ({ metadata, spec }) =>
      backendKeysOfListeners(spec.listeners, metadata.namespace),
    ),
  ];
  return {
    listenerBackends: createBackends(graph, listenerBackendKeys, read, "listenerBackends"),
    listenerBackendKeys,
  };
}

const backendKeysOfListeners = (listeners: readonly (Listener | ListenerEntry)[], namespace = ""): readonly string[] =>
  listeners
    .flatMap(declaredListenerFilters)
    .flatMap(backendsCalledBy)
    .flatMap(({ ref, transport }) => backendKeyOf(ref, namespace, transport) ?? []);

/**
 * The clusters that listener filters call, by `parentKey`, each in the variant that presents the Gateway's client
 * certificate. Parents whose filters call none are left out.
 */
export function createListenerClusters(
  graph: Graph,
  { listenerGroups, clientCertificates }: Pick<GatewaySide, "listenerGroups" | "clientCertificates">,
): Table<readonly string[]> {
  const calling = graph.index("askingListeners", listenerGroups, (group, parent) =>
    clustersCalled(group).length > 0 ? [parent] : [],
  );
  return graph.join<readonly string[]>("listenerClusters", {
    keysOf: [calling],
    compute: (parent) => {
      const group = listenerGroups.get(parent);
      const certificate = group && clientCertificates.get(group.gateway);
      return group && clustersCalled(group).map((name) => clientCertClusterName(name, certificate));
    },
  });
}

const clustersCalled = ({ listeners }: ListenerGroup): readonly string[] =>
  listeners.flatMap(({ filters = [] }) => clustersCalledBy(filters));
