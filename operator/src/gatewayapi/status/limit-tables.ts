// Estimates the memory of the tables in which Envoy keeps a token bucket for each client of a local rate limit. One
// client can fill every table that is keyed by a header, so each counts. Tables by address or identity seldom fill
// together, so they count once. A backstop is a second, shared counter for such limits.
import { gatewayOf, keyOfOrigin, maxHeaders, memoryCosts, type VirtualHost } from "../../core/ir/index.ts";
import { compareText, type Graph, sumOf, type Table } from "../../core/lib/index.ts";
import {
  backstopBuckets,
  localLimitParametersOf,
  nearestBackstopFillTimes,
  trackedClientCountsOf,
} from "../../filters/index.ts";
import { type LimitUse, limitUsesOf, multipleChainsReason } from "../routes/index.ts";
import type { StatusSources } from "./sources.ts";

/** One table of an HTTPFilter, or a backstop's pool in which it counts. */
export type TokenBucketTable = {
  /** The key of the HTTPFilter. */
  readonly filter: string;
  /** Tables with the same name and size are one. */
  readonly name: string;
  readonly bytes: number;
};

/** What a host alone says of a table. */
type BucketTableFacts = Omit<TokenBucketTable, "bytes"> & {
  readonly gateway: string;
  readonly clients: number;
  /** How many of the clients are known by a value as they have sent it, and not by its digest. */
  readonly rawClients?: number;
  /** Its key among the small tables. */
  readonly smallKey?: string;
  /** Set if each filter chain of this route table has a copy. */
  readonly inChainsOf?: string;
  /** Set for a limit of a listener, which the fast path may move into the chain. */
  readonly ofListener?: { readonly routeTable: string; readonly counter: string | undefined };
};

/** A limit has a table of its own, and shares the pools of a backstop: docs/adr/0019-limits-stand-in-the-route-table.md */
function bucketTablesOfLimit(
  { proxy, routeTable, host }: VirtualHost,
  { filter, route, backstop }: LimitUse,
): BucketTableFacts[] {
  const { clients, rawClients } = trackedClientCountsOf(filter);
  if (clients === 0) return [];
  const owner = {
    gateway: gatewayOf(proxy),
    filter: keyOfOrigin(filter.origin),
    ...(route === undefined && { ofListener: { routeTable, counter: filter.counter } }),
  };
  const counting = localLimitParametersOf(filter);
  const isChosen = counting?.keys !== "given";
  const smallKey = `${routeTable} ${filter.counter}`;
  const own = { ...owner, name: isChosen ? smallKey : "given", clients, rawClients };
  // A limit that also runs before TrafficExtensions has another instance in each of Envoy's routes.
  const early = filter.isEarly && isChosen ? [{ ...own, name: `${smallKey} ${host} ${route?.name}` }] : [];
  const pools = (counting ? nearestBackstopFillTimes(counting) : []).map((seconds) => ({
    ...owner,
    name: `${isChosen ? routeTable : "given"} ${backstop} ${counting?.mode} ${seconds}`,
    clients: backstopBuckets.perPool,
    ...(isChosen && { inChainsOf: routeTable }),
  }));
  return [{ ...own, smallKey }, ...early, ...pools];
}

/** Returns a function that gives the tables of a Gateway, by its key. */
export function createBucketTableLookup(
  graph: Graph,
  sources: StatusSources,
): (gateway: string) => readonly TokenBucketTable[] {
  const { virtualHosts, clientSettings, smallLimitTables, chainLimits } = sources;
  function usesChainLimit({ ofListener }: BucketTableFacts): boolean {
    const limit = ofListener && chainLimits.get(ofListener.routeTable);
    return limit?.isUsed === true && limit.filter.counter === ofListener?.counter;
  }
  const described = graph.index("hostsOfDescribedTables", virtualHosts, (host) =>
    limitUsesOf(host).flatMap((use) => bucketTablesOfLimit(host, use).map((table) => JSON.stringify(table))),
  );
  const tables: Table<TokenBucketTable & Pick<BucketTableFacts, "gateway">> = graph.map("limitTables", {
    from: described,
    compute: (_, key) => {
      const table: BucketTableFacts = JSON.parse(key);
      const { gateway, filter, name, clients, rawClients, smallKey, inChainsOf } = table;
      // A limit in the chain has one table as large as a pool, and does not share it with other limits.
      if (usesChainLimit(table))
        return { gateway, filter, name: "given chain", bytes: backstopBuckets.perPool * memoryCosts.limitedClient };
      const count = smallKey && smallLimitTables.get(smallKey) ? backstopBuckets.smallTable : clients;
      const copies = inChainsOf && multipleChainsReason(inChainsOf, sources) ? 2 : 1;
      // Envoy keeps each key twice: in the table, and in the list that orders it by last use.
      const keyBytes = () => 2 * 1024 * (clientSettings.get(gateway)?.maxHeadersKibibytes ?? maxHeaders.kibibytes);
      const bytes = copies * count * memoryCosts.limitedClient + (rawClients ? rawClients * keyBytes() : 0);
      return { gateway, filter, name, bytes };
    },
  });
  const ofGateways = graph.index("limitTablesOfGateways", tables, ({ gateway }) => [gateway]);
  return (gateway) => [...(ofGateways.get(gateway) ?? [])].toSorted().flatMap((key) => tables.get(key) ?? []);
}

export type FilterMemoryShare = { readonly filter: string; readonly bytes: number };

/** What each HTTPFilter takes, the largest first. Filters that share a table have equal parts of it. */
export function memorySharesOf(tables: readonly TokenBucketTable[]): readonly FilterMemoryShare[] {
  const parts = [...Map.groupBy(tables, ({ name, bytes }) => `${bytes} ${name}`).values()].flatMap((same) => {
    const filters = [...new Set(same.map(({ filter }) => filter))];
    return filters.map((filter) => ({ filter, bytes: (same[0]?.bytes ?? 0) / filters.length }));
  });
  return [...Map.groupBy(parts, ({ filter }) => filter)]
    .map(([filter, own]) => ({ filter, bytes: Math.round(sumOf(own, ({ bytes }) => bytes)) }))
    .toSorted((left, right) => right.bytes - left.bytes || compareText(left.filter, right.filter));
}
