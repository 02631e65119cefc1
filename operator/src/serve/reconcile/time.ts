import type { Clock, Graph, Table } from "../../core/lib/index.ts";

/** The longest time that one timer waits. The wall clock may jump, and timers do not follow it. */
const maxWaitMs = 3_600_000;

/**
 * The time as translation sees it. It advances only at a deadline, when some result changes, so that the passing of
 * time causes no other recomputation.
 */
export type Time = {
  readonly table: Table<number>;
  /**
   * `deadlines` has the times at which results change. Returns a function to call after each update of the graph, which
   * says whether the graph must settle again.
   */
  readonly follow: (deadlines: Table<number>) => () => boolean;
  readonly close: () => void;
};

export function createTime(graph: Graph, clock: Clock, wake: () => void): Time {
  const table = graph.source<number>("clock");
  table.set("now", Date.now());
  let nextMs = Infinity;
  let cancel: (() => void) | undefined;

  function wait(): void {
    cancel?.();
    if (nextMs === Infinity) return;
    cancel = clock.after(Math.min(nextMs - Date.now(), maxWaitMs), () => (Date.now() < nextMs ? wait() : wake()));
  }

  return {
    table,
    follow: (deadlines) => {
      const changed = deadlines.watch();
      let hasMoved = false;
      return () => {
        const keys = changed.take();
        const beforeMs = nextMs;
        for (const key of hasMoved ? deadlines.keys() : keys) nextMs = Math.min(nextMs, deadlines.get(key) ?? Infinity);
        const nowMs = Date.now();
        hasMoved = nextMs <= nowMs;
        if (hasMoved) {
          table.set("now", nowMs);
          nextMs = Infinity;
        }
        if (nextMs !== beforeMs) wait();
        return hasMoved;
      };
    },
    close: () => cancel?.(),
  };
}
