import type { EndpointAddress } from "../../core/ir/index.ts";
import type { WeightedCluster } from "../views.ts";

/**
 * Weights are multiplied by this, to limit rounding errors when many endpoints share a backend's weight. 16 maximal
 * weights still fit in 32 bits.
 */
const scale = 100;

/** The discard port of the proxy itself, on which nothing listens: requests to it fail. */
const discard = { address: "127.0.0.1", port: 9 };

/**
 * The endpoints of all backends, with weights that give each backend its share whatever the number of its endpoints. Duplicates are merged,
 * because several Services may select the same pod.
 */
export function weighAddresses(
  { shares, failingWeight }: WeightedCluster,
  addressesOf: (cluster: string) => readonly EndpointAddress[] | undefined,
): readonly EndpointAddress[] {
  const weights = new Map<string, EndpointAddress & { readonly weight: number }>();
  for (const { cluster, weight } of shares) {
    const addresses = addressesOf(cluster) ?? [];
    const ready = addresses.filter(({ isDraining }) => !isDraining).length;
    for (const { address, port, isDraining } of addresses) {
      const key = `${address} ${port}`;
      const share = weight === 0 || isDraining ? 0 : Math.max(1, Math.round((weight * scale) / ready));
      weights.set(key, { address, port, weight: share + (weights.get(key)?.weight ?? 0) });
    }
  }
  // Envoy does not allow a weight of 0.
  const weighed = [...weights.values()].map(
    (each): EndpointAddress => (each.weight > 0 ? each : { ...each, weight: 1, isDraining: true }),
  );
  return failingWeight === 0 ? weighed : [...weighed, { ...discard, weight: failingWeight * scale }];
}

/**
 * Lists the endpoints of a primary and its standbys, each once, with its backend's position as the priority. Topology
 * hints are left out, since they would also need Envoy's priorities.
 */
export function rankAddresses(backends: readonly (readonly EndpointAddress[])[]): readonly EndpointAddress[] {
  const ranked = new Map<string, EndpointAddress>();
  for (const [priority, addresses] of backends.entries())
    for (const { forZones: _zones, forNodes: _nodes, ...endpoint } of addresses) {
      const key = `${endpoint.address} ${endpoint.port}`;
      if (!ranked.has(key)) ranked.set(key, { ...endpoint, priority });
    }
  return [...ranked.values()];
}
