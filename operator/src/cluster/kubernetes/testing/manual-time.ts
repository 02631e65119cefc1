import type { Clock } from "../../../core/lib/index.ts";

/** A clock that tests advance. */
export type ManualTime = Clock & {
  /** Milliseconds since the start. */
  readonly now: () => number;
  /** Runs pending promises without letting time pass. */
  readonly settle: () => Promise<void>;
  /** Lets time pass and runs due timers in order, each with the promises that it starts. */
  readonly advance: (ms: number) => Promise<void>;
  /**
   * Lets time pass without running anything, as when the process is suspended. Due timers run at the next `advance`.
   */
  readonly freeze: (ms: number) => void;
  readonly waiting: () => number;
};

export function createManualTime(): ManualTime {
  const timers = new Set<{ readonly dueMs: number; readonly action: () => void }>();
  let nowMs = 0;

  /** A few turns of the event loop complete chains of promises. */
  async function settle(): Promise<void> {
    for (let turn = 0; turn < 5; turn++) await new Promise<void>((resolve) => setImmediate(resolve));
  }

  return {
    now: () => nowMs,
    settle,
    after: (delayMs, action) => {
      const timer = { dueMs: nowMs + delayMs, action };
      timers.add(timer);
      return () => timers.delete(timer);
    },
    advance: async (ms) => {
      const endMs = nowMs + ms;
      await settle();
      for (;;) {
        const [next] = [...timers].filter(({ dueMs }) => dueMs <= endMs).sort((a, b) => a.dueMs - b.dueMs);
        if (next === undefined) break;
        timers.delete(next);
        nowMs = Math.max(nowMs, next.dueMs);
        next.action();
        await settle();
      }
      nowMs = endMs;
    },
    freeze: (ms) => {
      nowMs += ms;
    },
    waiting: () => timers.size,
  };
}
