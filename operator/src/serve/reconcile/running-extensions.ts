import type { Listener, TrafficExtension } from "../../core/ir/index.ts";
import type { Source, Table } from "../../core/lib/index.ts";

/** Returns a function that notes which extensions each listener runs. The graph need not settle again after it. */
export function followRunningExtensions(
  listeners: Table<Listener>,
  running: Source<readonly TrafficExtension[]>,
): () => void {
  const changed = listeners.watch();
  return () => {
    for (const key of changed.take()) {
      const listener = listeners.get(key);
      running.set(key, listener && (listener.extensions ?? []));
    }
  };
}
