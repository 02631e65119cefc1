// Without an operator, nothing issues the mesh's certificates, so a static Envoy configuration reaches no mTLS port.
import type { Cluster } from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import type { Listener } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import { receiverListenerName } from "../../core/ir/index.ts";
import { onDemandSelectorName } from "./mtls-sockets.ts";

/**
 * Removes mTLS from a static configuration. Receivers keep their filters, so that Envoy can validate them; without a
 * node's pods, no connection selects their chains.
 */
export function removeMeshMtls(listeners: readonly Listener[], clusters: readonly Cluster[]): void {
  for (const { filterChains } of listeners.filter(({ name }) => name === receiverListenerName))
    for (const chain of filterChains) delete chain.transportSocket;
  for (const cluster of clusters) {
    if (!Buffer.from(cluster.transportSocket?.configType.value?.value ?? []).includes(onDemandSelectorName)) continue;
    delete cluster.transportSocket;
    delete cluster.loadAssignment;
  }
}
