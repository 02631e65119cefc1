// A feed tells a store what to download (modules, GeoIP databases, or the JWKS of identity providers), and copies the
// results into an input table of translation. Stores fetch outside of the reconcile loop: core/lib/fetch-store.ts
import { type ProviderState, providerStateKey } from "../../core/ir/index.ts";
import type { SourceTable, Table } from "../../core/lib/index.ts";
import type { ExtensionPlans, Translation } from "../../gatewayapi/index.ts";
import {
  databaseKey,
  type WantedDatabase,
  type DatabaseState,
  type DatabaseStore,
  type ModuleState,
  type ModuleStore,
} from "../../modules/index.ts";
import type { ProviderStore } from "../../providers/index.ts";

export type Feed = {
  /**
   * Tells the store what translation wants, and copies the states to its input. Call it when the tables are settled. Returns the
   * keys whose states have changed; if there are any, the tables must be settled again before anything is published.
   */
  readonly sync: () => ReadonlySet<string>;
  readonly close: () => void;
};

/** Tells one store what is wanted, and reads its states. */
export type FeedSource<State> = {
  /** The tables that `want` reads. */
  readonly inputs: readonly Table<unknown>[];
  /** Returns a function that reads the states of what is now wanted. */
  readonly want: () => () => ReadonlyMap<string, State>;
  readonly onChange: (listener: () => void) => () => void;
};

export function createFeed<State>(
  source: FeedSource<State>,
  states: SourceTable<State>,
  enqueue: (action: () => void) => void,
): Feed {
  const inputWatchers = source.inputs.map((table) => table.watch());
  const changedStates = states.watch();
  let hasStoreChanged = false;
  let readStates = (): ReadonlyMap<string, State> => new Map();
  return {
    sync: () => {
      const isEdited = inputWatchers.filter((changes) => changes.take().size > 0).length > 0;
      if (isEdited) readStates = source.want();
      if (isEdited || hasStoreChanged) {
        hasStoreChanged = false;
        const currentStates = readStates();
        for (const key of new Set([...states.keys(), ...currentStates.keys()])) states.set(key, currentStates.get(key));
      }
      return changedStates.take();
    },
    close: source.onChange(() => enqueue(() => void (hasStoreChanged = true))),
  };
}

const valuesOf = <V>(table: Table<V>): readonly V[] =>
  [...table.keys()].map((key) => table.get(key)).filter((value) => value !== undefined);

/** The states of an extension's module are keyed by the GatewayClass, since each class has its own rules. */
export function moduleFeedSource(
  store: ModuleStore,
  plans: ExtensionPlans,
): FeedSource<ReadonlyMap<string, ModuleState>> {
  const desiredModulesOf = (key: string) =>
    [...(plans.get(key) ?? [])].flatMap(([className, plan]) =>
      plan.kind === "valid" && plan.wanted ? [{ id: `${className} ${key}`, key, className, wanted: plan.wanted }] : [],
    );
  const statesOf = (modules: ReturnType<typeof desiredModulesOf>) =>
    new Map<string, ModuleState>(
      modules.map(({ id, className }) => [className, store.state(id) ?? { kind: "pending" }]),
    );
  function want() {
    const all = [...plans.keys()].flatMap(desiredModulesOf);
    store.want(new Map(all.map(({ id, wanted }) => [id, wanted])));
    return () => new Map([...Map.groupBy(all, ({ key }) => key)].map(([key, modules]) => [key, statesOf(modules)]));
  }
  return { inputs: [plans], want, onChange: (listener) => store.onChange(listener) };
}

export function databaseFeedSource(
  store: DatabaseStore,
  table: Table<readonly WantedDatabase[]>,
): FeedSource<DatabaseState> {
  function want() {
    const all = valuesOf(table).flat();
    store.want(all);
    return () => new Map(all.map((each) => [databaseKey(each), store.state(each)]));
  }
  return { inputs: [table], want, onChange: (listener) => store.onChange(listener) };
}

export function providerFeedSource(
  store: Omit<ProviderStore, "fetchKeys">,
  { providerOrders: providers, classes, mesh }: Translation,
): FeedSource<ProviderState> {
  /** An HTTPFilter belongs to no GatewayClass, so the rules for fetching of all classes and of the mesh apply. */
  const policies = () =>
    [...valuesOf(classes).map((view) => view.mesh), ...valuesOf(mesh).map(({ config }) => config)].flatMap(
      (config) => config?.spec?.modules?.fetch ?? [],
    );
  function want() {
    const all = valuesOf(providers).flat();
    store.want(all, policies());
    return () => new Map(all.map((each) => [providerStateKey(each), store.state(each)]));
  }
  return { inputs: [providers, classes, mesh], want, onChange: (listener) => store.onChange(listener) };
}
