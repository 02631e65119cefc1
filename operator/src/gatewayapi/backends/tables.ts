import { type EndpointSlice, LabelServiceName } from "@gatewright/crd-types/discovery/v1";
import type { Cluster, Endpoints } from "../../core/ir/index.ts";
import { deepEqual, type Graph, type Table } from "../../core/lib/index.ts";
import { objectKey, type Store } from "../../core/store/index.ts";
import { type BackendSources, type BackendView, translateBackend } from "./backend.ts";
import { parseBackendKey } from "./backend-id.ts";
import { backendKeysOfCluster, backendOfCallout, isWeighted } from "./cluster-name.ts";
import { clusterVariant } from "./cluster-variant.ts";
import { usualDomain } from "./hostname.ts";
import type { WeightedCluster } from "../views.ts";
import { weighAddresses } from "./weighted.ts";
import { translateEndpoints } from "./endpoints.ts";

/** Resolves a backend by its `formatBackendKey`. */
export type BackendReader = (key: string) => BackendView;

export function createBackendReader(
  graph: Graph,
  store: Store,
  { policyFor, settingsFor }: Pick<BackendSources, "policyFor" | "settingsFor">,
  clusterDomain: string = usualDomain,
): BackendReader {
  const { Service, EndpointSlice } = store.objects;
  // FQDN slices have a separate table, so that address changes recompute neither clusters nor routes.
  const fqdnSlices = graph.index("fqdnSlices", EndpointSlice, (slice) =>
    slice.addressType === "FQDN" ? serviceOf(slice) : [],
  );
  const clusterNames = { domain: clusterDomain, hasService: (key: string) => Service.get(key) !== undefined };
  return (key) => {
    const backend = parseBackendKey(key);
    return translateBackend(backend, {
      service: Service.get(backend.key),
      fqdnSlices: members(fqdnSlices.get(backend.key), EndpointSlice),
      policyFor,
      settingsFor,
      clusterNames,
    });
  };
}

/** The backends whose keys are keys of some table of `inUse`, by `formatBackendKey`. */
export const createBackends = (
  graph: Graph,
  inUse: readonly Table<unknown>[],
  read: BackendReader,
  name = "backends",
): Table<BackendView> => graph.derive(name, { keysOf: inUse, compute: read, equal: deepEqual });

/** The names of the clusters that a route uses, and its own weighted clusters. */
export type NamedClusters = { readonly clusters: readonly string[]; readonly weighted?: readonly WeightedCluster[] };

/** The clusters that `named` names, and those whose names are keys of some table of `others`, with how to find their endpoints. */
export function createClusters(
  graph: Graph,
  store: Store,
  backends: Table<BackendView>,
  named: Table<NamedClusters>,
  others: readonly Table<unknown>[] = [],
): { readonly clusters: Table<Cluster>; readonly endpoints: Table<Endpoints> } {
  const { EndpointSlice } = store.objects;
  const names = graph.index("clusterNames", named, ({ clusters }) => clusters);
  const slicesOf = graph.index("slicesOfService", EndpointSlice, serviceOf);

  function backendOf(name: string) {
    const called = backendOfCallout(name);
    if (called !== undefined) {
      const backend = backends.get(called);
      return backend?.kind === "service"
        ? { ...backend, cluster: { ...backend.cluster, name }, key: called }
        : undefined;
    }
    for (const key of backendKeysOfCluster(name)) {
      const backend = backends.get(key);
      const cluster = backend?.kind === "service" ? clusterVariant(backend.cluster, name) : undefined;
      if (backend?.kind === "service" && cluster !== undefined) return { ...backend, cluster, key };
    }
    return undefined;
  }

  function addressesOf(cluster: string): Endpoints["addresses"] | undefined {
    const backend = backendOf(cluster);
    if (backend === undefined || backend.cluster.endpoints.kind !== "eds") return undefined;
    const slices = members(slicesOf.get(parseBackendKey(backend.key).key), EndpointSlice);
    return translateEndpoints(slices, backend.endpoints);
  }

  function weightedOf(name: string): WeightedCluster | undefined {
    // If a cluster read its referrers, each new route would compute it again.
    if (!isWeighted(name)) return undefined;
    for (const key of names.get(name) ?? []) {
      for (const weighted of named.get(key)?.weighted ?? []) {
        const cluster = clusterVariant(weighted.cluster, name);
        if (cluster !== undefined) return { ...weighted, cluster };
      }
    }
    return undefined;
  }

  const clusters = graph.derive<Cluster>("clusters", {
    keysOf: [names, ...others],
    compute: (name) => (backendOf(name) ?? weightedOf(name))?.cluster,
  });

  const endpoints = graph.derive<Endpoints>("endpoints", {
    keysOf: [clusters],
    compute: (name) => {
      const weighted = weightedOf(name);
      const addresses = weighted === undefined ? addressesOf(name) : weighAddresses(weighted, addressesOf);
      return addresses && { cluster: name, addresses };
    },
    equal: deepEqual,
  });

  return { clusters, endpoints };
}

function serviceOf({ metadata: { namespace = "", labels = {} } }: EndpointSlice): readonly string[] {
  const name = labels[LabelServiceName];
  return name === undefined ? [] : [objectKey(namespace, name)];
}

const members = <V>(keys: ReadonlySet<string> | undefined, table: Table<V>): readonly V[] =>
  [...(keys ?? [])].toSorted().flatMap((key) => table.get(key) ?? []);
