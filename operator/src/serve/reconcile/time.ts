import { type Clock, type Graph, isRenewalDue, type Table, tickMs } from "../../core/lib/index.ts";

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
  const stablePeriod = { fromMs: Date.now(), untilMs: Infinity };
  table.set("now", stablePeriod.fromMs);
  let cancel: (() => void) | undefined;
  scheduleWakeUp();

  function scheduleWakeUp(): void {
    cancel?.();
    cancel = clock.after(Math.min(stablePeriod.untilMs - Date.now(), tickMs), () =>
      isRenewalDue(stablePeriod, Date.now()) ? wake() : scheduleWakeUp(),
    );
  }

  return {
    table,
    follow: (deadlines) => {
      const changed = deadlines.watch();
      let hasAdvanced = false;
      return () => {
        const keys = changed.take();
        for (const key of hasAdvanced ? deadlines.keys() : keys)
          stablePeriod.untilMs = Math.min(stablePeriod.untilMs, deadlines.get(key) ?? Infinity);
        const nowMs = Date.now();
        hasAdvanced = isRenewalDue(stablePeriod, nowMs);
        if (hasAdvanced) {
          table.set("now", nowMs);
          Object.assign(stablePeriod, { fromMs: nowMs, untilMs: Infinity });
        }
        scheduleWakeUp();
        return hasAdvanced;
      };
    },
    close: () => cancel?.(),
  };
}
