import type { Source, Table } from "../../core/lib/index.ts";
import { databaseKey, type DatabaseOrder, type DatabaseState, type DatabaseStore } from "../../modules/index.ts";

export type DatabaseFeed = {
  /** Orders the databases that classes name, and copies their states to translation. Returns whether the tables must be settled again. */
  readonly sync: () => boolean;
  readonly close: () => void;
};

export function createDatabaseFeed(
  store: DatabaseStore,
  databaseOrders: Table<readonly DatabaseOrder[]>,
  states: Source<DatabaseState>,
  enqueue: (action: () => void) => void,
): DatabaseFeed {
  const [edits, changedStates] = [databaseOrders.watch(), states.watch()];
  let hasNews = false;
  return {
    sync: () => {
      const isEdited = edits.take().size > 0;
      if (!isEdited && !hasNews) return false;
      hasNews = false;
      const orders = [...databaseOrders.keys()].flatMap((className) => databaseOrders.get(className) ?? []);
      if (isEdited) store.want(orders);
      const now = new Map(orders.map((order) => [databaseKey(order), store.state(order)]));
      for (const key of new Set([...states.keys(), ...now.keys()])) states.set(key, now.get(key));
      return changedStates.take().size > 0;
    },
    close: store.onChange(() =>
      enqueue(() => {
        hasNews = true;
      }),
    ),
  };
}
