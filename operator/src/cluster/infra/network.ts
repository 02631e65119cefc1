// Chooses the network of a Gateway's Envoys: that of their pods, host ports, or the host's network.
//
// Envoy binds with `SO_REUSEPORT`, so two Gateways on a node would silently share a port. Each pod therefore declares
// its ports as `hostPort`, for the scheduler, and in the host's network Envoy gets only those. The management port has
// no authentication, so there it is on loopback, out of Prometheus's reach. An update must stop a node's old pod first,
// and a switch of the workload's kind can wait for ports until the user deletes the old one.
import { createHash } from "node:crypto";
import type { Proxy } from "../../core/ir/index.ts";

/** Whether a Gateway may be exposed. One that requests only cluster-internal addresses must not be. */
export const isExposed = ({ addresses }: Proxy): boolean =>
  addresses === undefined || addresses.some(({ routability }) => routability === "");

export const proxyNetwork = (proxy: Proxy): NonNullable<Proxy["deployment"]["network"]> =>
  (isExposed(proxy) ? proxy.deployment.network : undefined) ?? "Pod";

/**
 * The loopback address of a Gateway's management port if its Envoys use the host's network. Only the node can reach it.
 * Each Gateway has its own, outside of 127.0.0.0/16, so that several can use the same port number on one node.
 */
export function managementLoopback({ namespace, name }: Proxy): string {
  const hash = createHash("sha256").update(`${namespace}/${name}`).digest();
  return [127, ...[0, 1, 2].map((index) => 1 + (hash.readUInt8(index) % 254))].join(".");
}
