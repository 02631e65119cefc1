import { growingPause } from "../../../../core/lib/index.ts";

/** The earlier writes of one status, which limit when it may be written again. */
export type History = {
  /**
   * How long to wait before a write; 0 if it may start at once. `effect` is the hash of its patch, from `effectOf`. A
   * write with `isMinor` always waits until a second has passed since the last write.
   */
  readonly delayMs: (effect: string, isMinor?: boolean) => number;
  /** Records a write with this effect. Returns how often in a row another client has reverted it. */
  readonly written: (effect: string) => number;
};

/** The rate limit for one object: a burst, then one write per second. */
const burst = 10;
const refillMs = 1_000;

/** A reverted write is repeated after this pause, which doubles each time. */
const undonePauses = { firstMs: 1_000, maxMs: 300_000 };

/** Having to repeat a write means that another client has reverted it, unless this much time has passed since. */
const peaceMs = 900_000;

export function createHistory(nowMs: () => number, random: () => number): History {
  let tokens = burst;
  let filledMs = nowMs();
  let last:
    | { readonly effect: string; readonly atMs: number; readonly undone: number; readonly pauseMs: number }
    | undefined;

  function undoneBy(effect: string): number {
    const isAgain = last?.effect === effect && nowMs() - last.atMs < Math.max(peaceMs, 2 * last.pauseMs);
    return isAgain && last !== undefined ? last.undone + 1 : 0;
  }

  function fill(): void {
    const now = nowMs();
    tokens = Math.min(burst, tokens + (now - filledMs) / refillMs);
    filledMs = now;
  }

  return {
    delayMs: (effect, isMinor = false) => {
      fill();
      const forTokens = tokens >= 1 ? 0 : (1 - tokens) * refillMs;
      const forPeace = undoneBy(effect) > 0 && last !== undefined ? last.atMs + last.pauseMs - nowMs() : 0;
      const forMinor = isMinor && last !== undefined ? last.atMs + refillMs - nowMs() : 0;
      return Math.ceil(Math.max(0, forTokens, forPeace, forMinor));
    },
    written: (effect) => {
      fill();
      tokens = Math.max(0, tokens - 1);
      const undone = undoneBy(effect);
      // The first revert may be an accident and is repaired at once.
      const pauseMs = undone === 0 ? 0 : growingPause(undone - 1, undonePauses) * (0.75 + random() / 2);
      last = { effect, atMs: nowMs(), undone, pauseMs };
      return undone;
    },
  };
}
