// Incremental computation: the cost of an update depends on the change, not on the size of the cluster.
//
// A graph has three types of tables, all with strings as keys:
//   source   input from outside,
//   derived  a memoized pure function of a key; it runs again only if something that it has read has changed,
//   index    groups the keys of another table by values that its entries name, such as routes by Gateway.
//
// A table may read only tables created before it, so one pass in the order of creation updates everything.

import { type Few, hasItem, itemsOf, withItem, withoutItem } from "./few.ts";
import { createSharing } from "./sharing.ts";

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
  readonly watch: () => Changes;
};

export type Changes = { readonly take: () => ReadonlySet<string> };

export type Source<V> = Table<V> & { readonly set: (key: string, value: V | undefined) => void };

export type SourceOptions<V> = {
  /**
   * Whether a difference is irrelevant to derived functions. Then the new value is stored and reported to watchers, but
   * nothing is computed again.
   */
  readonly isMoot?: (left: V, right: V) => boolean;
};

export type DerivedOptions<V> = {
  /** This table has the keys of these tables. */
  readonly keysOf: readonly Table<unknown>[];
  /** Computes the value; undefined means that there is none. Must be pure, and read only from tables. */
  readonly compute: (key: string) => V | undefined;
  /** If the new value equals the old one, nothing that depends on it runs again. Default: identity. */
  readonly equal?: (left: V, right: V) => boolean;
  /** For many small, similar values: equal parts are stored once, so the identity of a part means nothing. */
  readonly sharesParts?: boolean;
};

export type Graph = {
  readonly source: <V>(name: string, equal?: (left: V, right: V) => boolean, options?: SourceOptions<V>) => Source<V>;
  readonly derive: <V>(name: string, options: DerivedOptions<V>) => Table<V>;
  /** Groups the keys of `table` by the names that `bucketsOf` returns. The sets are live: do not keep them. */
  readonly index: <V>(
    name: string,
    table: Table<V>,
    bucketsOf: (value: V, key: string) => Iterable<string>,
  ) => Table<ReadonlySet<string>>;
  /** Updates all tables. */
  readonly settle: () => void;
  /**
   * Updates all tables in slices of about `sliceMs`, and lets the event loop run in between. Do not set sources
   * meanwhile.
   */
  readonly settleInSlices: (sliceMs: number) => Promise<void>;
  /** How often derived functions have run, as a measure of work. */
  readonly computations: () => number;
};

export type GraphOptions = {
  /** Called if a derived function throws, which is a bug. Its last value stays, and the update continues. */
  readonly onError?: (table: string, key: string, error: unknown) => void;
};

/** A key of a table. `dependents` have read it; `dependencies` are what it was computed from. */
type Cell = {
  readonly table: InternalTable;
  readonly key: string;
  value: unknown;
  dependents: Few<Cell>;
  dependencies: Few<Cell>;
};

type InternalTable = {
  readonly name: string;
  readonly rank: number;
  readonly cells: Map<string, Cell>;
  readonly dirty: Set<string>;
  readonly followers: InternalTable[];
  readonly watchers: Set<string>[];
  readonly refresh: (key: string) => void;
  size: number;
};

/** Most groups of an index have one key, and a `Set` takes 200 bytes. */
type Members = string | Set<string>;

const setOf = (members: Members): Set<string> => (typeof members === "string" ? new Set([members]) : members);

const nothing: ReadonlySet<string> = new Set();

export function createGraph(options: GraphOptions = {}): Graph {
  const tables: InternalTable[] = [];
  const internals = new WeakMap<object, InternalTable>();
  let reader: Cell | undefined;
  let computations = 0;

  function internal(table: Table<unknown>): InternalTable {
    const found = internals.get(table);
    if (found === undefined) throw new Error(`table ${table.name} belongs to another graph`);
    return found;
  }

  function makeTable(name: string, refresh: (key: string) => void): InternalTable {
    const table: InternalTable = {
      name,
      rank: tables.length,
      cells: new Map(),
      dirty: new Set(),
      followers: [],
      watchers: [],
      refresh,
      size: 0,
    };
    tables.push(table);
    return table;
  }

  function cellOf(table: InternalTable, key: string): Cell {
    let cell = table.cells.get(key);
    if (cell === undefined) {
      cell = { table, key, value: undefined, dependents: undefined, dependencies: undefined };
      table.cells.set(key, cell);
    }
    return cell;
  }

  function read(table: InternalTable, key: string): unknown {
    if (reader === undefined) return table.cells.get(key)?.value;
    if (table.rank >= reader.table.rank)
      throw new Error(`${reader.table.name} may not read ${table.name}, which is made after it`);
    // Reading an absent value is a dependency, too: the reader must run again when the value appears.
    const cell = cellOf(table, key);
    cell.dependents = withItem(cell.dependents, reader);
    reader.dependencies = withItem(reader.dependencies, cell);
    return cell.value;
  }

  /** Stores a value and marks its dependents. The value may be the same object with new content, as in an index. */
  function write(table: InternalTable, key: string, value: unknown): void {
    const cell = cellOf(table, key);
    const appeared = cell.value === undefined && value !== undefined;
    const vanished = cell.value !== undefined && value === undefined;
    if (cell.value === undefined && value === undefined) return dropIfUnused(cell);
    cell.value = value;
    if (appeared) table.size++;
    if (vanished) table.size--;
    for (const watcher of table.watchers) watcher.add(key);
    for (const follower of table.followers) if (appeared || vanished) follower.dirty.add(key);
    for (const { table: reading, key: at } of itemsOf(cell.dependents)) reading.dirty.add(at);
    dropIfUnused(cell);
  }

  function dropIfUnused({ table, key, value, dependents, dependencies }: Cell): void {
    if (value === undefined && dependents === undefined && dependencies === undefined) table.cells.delete(key);
  }

  function release(cell: Cell): void {
    for (const dependency of itemsOf(cell.dependencies)) {
      dependency.dependents = withoutItem(dependency.dependents, cell);
      dropIfUnused(dependency);
    }
    cell.dependencies = undefined;
  }

  function publicTable<V>(table: InternalTable): Table<V> {
    const view: Table<V> = {
      name: table.name,
      get: (key) => read(table, key) as V | undefined,
      keys: function* () {
        for (const [key, cell] of table.cells) if (cell.value !== undefined) yield key;
      },
      size: () => table.size,
      watch: () => {
        let pending = new Set<string>();
        table.watchers.push(pending);
        return {
          take: () => {
            if (pending.size === 0) return nothing;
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
  ): Source<V> {
    const table = makeTable(name, () => undefined);
    const set = (key: string, value: V | undefined) => {
      const cell = table.cells.get(key);
      const before = cell?.value as V | undefined;
      if (before === value || (before !== undefined && value !== undefined && equal(before, value))) return;
      if (cell === undefined || before === undefined || value === undefined || isMoot?.(before, value) !== true)
        return write(table, key, value);
      cell.value = value;
      for (const watcher of table.watchers) watcher.add(key);
    };
    const view = { ...publicTable<V>(table), set };
    internals.set(view, table);
    return view;
  }

  function derive<V>(name: string, { keysOf, compute, equal = Object.is, sharesParts }: DerivedOptions<V>): Table<V> {
    const followed = keysOf.map(internal);
    const share = sharesParts ? createSharing() : undefined;
    const isWanted = (key: string) => followed.some((table) => table.cells.get(key)?.value !== undefined);

    function refresh(key: string): void {
      const cell = cellOf(table, key);
      release(cell);
      if (!isWanted(key)) return write(table, key, undefined);
      const before = cell.value as V | undefined;
      let after: V | undefined;
      reader = cell;
      try {
        computations++;
        after = compute(key);
      } catch (error) {
        if (options.onError === undefined) throw error;
        options.onError(name, key, error);
        after = before;
      } finally {
        reader = undefined;
      }
      if (before === undefined || after === undefined || !(before === after || equal(before, after)))
        write(table, key, share && after ? share(after) : after);
    }

    const table = makeTable(name, refresh);
    for (const upstream of followed) {
      upstream.followers.push(table);
      for (const [key, cell] of upstream.cells) if (cell.value !== undefined) table.dirty.add(key);
    }
    return publicTable<V>(table);
  }

  function index<V>(
    name: string,
    of: Table<V>,
    bucketsOf: (value: V, key: string) => Iterable<string>,
  ): Table<ReadonlySet<string>> {
    const upstream = internal(of);
    const memberships = new Map<string, Few<string>>();

    function refresh(key: string): void {
      const value = of.get(key);
      const before = memberships.get(key);
      let after: Few<string>;
      if (value !== undefined) for (const bucket of bucketsOf(value, key)) after = withItem(after, bucket);
      for (const bucket of itemsOf(before)) if (!hasItem(after, bucket)) leave(bucket, key);
      for (const bucket of itemsOf(after)) if (!hasItem(before, bucket)) join(bucket, key);
      if (after === undefined) memberships.delete(key);
      else memberships.set(key, after);
    }

    function join(bucket: string, key: string): void {
      const members = table.cells.get(bucket)?.value as Members | undefined;
      write(table, bucket, members === undefined ? key : setOf(members).add(key));
    }

    function leave(bucket: string, key: string): void {
      const members = setOf(table.cells.get(bucket)?.value as Members);
      members.delete(key);
      write(table, bucket, members.size === 0 ? undefined : members);
    }

    const table = makeTable(name, refresh);
    // An index depends on every change of a value, not only on added and removed keys, so it watches the table.
    upstream.watchers.push(table.dirty);
    for (const [key, cell] of upstream.cells) if (cell.value !== undefined) table.dirty.add(key);
    const stored = publicTable<Members>(table);
    const get = (bucket: string) => {
      const members = stored.get(bucket);
      return members === undefined ? undefined : setOf(members);
    };
    const view = { ...stored, get };
    internals.set(view, table);
    return view;
  }

  function* steps(): Generator<void> {
    for (const table of tables) {
      // Most of the hundreds of tables have nothing to update.
      if (table.dirty.size === 0) continue;
      // Only earlier tables mark keys here, and they are finished, so the set does not grow during the loop.
      for (const key of table.dirty) {
        table.dirty.delete(key);
        table.refresh(key);
        yield;
      }
    }
  }

  return {
    source,
    derive,
    index,
    settle: () => {
      for (const _ of steps());
    },
    settleInSlices: async (sliceMs) => {
      let started = performance.now();
      for (const _ of steps()) {
        if (performance.now() - started < sliceMs) continue;
        await new Promise<void>((resolve) => setImmediate(resolve));
        started = performance.now();
      }
    },
    computations: () => computations,
  };
}
