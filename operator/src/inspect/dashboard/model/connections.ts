// Finds the backends whose connections fail. An endpoint can be ready and still refuse connections, which shows only in
// Envoy's cluster counters.
import type { BackendItem } from "../items.ts";

type FailureExtent = NonNullable<BackendItem["failing"]>;

/** An Envoy's counts for one cluster: failed connections, and requests that got a connection (`upstream_rq_total`). */
type ConnectionCounts = { failed: number; served: number };

/** The failing clusters, by the name that a cluster has in statistics. */
export type FailingClusters = readonly (readonly [cluster: string, failing: FailureExtent])[];

const counterLinePattern =
  /^envoy_cluster_upstream_(cx_connect_fail|rq_total)\{envoy_cluster_name="([^"]{1,1000})"\} (\d{1,15})$/gm;

/** Reads the counts of one Envoy, in Prometheus' text format. */
export function parseConnectionCounts(text: string): ReadonlyMap<string, ConnectionCounts> {
  const table = new Map<string, ConnectionCounts>();
  for (const [, counter, cluster = "", value] of text.matchAll(counterLinePattern)) {
    const attempts = table.get(cluster) ?? { failed: 0, served: 0 };
    attempts[counter === "rq_total" ? "served" : "failed"] = Number(value);
    table.set(cluster, attempts);
  }
  return table;
}

/**
 * Returns a function that takes the latest counts of each Envoy, and returns the clusters whose connections fail. A
 * cluster stays failing until it serves requests between two calls without a failed connection.
 */
export function createFailureMeter(): (
  envoys: ReadonlyMap<string, ReadonlyMap<string, ConnectionCounts>>,
) => FailingClusters {
  let previousCounts: ReadonlyMap<string, ReadonlyMap<string, ConnectionCounts>> = new Map();
  const failing = new Map<string, FailureExtent>();
  return (envoys) => {
    const deltas = new Map<string, ConnectionCounts>();
    for (const [envoy, table] of envoys)
      for (const [cluster, now] of table) {
        const seen = previousCounts.get(envoy)?.get(cluster);
        // If a count has fallen, the Envoy has restarted and counts from zero again.
        const before = seen && seen.failed <= now.failed && seen.served <= now.served ? seen : { failed: 0, served: 0 };
        const { failed = 0, served = 0 } = deltas.get(cluster) ?? {};
        deltas.set(cluster, {
          failed: failed + now.failed - before.failed,
          served: served + now.served - before.served,
        });
      }
    previousCounts = envoys;
    for (const cluster of failing.keys()) if (!deltas.has(cluster)) failing.delete(cluster);
    for (const [cluster, { failed, served }] of deltas)
      if (failed > 0) failing.set(cluster, served === 0 ? "all" : "some");
      else if (served > 0) failing.delete(cluster);
    return [...failing];
  };
}
