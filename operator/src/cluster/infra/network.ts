// Envoy binds with `SO_REUSEPORT`, so two Gateways on a node would share a port without an error. Each pod therefore
// declares its ports as `hostPort`, which the scheduler keeps apart, and in the host's network an Envoy gets only the
// ports that its pod has declared. The management port has no authentication and can drain Envoy, so there it is on a
// loopback address of its own, where Prometheus cannot reach it. An update must stop a node's old pod first, and a
// switch between Deployment and DaemonSet can wait for ports until the user deletes the old workload.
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
