import { createHash } from "node:crypto";
import type { Proxy } from "../../core/ir/index.ts";

/** Whether a Gateway may be exposed. One that requests only cluster-internal addresses must not be. */
export const isExposed = ({ addresses }: Proxy): boolean =>
  addresses === undefined || addresses.some(({ routability }) => routability === "");

export const networkOf = (proxy: Proxy): NonNullable<Proxy["deployment"]["network"]> =>
  (isExposed(proxy) ? proxy.deployment.network : undefined) ?? "Pod";

/**
 * The loopback address of a Gateway's management port if its Envoys use the host's network. Only the node can reach it.
 * Each Gateway has its own, outside of 127.0.0.0/16, so that several can use the same port number on one node.
 */
export function loopbackOf({ namespace, name }: Proxy): string {
  const hash = createHash("sha256").update(`${namespace}/${name}`).digest();
  return [127, ...[0, 1, 2].map((index) => 1 + (hash.readUInt8(index) % 254))].join(".");
}
