import { type Ir, parseVirtualHostKey, type VirtualHost } from "../core/ir/index.ts";
import type { Graph, Table } from "../core/lib/index.ts";
import { currentLayout, earlierLayout, type Limit, limitsOf } from "./filters/index.ts";

/** The limits of all hosts of a route table, by its key. `isEarlier`: for the filter chain of an earlier release. */
export type TableLimits = (routeTable: string, isEarlier?: boolean) => readonly Limit[];

export function createTableLimits(
  graph: Graph,
  ir: Pick<Ir, "virtualHosts">,
  limitedHosts: Table<unknown>,
): { readonly limitsIn: TableLimits; readonly limitsOfHost: (key: string) => readonly Limit[] } {
  const limitsAt = (key: string, layoutOf: (host: VirtualHost) => Parameters<typeof limitsOf>[1]) => {
    const host = ir.virtualHosts.get(key);
    return host && limitsOf(host, layoutOf(host));
  };
  const limits = graph.join("xds limits", {
    keysOf: [limitedHosts],
    compute: (key) => limitsAt(key, currentLayout),
  });
  const limitedHostsOf = graph.index("xds limited hosts of tables", limits, (_, key) => [
    parseVirtualHostKey(key).routeTable,
  ]);
  const limitsIn: TableLimits = (routeTable, isEarlier = false) =>
    [...(limitedHostsOf.get(routeTable) ?? [])].flatMap(
      (host) => (isEarlier ? limitsAt(host, () => earlierLayout) : limits.get(host)) ?? [],
    );
  return { limitsIn, limitsOfHost: (key) => limits.get(key) ?? [] };
}
