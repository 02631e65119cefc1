// Decides which route tables get the fast path, which saves CPU, and which local rate limit then runs in their
// filter chain. Neither may depend on routes or ListenerSets: changing the first drains connections, and the second
// refills the limit. docs/adr/0019-limits-stand-in-the-route-table.md
import {
  type ChainLimit,
  configurationTraits,
  gatewayOfTable,
  isFastPathTableName,
  parseRouteTableKey,
  type RequestFilter,
  type RouteTable,
  routeTableName,
} from "../../../core/ir/index.ts";
import type { Graph, Table } from "../../../core/lib/index.ts";
import { listenerLevelLimitConfig } from "../../../filters/index.ts";
import { anyHost, type HostShares, isWildcard } from "../../attach/index.ts";
import { parentKey } from "../../listener-parents.ts";
import type { GatewaySide } from "../../views.ts";
import { type ChainSources, multipleChainsReason } from "./chains.ts";

type FastTableSources = ChainSources &
  Pick<GatewaySide, "listenerGroups"> & { readonly routeTables: Table<RouteTable>; readonly shares: HostShares };

/** Both results are by the key of a route table. */
export function createFastTables(
  graph: Graph,
  sources: FastTableSources,
): { readonly routeTables: Table<RouteTable>; readonly chainLimits: Table<ChainLimit> } {
  const { listenerGroups, shares } = sources;
  const ownListenersOf = (table: string) =>
    listenerGroups
      .get(parentKey("Gateway", gatewayOfTable(table)))
      ?.listeners.filter((each) => each.routeTable === table) ?? [];
  /** Whether another team's wildcard listener could give the table a second chain, for a host that has an owner. */
  const mayGetSecondChain = (table: string) =>
    parseRouteTableKey(table).httpsListener !== undefined &&
    shares.hasOwners(gatewayOfTable(table)) &&
    ownListenersOf(table).some(({ hostname = anyHost }) => isWildcard(hostname));

  const routeTables = graph.map("routeTablesWithFastPath", {
    from: sources.routeTables,
    compute: (table, key): RouteTable => {
      const { proxy, httpsListener } = parseRouteTableKey(key);
      if (configurationTraits(proxy).parentKind !== "Gateway") return table;
      // ListenerSets can bring thousands of HTTPS listeners, and the entries take memory in each chain.
      if (httpsListener !== undefined && ownListenersOf(key).length === 0) return table;
      return { ...table, name: routeTableName(key, table.discovery, true) };
    },
  });

  const chainLimits = graph.map("chainLimits", {
    from: routeTables,
    compute: ({ name }, key): ChainLimit | undefined => {
      if (!isFastPathTableName(name)) return undefined;
      const lists = ownListenersOf(key).map(({ filters = [] }) => filters);
      // HTTP listeners share a chain. If their own limits competed for it, a new one would refill another.
      const belongsInChain = ({ counter = "" }: RequestFilter) =>
        parseRouteTableKey(key).httpsListener !== undefined ||
        counter.endsWith(` for ${parentKey("Gateway", gatewayOfTable(key))}`);
      // The chain also holds a limit that hosts cannot use, so that most edits that move one change only the hosts.
      const filter = lists.flat().find((each) => belongsInChain(each) && listenerLevelLimitConfig(each));
      if (filter === undefined) return undefined;
      const isFirst = lists.every((list) => list.findLastIndex(({ counter }) => counter === filter.counter) <= 0);
      // Each chain has an instance of its own, so two chains would allow twice the rate.
      const hasOneChain = !mayGetSecondChain(key) && multipleChainsReason(key, sources) === undefined;
      return { filter, isUsed: isFirst && !filter.except && hasOneChain };
    },
  });
  return { routeTables, chainLimits };
}
