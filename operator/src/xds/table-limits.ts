import { type Ir, parseVirtualHostKey } from "../core/ir/index.ts";
import { deepEqual, type Graph } from "../core/lib/index.ts";
import { hasLimits, type Limit, limitsOf } from "./filters/index.ts";

/** The limits of all hosts of a route table, by its key. */
export type TableLimits = (routeTable: string) => readonly Limit[];

export function createTableLimits(graph: Graph, ir: Pick<Ir, "virtualHosts">): TableLimits {
  // Only hosts that have limits get a cell.
  const limitedHosts = graph.index("xds limited hosts", ir.virtualHosts, (host, key) => (hasLimits(host) ? [key] : []));
  const limits = graph.derive("xds limits", {
    keysOf: [limitedHosts],
    compute: (key) => {
      const host = ir.virtualHosts.get(key);
      return host && limitsOf(host);
    },
    equal: deepEqual,
  });
  const limitedHostsOf = graph.index("xds limited hosts of tables", limits, (_, key) => [
    parseVirtualHostKey(key).routeTable,
  ]);
  return (routeTable) => [...(limitedHostsOf.get(routeTable) ?? [])].flatMap((host) => limits.get(host) ?? []);
}
