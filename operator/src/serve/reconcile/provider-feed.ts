import { type ProviderState, providerStateKey } from "../../core/ir/index.ts";
import type { Source, Table } from "../../core/lib/index.ts";
import type { Translation } from "../../gatewayapi/index.ts";
import type { ProviderStore } from "../../providers/index.ts";

export type ProviderFeed = {
  /**
   * Orders the keys that translation wants, and copies their states to its input. Call it when the tables are settled. Returns whether they
   * must be settled again before anything is published.
   */
  readonly sync: () => boolean;
  readonly close: () => void;
};

const valuesOf = <V>(table: Table<V>): readonly V[] =>
  [...table.keys()].map((key) => table.get(key)).filter((value) => value !== undefined);

export function createProviderFeed(
  store: Omit<ProviderStore, "fetchKeys">,
  { providerOrders, classes, mesh }: Translation,
  states: Source<ProviderState>,
  enqueue: (action: () => void) => void,
): ProviderFeed {
  const edits = [providerOrders.watch(), classes.watch(), mesh.watch()];
  const changedStates = states.watch();
  let hasNews = false;

  /**
   * The MeshConfigs' rules for fetching. An HTTPFilter belongs to no GatewayClass, so the rules of all classes and of
   * the mesh apply.
   */
  const policies = () =>
    [...valuesOf(classes).map((view) => view.mesh), ...valuesOf(mesh).map(({ config }) => config)].flatMap(
      (config) => config?.spec?.modules?.fetch ?? [],
    );

  return {
    sync: () => {
      const isEdited = edits.filter((changes) => changes.take().size > 0).length > 0;
      if (!isEdited && !hasNews) return false;
      hasNews = false;
      const orders = valuesOf(providerOrders).flat();
      if (isEdited) store.want(orders, policies());
      const now = new Map(orders.map((order) => [providerStateKey(order), store.state(order)]));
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
