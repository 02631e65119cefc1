import { backoffDelay } from "../../../../core/lib/index.ts";

/**
 * Limits how often one status is written, so that two controllers that revert each other's writes do not flood the API
 * server.
 */
export type WriteThrottle = {
  /**
   * How long to wait before a write; 0 if it may start at once. `effect` is the hash of its patch, from `patchHash`. A
   * write with `isMinor` always waits until a second has passed since the last write.
   */
  readonly delayMs: (effect: string, isMinor?: boolean) => number;
  /** Records a write with this effect. Returns how often in a row another client has reverted it. */
  readonly written: (effect: string) => number;
};

/** The rate limit for one object: a burst, then one write per second. */
const burst = 10;
const refillMs = 1_000;

/** A reverted write is repeated after this delay, which doubles each time. */
const revertBackoff = { firstMs: 1_000, maxMs: 300_000 };

/** Having to repeat a write means that another client has reverted it, unless this much time has passed since. */
const revertWindowMs = 900_000;

export function createWriteThrottle(nowMs: () => number, random: () => number): WriteThrottle {
  let tokens = burst;
  let filledMs = nowMs();
  let last:
    | { readonly effect: string; readonly atMs: number; readonly undone: number; readonly backoffMs: number }
    | undefined;

  function revertCount(effect: string): number {
    const isRepeated = last?.effect === effect && nowMs() - last.atMs < Math.max(revertWindowMs, 2 * last.backoffMs);
    return isRepeated && last !== undefined ? last.undone + 1 : 0;
  }

  function fill(): void {
    const now = nowMs();
    tokens = Math.min(burst, tokens + (now - filledMs) / refillMs);
    filledMs = now;
  }

  return {
    delayMs: (effect, isMinor = false) => {
      fill();
      const tokenDelayMs = tokens >= 1 ? 0 : (1 - tokens) * refillMs;
      const revertDelayMs = revertCount(effect) > 0 && last !== undefined ? last.atMs + last.backoffMs - nowMs() : 0;
      const minorDelayMs = isMinor && last !== undefined ? last.atMs + refillMs - nowMs() : 0;
      return Math.ceil(Math.max(0, tokenDelayMs, revertDelayMs, minorDelayMs));
    },
    written: (effect) => {
      fill();
      tokens = Math.max(0, tokens - 1);
      const undone = revertCount(effect);
      // The first revert may be an accident and is repaired at once.
      const backoffMs = undone === 0 ? 0 : backoffDelay(undone - 1, revertBackoff) * (0.75 + random() / 2);
      last = { effect, atMs: nowMs(), undone, backoffMs: backoffMs };
      return undone;
    },
  };
}
