// Chooses the current route table (the successor) whose hosts serve the draining connections of a removed one.
import { anyHost, coversHostname, widerHostnames } from "../../gatewayapi/index.ts";
import {
  type FilterChain,
  type Ir,
  isInEveryPart,
  keyOfPart,
  keysInPart,
  type Listener,
  parseVirtualHostKey,
  partKeyOf,
  routeTableKeyOf,
  routeTablePartName,
  virtualHostKey,
} from "../../core/ir/index.ts";
import { deepEqual, type Graph, type Table } from "../../core/lib/index.ts";
import { listenerKeyOfTable, type RemovedTable } from "./removed-tables.ts";

export type Successor = {
  /** The key of the table that new connections get instead. */
  readonly table: string | undefined;
  /**
   * For each domain, the key of the virtual host that the removed table copies. If the key is undefined, requests for
   * the domain get 421.
   */
  readonly hosts: ReadonlyMap<string, string | undefined>;
};

const always421Successor: Successor = { table: undefined, hosts: new Map([[anyHost, undefined]]) };

export function successorOf(name: string, { chain }: RemovedTable, ir: Ir): Successor {
  const key = routeTableKeyOf(name);
  if (ir.routeTables.get(key) !== undefined) return { table: key, hosts: new Map(hostKeysOfTable(key, ir)) };
  const listener = ir.listeners.get(listenerKeyOfTable(name));
  if (chain?.tls === undefined || listener === undefined) return always421Successor;
  const serverName = serverNameOf(chain);
  const candidates = [serverName, ...widerHostnames(serverName)];
  const [successorChain] = candidates.flatMap((each) => chainsByServerName(listener).get(each) ?? []);
  if (successorChain?.http === undefined || successorChain.tls === undefined) return always421Successor;
  // Open connections have passed only the old listener's check of client certificates, so a listener with a different
  // check cannot serve them.
  if (successorChain.tls.clients !== undefined && !deepEqual(successorChain.tls.clients, chain.tls.clients))
    return always421Successor;
  const table = successorChain.http.routeTable;
  if (serverNameOf(successorChain) === serverName) return { table, hosts: new Map(hostKeysOfTable(table, ir)) };
  // The connections' listener is gone, and one with a wider hostname serves them now. Copy only the hosts that their
  // server name covers, since one wildcard may replace thousands of listeners.
  const hostKeys = ir.virtualHostsOf.get(table);
  const closest = candidates.map((each) => virtualHostKey(table, each)).find((each) => hostKeys?.has(each));
  const coveredHosts = serverName.startsWith("*")
    ? hostKeysOfTable(table, ir).filter(([host]) => coversHostname(serverName, host))
    : [];
  return { table, hosts: new Map([...always421Successor.hosts, [serverName, closest], ...coveredHosts]) };
}

/** Whether a part's table has only changed its form. The old chain then runs today's hosts, and keeps counting its limit. */
export function isPartOfEarlierForm(name: string, ir: Ir): boolean {
  const [key, table] = [keyOfPart(name), ir.routeTables.get(routeTableKeyOf(name))];
  return !!key && !!table && keysInPart(key).length > 0 && routeTablePartName(table.name, key) === name;
}

/** The successor of a removed part of a split table, by its name. All parts of a table share one search. */
export function createPartSuccessors(graph: Graph, ir: Ir, removed: Table<RemovedTable>) {
  const partsOf = graph.index("removed parts", removed, (_, name) => (keyOfPart(name) ? [routeTableKeyOf(name)] : []));
  const grouped = graph.map("successors of split tables", {
    from: partsOf,
    compute: ([name = ""]) => {
      const { table, hosts } = successorOf(name, removed.get(name) ?? { chain: undefined }, ir);
      const byKey = Map.groupBy(hosts, ([host]) => (isInEveryPart(host) ? anyHost : partKeyOf(host)));
      if (ir.routeTables.get(table ?? "")?.hasLargeWildcards) byKey.set(anyHost, [...always421Successor.hosts]);
      return { table, hosts, byKey };
    },
  });
  return (name: string): Successor => {
    const { table, hosts = [], byKey } = grouped.get(routeTableKeyOf(name)) ?? {};
    const keys = keysInPart(keyOfPart(name) ?? "");
    // A part that no key selects stands for the whole table.
    return {
      table,
      hosts: new Map(keys.length === 0 ? hosts : [anyHost, ...keys].flatMap((key) => byKey?.get(key) ?? [])),
    };
  };
}

const hostKeysOfTable = (table: string, ir: Ir) =>
  [...(ir.virtualHostsOf.get(table) ?? [])].toSorted().map((key) => [parseVirtualHostKey(key).host, key] as const);

const serverNameOf = ({ serverNames: [name = anyHost] }: FilterChain): string => name;

const chainIndexCache = new WeakMap<Listener, ReadonlyMap<string, FilterChain>>();

function chainsByServerName(listener: Listener): ReadonlyMap<string, FilterChain> {
  const index =
    chainIndexCache.get(listener) ?? new Map(listener.filterChains.map((chain) => [serverNameOf(chain), chain]));
  chainIndexCache.set(listener, index);
  return index;
}
