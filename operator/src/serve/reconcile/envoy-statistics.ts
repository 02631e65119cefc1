// Helps to poll Envoys' statistics for failures of users' Lua scripts and Wasm plugins, which statuses report.
import type { Table } from "../../core/lib/index.ts";

/**
 * Fetches an admin path with statistics from each Envoy of a configuration. Returns the bodies by Envoy name; a body is
 * undefined if that Envoy does not respond.
 */
export type ReadStatistics = (proxy: string, path: string) => ReadonlyMap<string, Promise<string | undefined>>;

export const pollIntervalMs = 5_000;

/**
 * Tracks the user-supplied code in a table. After `update`, `found` has the code of each entry that has any, by key.
 */
export function trackUserCode<Value, Code>(table: Table<Value>, codeOf: (value: Value) => readonly Code[]) {
  const changes = table.watch();
  const found = new Map<string, readonly Code[]>();
  function update(): void {
    for (const key of changes.take()) {
      const value = table.get(key);
      const code = value === undefined ? [] : codeOf(value);
      if (code.length > 0) found.set(key, code);
      else found.delete(key);
    }
  }
  return { found, update };
}
