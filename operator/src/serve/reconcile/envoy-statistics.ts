// Helps to poll Envoys' statistics for failures of users' Lua scripts and Wasm plugins, which statuses report.
import type { Table } from "../../core/lib/index.ts";

/** Reads a path with statistics from each Envoy of a configuration, by its name. Undefined if it is silent. */
export type ReadStatistics = (proxy: string, path: string) => ReadonlyMap<string, Promise<string | undefined>>;

export const pollIntervalMs = 5_000;

/** Tracks the user-supplied code in those entries of a table that have any. */
export function followCode<Value, Code>(table: Table<Value>, codeOf: (value: Value) => readonly Code[]) {
  const changes = table.watch();
  const found = new Map<string, readonly Code[]>();
  function update(): void {
    for (const key of changes.take()) {
      const value = table.get(key);
      const own = value === undefined ? [] : codeOf(value);
      if (own.length > 0) found.set(key, own);
      else found.delete(key);
    }
  }
  return { found, update };
}
