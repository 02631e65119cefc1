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
  readonly delayMs: (hashOfPatch: string, isMinor?: boolean) => number;
  /** Records a write with this effect. Returns how often in a row another client has reverted it. */
  readonly written: (hashOfPatch: string) => number;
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
  let lastWrite:
    | { readonly effect: string; readonly atMs: number; readonly undone: number; readonly backoffMs: number }
    | undefined;

  function revertCount(hashOfPatch: string): number {
    const isRepeated =
      lastWrite?.effect === hashOfPatch && nowMs() - lastWrite.atMs < Math.max(revertWindowMs, 2 * lastWrite.backoffMs);
    return isRepeated && lastWrite !== undefined ? lastWrite.undone + 1 : 0;
  }

  function refillTokens(): void {
    const now = nowMs();
    tokens = Math.min(burst, tokens + (now - filledMs) / refillMs);
    filledMs = now;
  }

  return {
    delayMs: (hashOfPatch, isMinor = false) => {
      refillTokens();
      const tokenDelayMs = tokens >= 1 ? 0 : (1 - tokens) * refillMs;
      const revertDelayMs =
        revertCount(hashOfPatch) > 0 && lastWrite !== undefined ? lastWrite.atMs + lastWrite.backoffMs - nowMs() : 0;
      const minorDelayMs = isMinor && lastWrite !== undefined ? lastWrite.atMs + refillMs - nowMs() : 0;
      return Math.ceil(Math.max(0, tokenDelayMs, revertDelayMs, minorDelayMs));
    },
    written: (hashOfPatch) => {
      refillTokens();
      tokens = Math.max(0, tokens - 1);
      const reverts = revertCount(hashOfPatch);
      // The first revert may be an accident and is repaired at once.
      const backoffMs = reverts === 0 ? 0 : backoffDelay(reverts - 1, revertBackoff) * (0.75 + random() / 2);
      lastWrite = { effect: hashOfPatch, atMs: nowMs(), undone: reverts, backoffMs };
      return reverts;
    },
  };
}
