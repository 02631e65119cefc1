// Collects the local rate limits of each route table, which has one instance of each for all its routes.
import { type Ir, parseVirtualHostKey } from "../core/ir/index.ts";
import type { Graph, Table } from "../core/lib/index.ts";
import { createFilterLayout, type LimitInstance, limitInstancesOfHost, withSmallClientTable } from "./filters/index.ts";

/** The limits of a route table, by its key. */
export type TableLimits = (routeTable: string) => readonly LimitInstance[];

const limitKey = (host: string, { place, counter }: LimitInstance): string =>
  `${parseVirtualHostKey(host).routeTable} ${place} ${counter}`;

export function createTableLimits(
  graph: Graph,
  ir: Pick<Ir, "virtualHosts" | "smallLimitTables">,
  limitedHosts: Table<unknown>,
): { readonly limitsIn: TableLimits; readonly limitsOfHost: (key: string) => readonly LimitInstance[] } {
  const limits = graph.join("xds limits", {
    keysOf: [limitedHosts],
    compute: (key) => {
      const host = ir.virtualHosts.get(key);
      return host && limitInstancesOfHost(host, createFilterLayout(host));
    },
  });
  const withClientTableSize = (host: string, limit: LimitInstance): LimitInstance =>
    ir.smallLimitTables?.get(`${parseVirtualHostKey(host).routeTable} ${limit.counter}`)
      ? withSmallClientTable(limit)
      : limit;
  // A listener's limit is in each of its hosts. The table reads it once, so that a new host does not rebuild the table.
  const hostsOfLimits = graph.index("xds hosts of limits", limits, (all, host) =>
    all.map((each) => limitKey(host, each)),
  );
  const distinct = graph.map("xds distinct limits", {
    from: hostsOfLimits,
    compute: ([host = ""], key) => {
      const limit = limits.get(host)?.find((each) => limitKey(host, each) === key);
      return limit && withClientTableSize(host, limit);
    },
  });
  const limitsByTable = graph.index("xds limits of tables", distinct, (_, key) => [key.slice(0, key.indexOf(" "))]);
  const limitsIn: TableLimits = (routeTable) =>
    [...(limitsByTable.get(routeTable) ?? [])].flatMap((key) => distinct.get(key) ?? []);
  return { limitsIn, limitsOfHost: (key) => (limits.get(key) ?? []).map((limit) => withClientTableSize(key, limit)) };
}
