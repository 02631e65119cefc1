import { type Clock, type Graph, isDue, type Table, tickMs } from "../../core/lib/index.ts";

/**
 * The time as translation sees it. It moves only at a deadline, when some result changes, or when the clock is set
 * back, so that the passing of time causes no other recomputation.
 */
export type TranslationTime = {
  readonly table: Table<number>;
  /**
   * `deadlines` has the times at which results change. Returns a function to call after each update of the graph, which
   * says whether the graph must settle again.
   */
  readonly follow: (deadlines: Table<number>) => () => boolean;
  readonly close: () => void;
};

export function createTranslationTime(graph: Graph, clock: Clock, wake: () => void): TranslationTime {
  const table = graph.source<number>("clock");
  /** No result changes during this period. */
  const period = { fromMs: Date.now(), untilMs: Infinity };
  table.set("now", period.fromMs);
  let cancel: (() => void) | undefined;
  wait();

  function wait(): void {
    cancel?.();
    cancel = clock.after(Math.min(period.untilMs - Date.now(), tickMs), () =>
      isDue(period, Date.now()) ? wake() : wait(),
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
          period.untilMs = Math.min(period.untilMs, deadlines.get(key) ?? Infinity);
        const nowMs = Date.now();
        hasMoved = isDue(period, nowMs);
        if (hasMoved) {
          table.set("now", nowMs);
          Object.assign(period, { fromMs: nowMs, untilMs: Infinity });
        }
        wait();
        return hasMoved;
      };
    },
    close: () => cancel?.(),
  };
}
