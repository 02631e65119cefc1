// The one clock for everything that expires. A timer stops while its machine sleeps, and does not follow corrections of
// the system clock. So no code waits for a date with a timer. It states a validity period, and each tick compares that
// with the wall clock.
import type { Clock } from "./clock.ts";

export const tickMs = 10_000;

/** The times, in milliseconds since 1970, between which something needs no renewal. */
export type TimePeriod = { readonly fromMs: number; readonly untilMs: number };

/** Also true before the period begins, which happens if it was computed while the clock was ahead. */
export const isRenewalDue = ({ fromMs, untilMs }: TimePeriod, nowMs: number): boolean =>
  nowMs < fromMs || nowMs >= untilMs;

/** Runs `action` at each tick. Returns a function that stops it. */
export function onEachTick(clock: Clock, action: () => void): () => void {
  let cancel = clock.after(tickMs, function tick() {
    cancel = clock.after(tickMs, tick);
    action();
  });
  return () => cancel();
}
