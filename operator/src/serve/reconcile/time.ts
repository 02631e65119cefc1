import { type Clock, type Graph, isDue, type Table, tickMs } from "../../core/lib/index.ts";

/**
 * The time as translation sees it. It moves only at a deadline, when some result changes, or when the clock is set
 * back, so that the passing of time causes no other recomputation.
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
  /** No result changes during this term. */
  const term = { fromMs: Date.now(), untilMs: Infinity };
  table.set("now", term.fromMs);
  let cancel: (() => void) | undefined;
  wait();

  function wait(): void {
    cancel?.();
    cancel = clock.after(Math.min(term.untilMs - Date.now(), tickMs), () =>
      isDue(term, Date.now()) ? wake() : wait(),
    );
  }

  return {
    table,
    follow: (deadlines) => {
      const changed = deadlines.watch();
      let hasMoved = false;
      return () => {
        const keys = changed.take();
        for (const key of hasMoved ? deadlines.keys() : keys)
          term.untilMs = Math.min(term.untilMs, deadlines.get(key) ?? Infinity);
        const nowMs = Date.now();
        hasMoved = isDue(term, nowMs);
        if (hasMoved) {
          table.set("now", nowMs);
          Object.assign(term, { fromMs: nowMs, untilMs: Infinity });
        }
        wait();
        return hasMoved;
      };
    },
    close: () => cancel?.(),
  };
}
