/** How long to wait for more changes before a round: not at all when idle, and longer under load, up to `maxMs`. */
export type BatchingDelay = {
  /** Milliseconds from now until the next round may start. */
  readonly delayMs: () => number;
  /** Records how long a round took. */
  readonly ended: (tookMs: number) => void;
};

export function createBatchingDelay(maxMs: number, now: () => number = () => performance.now()): BatchingDelay {
  let lastEndMs = Number.NEGATIVE_INFINITY;
  let lastDurationMs = 0;
  return {
    delayMs: () => {
      // Wait as long as the last round took, to collect a burst instead of chasing each change.
      const remainingMs = lastEndMs + Math.min(lastDurationMs, maxMs) - now();
      return Math.max(0, remainingMs);
    },
    ended: (tookMs) => {
      lastEndMs = now();
      lastDurationMs = tookMs;
    },
  };
}
