import { type Ir, parseVirtualHostKey } from "../core/ir/index.ts";
import type { Graph, Table } from "../core/lib/index.ts";
import { currentLayout, type Limit, limitsOf } from "./filters/index.ts";

/** The limits of all hosts of a route table, by its key. Only released programs pass `isEarlier`: see `compat/xds.ts`. */
export type TableLimits = (routeTable: string, isEarlier?: boolean) => readonly Limit[];

export function createTableLimits(
  graph: Graph,
  ir: Pick<Ir, "virtualHosts">,
  limitedHosts: Table<unknown>,
): { readonly limitsIn: TableLimits; readonly limitsOfHost: (key: string) => readonly Limit[] } {
  const limits = graph.join("xds limits", {
    keysOf: [limitedHosts],
    compute: (key) => {
      const host = ir.virtualHosts.get(key);
      return host && limitsOf(host, currentLayout(host));
    },
  });
  const limitedHostsOf = graph.index("xds limited hosts of tables", limits, (_, key) => [
    parseVirtualHostKey(key).routeTable,
  ]);
  const limitsIn: TableLimits = (routeTable) =>
    [...(limitedHostsOf.get(routeTable) ?? [])].flatMap((host) => limits.get(host) ?? []);
  return { limitsIn, limitsOfHost: (key) => limits.get(key) ?? [] };
}
