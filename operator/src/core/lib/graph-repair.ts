// Lets the owner of a graph find the entries whose functions throw, and try other values until none does.
import {
  type Cell,
  type EntryRef,
  getOrCreateCell,
  type InternalTable,
  markDirty,
  originsOf,
  refOf,
  writeCell,
} from "./graph-cells.ts";
import { itemsOf } from "./small-set.ts";

/** What we need of a `Table`. */
type TableOf<V> = { readonly name: string; readonly get: (key: string) => V | undefined };

/** An entry whose function has thrown. It keeps its last value or groups, so nothing that follows can be trusted. */
export type Failure = {
  readonly table: string;
  readonly rank: number;
  readonly key: string;
  readonly error: unknown;
  readonly isDeferrable: boolean;
  /** The entry itself or, in an index, the entry that it has failed to group. */
  readonly entry: EntryRef;
};

/** The means to deal with functions that throw. Use them between updates. */
export type GraphRepair = {
  /** The entries whose last computation has thrown, by rank and key. */
  readonly failures: () => readonly Failure[];
  /** Lets the next update compute these entries again. */
  readonly retry: () => void;
  /**
   * Puts a value in place of an entry's own, until the returned function is called. In a source, only derived tables
   * see the difference: other code still reads and sets the real value.
   */
  readonly override: <V>(table: TableOf<V>, key: string, value: V | undefined) => () => void;
  /** Hides changes from watchers, until the returned function is called. They then learn only of those that remain. */
  readonly holdWatchers: () => () => void;
  /** Grows with each computation, and with each change of an overridden source. */
  readonly activity: () => number;
  readonly rankOf: (table: TableOf<unknown>) => number;
  /** The entry and all that it follows from, nearest first. `keys` follows only the entries that give tables their keys. */
  readonly ancestorsOf: (entry: EntryRef, by: "keys" | "reads") => Generator<EntryRef>;
  readonly readersOf: (entry: EntryRef) => readonly EntryRef[];
};

export function createGraphRepair(
  tables: readonly InternalTable[],
  errors: ReadonlyMap<InternalTable, ReadonlyMap<string, unknown>>,
  internalTableOf: (table: TableOf<unknown>) => InternalTable,
  activity: () => number,
): GraphRepair {
  const cellAt = ({ rank, key }: EntryRef) => tables[rank]?.cells.get(key);
  return {
    failures: () =>
      [...errors].flatMap(([table, byKey]) => failuresIn(table, byKey)).sort((left, right) => left.rank - right.rank),
    retry: () => {
      for (const [table, byKey] of errors) for (const key of byKey.keys()) queueAgain(table, key);
    },
    override: (table, key, value) => override(internalTableOf(table), key, value),
    holdWatchers: () => holdWatchers(tables),
    activity,
    rankOf: (table) => internalTableOf(table).rank,
    ancestorsOf: (entry, by) => ancestorsOf(cellAt(entry), by),
    readersOf: (entry) => [...itemsOf(cellAt(entry)?.dependents)].map(refOf),
  };
}

function failuresIn(table: InternalTable, errors: ReadonlyMap<string, unknown>): Failure[] {
  const { name, rank, kind, isDeferrable, origins } = table;
  return [...errors.keys()].sort().map((key) => {
    const entry = { rank: kind === "index" ? (origins[0]?.rank ?? rank) : rank, key };
    return { table: name, rank, key, error: errors.get(key), isDeferrable, entry };
  });
}

function queueAgain(table: InternalTable, key: string): void {
  if (table.kind !== "index") return markDirty(getOrCreateCell(table, key));
  table.due.push(...table.origins.flatMap(({ cells }) => cells.get(key) ?? []));
  table.busy[table.rank] = true;
}

function override(table: InternalTable, key: string, value: unknown): () => void {
  const overrides = (table.overrides ??= new Map());
  if (overrides.has(key)) throw new Error(`${key} in ${table.name} is overridden already`);
  const isSource = table.kind === "source";
  const update = (next: unknown) =>
    isSource ? writeCell(getOrCreateCell(table, key), next) : markDirty(getOrCreateCell(table, key));
  overrides.set(key, isSource ? table.cells.get(key)?.value : value);
  update(value);
  return () => {
    const real = overrides.get(key);
    overrides.delete(key);
    update(real);
  };
}

function holdWatchers(tables: readonly InternalTable[]): () => void {
  const watched = tables.filter(({ watchers }) => watchers.length > 0);
  for (const table of watched) table.held = new Map();
  return () => {
    for (const table of watched) {
      const { held = [], cells, equal, kind, watchers } = table;
      table.held = undefined;
      // Only overrides have changed a source.
      if (kind === "source") continue;
      for (const [key, before] of held) {
        const after = cells.get(key)?.value;
        const isSame =
          before === undefined || after === undefined
            ? before === after
            : equal && Reflect.apply(equal, undefined, [before, after]);
        if (!isSame) for (const watcher of watchers) watcher.add(key);
      }
    }
  };
}

function* ancestorsOf(start: Cell | undefined, by: "keys" | "reads"): Generator<EntryRef> {
  const found = new Set(start && [start]);
  for (const cell of found) {
    yield refOf(cell);
    for (const origin of originsOf(cell)) found.add(origin);
    if (by === "reads") for (const dependency of itemsOf(cell.dependencies)) found.add(dependency);
  }
}
