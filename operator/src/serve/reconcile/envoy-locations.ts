import type { EnvoyLocation, Graph, Table } from "../../core/lib/index.ts";
import { objectKey, type Store } from "../../core/store/index.ts";

/**
 * Where the Envoys of Gateways run, by node ID: `namespace/pod`. The EndpointSlices of a Gateway's Service have the node and zone of each pod,
 * ready or not, on every version of Kubernetes.
 */
export function createEnvoyLocations(graph: Graph, { objects: { EndpointSlice } }: Store): Table<EnvoyLocation> {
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
