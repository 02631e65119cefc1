/** How long to wait for more changes before a round: not at all when idle, and longer under load, up to `maxMs`. */
export type Pace = {
  /** Milliseconds from now until the next round may start. */
  readonly delayMs: () => number;
  /** Records how long a round took. */
  readonly ended: (tookMs: number) => void;
};

export function createPace(maxMs: number, now: () => number = () => performance.now()): Pace {
  let lastEnd = Number.NEGATIVE_INFINITY;
  let lastTook = 0;
  return {
    delayMs: () => {
      // Wait as long as the last round took, to collect a burst instead of chasing each change.
      const rest = lastEnd + Math.min(lastTook, maxMs) - now();
      return Math.max(0, rest);
    },
    ended: (tookMs) => {
      lastEnd = now();
      lastTook = tookMs;
    },
  };
}
