// The entries of incremental tables, and how a change marks those that depend on it. See `incremental.ts`.
import { itemsOf, type SmallSet, withoutItem } from "./small-set.ts";

/** An entry of a table. `rank` is the table's position in the result of `inspect`. */
export type EntryRef = { readonly rank: number; readonly key: string };

/** A key of a table. `dependents` have read it; `dependencies` are what it was computed from. */
export type Cell = {
  readonly table: InternalTable;
  readonly key: string;
  value: unknown;
  dependents: SmallSet<Cell>;
  dependencies: SmallSet<Cell>;
  /**
   * The flags `dirtyFlag` and `changedFlag`, plus one `keyReference` for each table in `keysOf` that has this key. They
   * are packed into one number, because there are many cells.
   */
  state: number;
};

/** The cell is in `due` of its table. */
export const dirtyFlag = 1;
/** The cell is in `changed` of its table. */
const changedFlag = 2;
export const keyReference = 4;

/**
 * The internal state of a table. Its pending work is in lists of cells, because sets of keys would take a fifth of the
 * startup time with many routes.
 */
export type InternalTable = {
  readonly name: string;
  readonly kind: "source" | "derived" | "index";
  readonly rank: number;
  readonly isDeferrable: boolean;
  /**
   * Flags, by table rank, that say which tables have pending work. All tables of a graph share this array. There are
   * hundreds of tables, and most have no work.
   */
  readonly busy: boolean[];
  readonly cells: Map<string, Cell>;
  /** What `refresh` has to process: the table's own cells or, for an index, the cells of the table that it groups. */
  due: Cell[];
  /** Cells with new values that `indexes` have not processed yet. */
  changed: Cell[];
  readonly followers: InternalTable[];
  readonly indexes: InternalTable[];
  readonly watchers: Set<string>[];
  readonly refresh: (cell: Cell) => void;
  /** The tables that give this one its keys or, for an index, the table that it groups. */
  readonly origins: InternalTable[];
  /** Undefined for an index, whose values change in place. */
  equal: ((left: never, right: never) => boolean) | undefined;
  /** In a derived table, the values that override entries. In a source, the real values of overridden entries. */
  overrides: Map<string, unknown> | undefined;
  /** While watchers are held: the values that the changed entries had before. */
  held: Map<string, unknown> | undefined;
  size: number;
};

/**
 * The keys in one group of an index. A single key is stored bare, since most groups have one and a `Set` takes 200
 * bytes.
 */
export type IndexGroup = string | Set<string>;

export const setOf = (members: IndexGroup): Set<string> => (typeof members === "string" ? new Set([members]) : members);

export const refOf = ({ table, key }: Cell): EntryRef => ({ rank: table.rank, key });

/** The cells that have given a cell its key. */
export function originsOf({ table, key, value }: Cell): readonly Cell[] {
  const members = (): unknown[] => (value instanceof Set ? [...value] : [value ?? []].flat());
  const keys = table.kind === "index" ? members().map(String) : [key];
  return table.origins
    .flatMap(({ cells }) => keys.flatMap((each) => cells.get(each) ?? []))
    .filter((origin) => origin.value !== undefined);
}

export function getOrCreateCell(table: InternalTable, key: string): Cell {
  let cell = table.cells.get(key);
  if (cell === undefined) {
    cell = { table, key, value: undefined, dependents: undefined, dependencies: undefined, state: 0 };
    table.cells.set(key, cell);
  }
  return cell;
}

/** Stores a value and marks its dependents. The value may be the same object with new content, as in an index. */
export function writeCell(cell: Cell, value: unknown): void {
  const { table, key } = cell;
  if (cell.value === undefined && value === undefined) return dropIfUnused(cell);
  const sizeChange = cell.value === undefined ? 1 : value === undefined ? -1 : 0;
  if (table.held === undefined) for (const watcher of table.watchers) watcher.add(key);
  else if (!table.held.has(key)) table.held.set(key, cell.value);
  cell.value = value;
  table.size += sizeChange;
  if (sizeChange !== 0)
    for (const follower of table.followers) adjustKeyReferences(follower, key, sizeChange * keyReference);
  if (cell.dependents !== undefined) for (const dependent of itemsOf(cell.dependents)) markDirty(dependent);
  if (table.indexes.length > 0 && (cell.state & changedFlag) === 0) {
    cell.state |= changedFlag;
    table.changed.push(cell);
    table.busy[table.rank] = true;
  }
  dropIfUnused(cell);
}

export function adjustKeyReferences(table: InternalTable, key: string, change: number): void {
  const cell = getOrCreateCell(table, key);
  cell.state += change;
  markDirty(cell);
}

export function markDirty(cell: Cell): void {
  if ((cell.state & dirtyFlag) !== 0) return;
  cell.state |= dirtyFlag;
  const { due, busy, rank } = cell.table;
  due.push(cell);
  busy[rank] = true;
}

export function notifyIndexes(table: InternalTable): void {
  const { changed } = table;
  table.changed = [];
  for (const index of table.indexes) {
    index.due = index.due.concat(changed);
    index.busy[index.rank] = true;
  }
  for (const cell of changed) {
    cell.state &= ~changedFlag;
    dropIfUnused(cell);
  }
}

function dropIfUnused({ table, key, value, dependents, dependencies, state }: Cell): void {
  if (value === undefined && state === 0 && dependents === undefined && dependencies === undefined)
    table.cells.delete(key);
}

export function clearDependencies(cell: Cell): void {
  if (cell.dependencies === undefined) return;
  for (const dependency of itemsOf(cell.dependencies)) {
    dependency.dependents = withoutItem(dependency.dependents, cell);
    dropIfUnused(dependency);
  }
  cell.dependencies = undefined;
}
