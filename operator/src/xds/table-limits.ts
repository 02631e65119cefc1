import { type Ir, parseVirtualHostKey, type VirtualHost } from "../core/ir/index.ts";
import { deepEqual, type Graph } from "../core/lib/index.ts";
import { currentLayout, earlierLayout, hasLimits, type Limit, limitsOf } from "./filters/index.ts";

/** The limits of all hosts of a route table, by its key. `isEarlier`: for the filter chain of an earlier release. */
export type TableLimits = (routeTable: string, isEarlier?: boolean) => readonly Limit[];

export function createTableLimits(graph: Graph, ir: Pick<Ir, "virtualHosts">): TableLimits {
  // Only hosts that have limits get a cell.
  const limitedHosts = graph.index("xds limited hosts", ir.virtualHosts, (host, key) => (hasLimits(host) ? [key] : []));
  const limitsAt = (key: string, layoutOf: (host: VirtualHost) => Parameters<typeof limitsOf>[1]) => {
    const host = ir.virtualHosts.get(key);
    return host && limitsOf(host, layoutOf(host));
  };
  const limits = graph.derive("xds limits", {
    keysOf: [limitedHosts],
    compute: (key) => limitsAt(key, currentLayout),
    equal: deepEqual,
  });
  const limitedHostsOf = graph.index("xds limited hosts of tables", limits, (_, key) => [
    parseVirtualHostKey(key).routeTable,
  ]);
  return (routeTable, isEarlier = false) =>
    [...(limitedHostsOf.get(routeTable) ?? [])].flatMap(
      (host) => (isEarlier ? limitsAt(host, () => earlierLayout) : limits.get(host)) ?? [],
    );
}
