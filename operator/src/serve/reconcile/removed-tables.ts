// Tracks the name and filter chain of each removed RouteConfiguration that an Envoy still subscribes to for draining
// connections. `table-successors.ts` gives those connections the routes of the table's successor, or 421.
import {
  type ConfigurationKey,
  type FilterChain,
  type Ir,
  type Listener,
  listenerKey,
  parseResourceUseKey,
  parseRouteTableKey,
  resourceUseKey,
  routeTableKeyOf,
} from "../../core/ir/index.ts";
import type { Clock, Graph, Table } from "../../core/lib/index.ts";
import type { TableSubscriptions } from "../../core/envoy-facts/index.ts";
import type { XdsTables } from "../../xds/index.ts";

/** `chain` is the filter chain that used the table. Undefined if it was removed before this replica started. */
export type RemovedTable = { readonly chain: FilterChain | undefined };

export type RemovedTables = {
  /** Keyed by the table's name in Envoy. */
  readonly table: Table<RemovedTable>;
  /** Call it when the graph has settled. Returns whether it must settle again. */
  readonly sync: () => boolean;
  readonly close: () => void;
};

type RemovedTableOptions = {
  readonly subscriptions: TableSubscriptions | undefined;
  readonly clock: Clock;
  readonly enqueue: (action: () => void) => void;
};

/** How often we check whether a removed table still has subscribers. This leaves an Envoy time to reconnect. */
const subscriberCheckMs = 60_000;

export function createRemovedTables(
  graph: Graph,
  ir: Ir,
  xds: XdsTables,
  { subscriptions, clock, enqueue }: RemovedTableOptions,
): RemovedTables {
  const table = graph.source<RemovedTable>("removed route tables");
  if (subscriptions === undefined) return { table, sync: () => false, close: () => undefined };
  const changedTables = xds.route.watch();
  const changedListeners = ir.listeners.watch();
  const listeners = new Map<string, Listener>();
  const timers = new Map<string, () => void>();

  function retainTable(proxy: ConfigurationKey, name: string, chain: FilterChain | undefined): void {
    const checkSubscribers = () => {
      if (timers.get(name) !== cancel) return;
      if (subscriptions?.has(proxy, name)) retainTable(proxy, name, chain);
      else releaseTable(name);
    };
    const cancel = clock.after(subscriberCheckMs, () => enqueue(checkSubscribers));
    timers.set(name, cancel);
    table.set(name, table.get(name) ?? { chain });
  }

  function releaseTable(name: string): void {
    timers.get(name)?.();
    timers.delete(name);
    table.set(name, undefined);
  }

  /** The previous versions of the listeners that have changed. */
  function takeReplacedListeners(): readonly Listener[] {
    return [...changedListeners.take()].flatMap((key) => {
      const [before, now] = [listeners.get(key), ir.listeners.get(key)];
      if (now === undefined) listeners.delete(key);
      else listeners.set(key, now);
      return before ?? [];
    });
  }

  function sync(): boolean {
    const replaced = takeReplacedListeners();
    const keys = [...changedTables.take()].filter(
      (key) => (xds.route.get(key) === undefined) !== timers.has(parseResourceUseKey(key).name),
    );
    if (keys.length === 0) return false;
    const names = keys.map(parseResourceUseKey);
    // Also look at listeners that have not changed: a table gets a new name when it switches to or from VHDS, while its
    // listener in the IR stays the same.
    const current = new Set(names.flatMap(({ name }) => listeners.get(listenerKeyOfTable(name)) ?? []));
    const chains = new Map(
      [...current, ...replaced].flatMap(({ filterChains }) =>
        filterChains.map((chain) => [chain.http?.routeTable, chain]),
      ),
    );
    for (const { proxy, name } of names) {
      if (timers.has(name)) releaseTable(name);
      else retainTable(proxy, name, chains.get(routeTableKeyOf(name)));
    }
    return true;
  }

  const unsubscribe = subscriptions.onUnknown(({ proxy, name }) =>
    enqueue(() => {
      // A client must not get the routes of another configuration by naming its table.
      if (parseRouteTableKey(name).proxy !== proxy) return;
      if (!timers.has(name) && xds.route.get(resourceUseKey(proxy, name)) === undefined)
        retainTable(proxy, name, undefined);
    }),
  );

  return {
    table,
    sync,
    close: () => {
      unsubscribe();
      for (const cancel of timers.values()) cancel();
    },
  };
}

export function listenerKeyOfTable(name: string): string {
  const { proxy, port } = parseRouteTableKey(routeTableKeyOf(name));
  return listenerKey(proxy, port);
}
