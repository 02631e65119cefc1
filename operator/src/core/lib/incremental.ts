// Incremental computation: the cost of an update depends on the change, not on the size of the cluster.
//
// A graph has three types of tables, all with strings as keys:
//   source   input from outside,
//   derived  a memoized pure function, of each entry of one table (`map`) or of each key of several (`join`);
//            it runs again only if something that it has read has changed,
//   index    groups the keys of another table by values that its entries name, such as routes by Gateway.
//
// A table may read only tables created before it, so one pass in the order of creation updates everything.

import { deepEqual } from "./equal.ts";
import {
  adjustKeyReferences,
  type Cell,
  clearDependencies,
  dirtyFlag,
  type EntryRef,
  getOrCreateCell,
  type IndexGroup,
  type InternalTable,
  keyReference,
  notifyIndexes,
  originsOf,
  refOf,
  setOf,
  writeCell,
} from "./graph-cells.ts";
import { createGraphRepair, type GraphRepair } from "./graph-repair.ts";
import { hasItem, itemsOf, type SmallSet, smallSetOf, withItem } from "./small-set.ts";
import { createStructuralSharing } from "./sharing.ts";

/**
 * A table with string keys. `get` within a derived function records a dependency. `K` restricts the keys, where
 * different ones are easily confused.
 */
export type Table<V, K extends string = string> = {
  readonly name: string;
  /** The value at `key`; undefined if there is none. */
  readonly get: (key: K) => V | undefined;
  /**
   * All keys with a value, in order of insertion. Not recorded as a dependency, so only for use outside derived
   * functions.
   */
  readonly keys: () => Iterable<string>;
  /** The number of keys with a value. Not recorded as a dependency. */
  readonly size: () => number;
  /** Collects the keys whose value changes from now on; `take` returns them and starts again. */
  readonly watch: () => ChangedKeys;
};

type ChangedKeys = { readonly take: () => ReadonlySet<string> };

export type SourceTable<V> = Table<V> & { readonly set: (key: string, value: V | undefined) => void };

type SourceOptions<V> = {
  /**
   * Whether a difference is irrelevant to derived functions. Then the new value is stored and reported to watchers, but
   * nothing is computed again.
   */
  readonly isMoot?: (left: V, right: V) => boolean;
};

type ValueOptions<V> = {
  /**
   * If the new value equals the old one, nothing that depends on it runs again. Default: `deepEqual`. `Object.is` suits
   * a table that passes on the values of another, which has compared them already.
   */
  readonly equal?: (left: V, right: V) => boolean;
  /**
   * Stores equal parts of values only once, which saves memory for many small, similar values. The identity of a part
   * then means nothing.
   */
  readonly sharesParts?: boolean;
};

export type MapOptions<V, From> = ValueOptions<V> & {
  readonly from: Table<From>;
  /** Computes the value for an entry of `from`; undefined means that there is none. Must be pure, and read only from tables. */
  readonly compute: (value: From, key: string) => V | undefined;
};

type DerivedOptions<V> = ValueOptions<V> & {
  /** The derived table has an entry for each key of these tables. It does not depend on their values unless it reads them. */
  readonly keysOf: readonly Table<unknown>[];
  /** Computes the value; undefined means that there is none. Must be pure, and read only from tables. */
  readonly compute: (key: string) => V | undefined;
};

/**
 * Lets `change` set sources while an update is paused, and computes the consequences at once. Entries that the paused
 * update has yet to compute stay queued, so the results may depend on old values until that update ends.
 */
export type PriorityUpdate = (change: () => void) => void;

export type Graph = {
  readonly source: <V>(
    name: string,
    equal?: (left: V, right: V) => boolean,
    options?: SourceOptions<V>,
  ) => SourceTable<V>;
  /** Derives a table from the entries of another. */
  readonly map: <V, From>(name: string, options: MapOptions<V, From>) => Table<V>;
  /** Derives a table from the keys of others. */
  readonly join: <V>(name: string, options: DerivedOptions<V>) => Table<V>;
  /** Groups the keys of `table` by the names that `bucketsOf` returns. The sets are live: do not keep them. */
  readonly index: <V>(
    name: string,
    table: Table<V>,
    bucketsOf: (value: V, key: string) => Iterable<string>,
  ) => Table<ReadonlySet<string>>;
  /** Marks the tables that `create` makes as ones whose computation can be put off, such as statuses. */
  readonly deferrable: <T>(create: () => T) => T;
  /** Updates all tables. */
  readonly settle: () => void;
  /**
   * Updates all tables in slices of about `sliceMs`, and lets the event loop run in between. Meanwhile, set sources
   * only through `onPause`. `defers`: deferrable tables keep their values until a later update.
   */
  readonly settleInSlices: (
    sliceMs: number,
    options?: { readonly defers?: boolean; readonly onPause?: (overtake: PriorityUpdate) => void },
  ) => Promise<void>;
  /** How often derived functions have run, as a measure of work. */
  readonly computations: () => number;
  /** All tables in the order of their creation, for debugging. Call it while no update runs. */
  readonly inspect: () => readonly InspectedTable[];
  readonly repair: GraphRepair;
};

export type InspectedTable = Pick<Table<unknown>, "name" | "get" | "keys" | "size"> & {
  readonly kind: "source" | "derived" | "index";
  /** The entries that gave the table this key, and those that the last computation of its value has read. */
  readonly inputsOf: (key: string) => readonly EntryRef[];
  /** The entries of derived tables whose last computation has read this one. */
  readonly readersOf: (key: string) => readonly EntryRef[];
};

export type GraphOptions = {
  /**
   * Called if a function throws, which is a bug. The update then continues, and its results are not safe to use while
   * `repair.failures` lists any. Without this option, the update throws.
   */
  readonly onError?: (table: string, key: string, error: unknown) => void;
};

const noKeys: ReadonlySet<string> = new Set();

/**
 * Once a computation has read more cells than this, we stop looking for repeated reads: the search would cost more than
 * storing a read twice.
 */
const maxSearchedReads = 32;

export function createGraph(options: GraphOptions = {}): Graph {
  const tables: InternalTable[] = [];
  const busy: boolean[] = [];
  const internals = new WeakMap<object, InternalTable>();
  let reader: Cell | undefined;
  let reads: Cell[] = [];
  let isDeferrable = false;
  let computations = 0;
  let hiddenChanges = 0;
  const errors = new Map<InternalTable, Map<string, unknown>>();

  function noteError(table: InternalTable, key: string, error: unknown): void {
    if (options.onError === undefined) throw error;
    errors.set(table, (errors.get(table) ?? new Map<string, unknown>()).set(key, error));
    options.onError(table.name, key, error);
  }

  function forgetError(table: InternalTable, key: string): void {
    const ofTable = errors.get(table);
    if (ofTable?.delete(key) && ofTable.size === 0) errors.delete(table);
  }

  function internalTableOf(table: Pick<Table<unknown>, "name">): InternalTable {
    const found = internals.get(table);
    if (found === undefined) throw new Error(`table ${table.name} belongs to another graph`);
    return found;
  }

  function makeTable(name: string, kind: InternalTable["kind"], refresh: (cell: Cell) => void): InternalTable {
    const table: InternalTable = {
      name,
      kind,
      rank: tables.length,
      isDeferrable,
      busy,
      cells: new Map(),
      due: [],
      changed: [],
      followers: [],
      indexes: [],
      watchers: [],
      refresh,
      origins: [],
      equal: undefined,
      overrides: undefined,
      held: undefined,
      size: 0,
    };
    tables.push(table);
    busy.push(true);
    return table;
  }

  function read(table: InternalTable, key: string): unknown {
    if (reader === undefined)
      return (table.kind === "source" ? table.overrides?.get(key) : undefined) ?? table.cells.get(key)?.value;
    if (table.rank >= reader.table.rank)
      throw new Error(`${reader.table.name} may not read ${table.name}, which is made after it`);
    // Reading an absent value is a dependency, too: the reader must run again when the value appears.
    const cell = getOrCreateCell(table, key);
    if (reads.length > maxSearchedReads || !reads.includes(cell)) {
      cell.dependents = withItem(cell.dependents, reader);
      reads.push(cell);
    }
    return cell.value;
  }

  function publicTable<V>(table: InternalTable): Table<V> {
    const view: Table<V> = {
      name: table.name,
      get: (key) => read(table, key) as V | undefined,
      keys: () => keysIn(table),
      size: () => table.size,
      watch: () => {
        let pending = new Set<string>();
        table.watchers.push(pending);
        return {
          take: () => {
            if (pending.size === 0) return noKeys;
            const taken = pending;
            pending = new Set();
            table.watchers[table.watchers.indexOf(taken)] = pending;
            return taken;
          },
        };
      },
    };
    internals.set(view, table);
    return view;
  }

  function source<V>(
    name: string,
    equal: (left: V, right: V) => boolean = Object.is,
    { isMoot }: SourceOptions<V> = {},
  ): SourceTable<V> {
    const table = makeTable(name, "source", () => undefined);
    table.equal = equal;
    const set = (key: string, value: V | undefined) => {
      if (table.overrides?.has(key)) {
        table.overrides.set(key, value);
        hiddenChanges++;
        for (const watcher of table.watchers) watcher.add(key);
        return;
      }
      const cell = table.cells.get(key);
      const before = cell?.value as V | undefined;
      if (before === value || (before !== undefined && value !== undefined && equal(before, value))) return;
      if (cell === undefined || before === undefined || value === undefined || isMoot?.(before, value) !== true)
        return writeCell(cell ?? getOrCreateCell(table, key), value);
      cell.value = value;
      for (const watcher of table.watchers) watcher.add(key);
    };
    const view = { ...publicTable<V>(table), set };
    internals.set(view, table);
    return view;
  }

  function join<V>(name: string, { keysOf, compute, equal = deepEqual, sharesParts }: DerivedOptions<V>): Table<V> {
    const keySourceTables = keysOf.map(internalTableOf);
    const share = sharesParts ? createStructuralSharing() : undefined;

    function refresh(cell: Cell): void {
      // Forget what the cell has read. `dirtyFlag` is cleared only afterwards, so that `dropIfUnused` keeps the cell
      // meanwhile.
      clearDependencies(cell);
      if (errors.size > 0) forgetError(table, cell.key);
      const before = cell.value as V | undefined;
      try {
        const after = computeAt(cell);
        cell.state &= ~dirtyFlag;
        if (before === undefined || after === undefined || !(before === after || equal(before, after)))
          writeCell(cell, share && after ? share(after) : after);
      } catch (error) {
        cell.state &= ~dirtyFlag;
        noteError(table, cell.key, error);
      }
    }

    function computeAt(cell: Cell): V | undefined {
      if (table.overrides?.has(cell.key)) return table.overrides.get(cell.key) as V | undefined;
      if (cell.state < keyReference) return undefined;
      reader = cell;
      reads = [];
      try {
        computations++;
        return compute(cell.key);
      } finally {
        cell.dependencies = smallSetOf(reads);
        reader = undefined;
      }
    }

    const table = makeTable(name, "derived", refresh);
    table.equal = equal;
    table.origins.push(...keySourceTables);
    for (const upstream of keySourceTables) {
      upstream.followers.push(table);
      for (const { key, value } of upstream.cells.values())
        if (value !== undefined) adjustKeyReferences(table, key, keyReference);
    }
    return publicTable<V>(table);
  }

  const map = <V, From>(name: string, { from, compute, ...rest }: MapOptions<V, From>): Table<V> =>
    // A key is computed only while `from` has a value for it.
    join(name, { ...rest, keysOf: [from], compute: (key) => compute(from.get(key) as From, key) });

  function index<V>(
    name: string,
    of: Table<V>,
    bucketsOf: (value: V, key: string) => Iterable<string>,
  ): Table<ReadonlySet<string>> {
    const upstream = internalTableOf(of);
    const memberships = new Map<string, SmallSet<string>>();

    function refresh({ key, value: stored }: Cell): void {
      // Look the value up again if the queued cell is empty, since a new cell may have replaced it. Do so too if the
      // grouped table is an index, whose cells hold `IndexGroup` instead of sets.
      const value = upstream.kind === "index" ? of.get(key) : ((stored ?? upstream.cells.get(key)?.value) as V);
      const before = memberships.get(key);
      let after: SmallSet<string>;
      if (errors.size > 0) forgetError(table, key);
      try {
        if (value !== undefined) for (const bucket of bucketsOf(value, key)) after = withItem(after, bucket);
      } catch (error) {
        return noteError(table, key, error);
      }
      if (before === after) return;
      for (const bucket of itemsOf(before)) if (!hasItem(after, bucket)) removeFromBucket(bucket, key);
      for (const bucket of itemsOf(after)) if (!hasItem(before, bucket)) addToBucket(bucket, key);
      if (after === undefined) memberships.delete(key);
      else memberships.set(key, after);
    }

    function addToBucket(bucket: string, key: string): void {
      const cell = getOrCreateCell(table, bucket);
      const members = cell.value as IndexGroup | undefined;
      writeCell(cell, members === undefined ? key : setOf(members).add(key));
    }

    function removeFromBucket(bucket: string, key: string): void {
      const cell = getOrCreateCell(table, bucket);
      const members = setOf(cell.value as IndexGroup);
      members.delete(key);
      writeCell(cell, members.size === 0 ? undefined : members);
    }

    const table = makeTable(name, "index", refresh);
    // An index depends on every change of a value, not only on added and removed keys.
    upstream.indexes.push(table);
    table.origins.push(upstream);
    for (const cell of upstream.cells.values()) if (cell.value !== undefined) table.due.push(cell);
    const stored = publicTable<IndexGroup>(table);
    const get = (bucket: string) => {
      const members = stored.get(bucket);
      return members === undefined ? undefined : setOf(members);
    };
    const view = { ...stored, get };
    internals.set(view, table);
    return view;
  }

  /** Does the work that is due, until `performance.now()` passes the deadline. Returns whether it is done. */
  function recomputeDirtyCells(defers: boolean, deadline?: number): boolean {
    for (let rank = busy.indexOf(true); rank !== -1; rank = busy.indexOf(true, rank + 1)) {
      const table = tables[rank];
      if (table === undefined || (defers && table.isDeferrable)) continue;
      // `due` does not grow during this loop: only earlier tables add cells to it, and they are finished.
      let done = 0;
      try {
        for (const cell of table.due) {
          done++;
          table.refresh(cell);
          if (deadline !== undefined && performance.now() >= deadline) return false;
        }
      } finally {
        table.due = table.due.slice(done);
      }
      if (table.changed.length > 0) notifyIndexes(table);
      busy[rank] = false;
    }
    return true;
  }

  const overtake: PriorityUpdate = (change) => {
    const waiting = tables.map((table) => ({ table, due: table.due.splice(0), changed: table.changed.splice(0) }));
    try {
      change();
      recomputeDirtyCells(true);
    } finally {
      for (const { table, due, changed } of waiting) {
        table.due = due.concat(table.due);
        table.changed = changed.concat(table.changed);
        busy[table.rank] = table.due.length + table.changed.length > 0;
      }
    }
  };

  return {
    repair: createGraphRepair(tables, errors, internalTableOf, () => computations + hiddenChanges),
    source,
    map,
    join,
    index,
    deferrable: (create) => {
      isDeferrable = true;
      try {
        return create();
      } finally {
        isDeferrable = false;
      }
    },
    settle: () => void recomputeDirtyCells(false),
    settleInSlices: async (sliceMs, { defers = false, onPause } = {}) => {
      while (!recomputeDirtyCells(defers, performance.now() + sliceMs)) {
        await new Promise<void>((resolve) => setImmediate(resolve));
        onPause?.(overtake);
      }
    },
    computations: () => computations,
    inspect: () => tables.map((table) => inspectTable(table)),
  };
}

function* keysIn({ kind, cells, overrides }: InternalTable): Generator<string> {
  const real = kind === "source" ? overrides : undefined;
  for (const [key, cell] of cells) if (cell.value !== undefined && !real?.has(key)) yield key;
  for (const [key, value] of real ?? []) if (value !== undefined) yield key;
}

/** Reads only what the graph keeps for its updates, so that debugging support costs no memory. */
function inspectTable(table: InternalTable): InspectedTable {
  const { name, kind, cells } = table;
  const membersAt = (key: string) => setOf((cells.get(key)?.value as IndexGroup | undefined) ?? new Set());
  const refsOf = (found: Iterable<Cell>) => [...new Set(found)].map(refOf);
  function inputsOf(key: string): readonly EntryRef[] {
    const cell = cells.get(key);
    return cell === undefined ? [] : refsOf([...originsOf(cell), ...itemsOf(cell.dependencies)]);
  }
  return {
    name,
    kind,
    get: (key) => (kind === "index" && cells.get(key)?.value !== undefined ? membersAt(key) : cells.get(key)?.value),
    keys: () => keysIn(table),
    size: () => table.size,
    inputsOf,
    readersOf: (key) => refsOf(itemsOf(cells.get(key)?.dependents)),
  };
}
