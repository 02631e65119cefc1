// How long to wait after failures, and the loop that tries again.
import { type Clock, commandClock } from "./clock.ts";

/** The delay after a number of failures: doubles each time up to a maximum. Callers add jitter if needed. */
export const backoffDelay = (
  failures: number,
  { firstMs, maxMs }: { readonly firstMs: number; readonly maxMs: number },
): number => Math.min(maxMs, firstMs * 2 ** failures);

export type Backoff = {
  /** Returns how long to wait before the next attempt: doubles each time, with jitter. */
  readonly next: () => number;
  readonly reset: () => void;
};

export type BackoffOptions = {
  readonly firstMs: number;
  readonly maxMs: number;
  /** A source of random numbers in [0, 1). */
  readonly random?: () => number;
};

export function createBackoff({ firstMs, maxMs, random = Math.random }: BackoffOptions): Backoff {
  let failures = 0;
  return {
    next: () => backoffDelay(failures++, { firstMs, maxMs }) * (0.5 + random() / 2),
    reset: () => {
      failures = 0;
    },
  };
}

/** Resolves after the delay, or as soon as `signal` aborts. */
export function sleep(delayMs: number, signal?: AbortSignal, clock = commandClock): Promise<void> {
  if (signal?.aborted === true) return Promise.resolve();
  return new Promise((resolve) => {
    const finish = () => {
      cancel();
      signal?.removeEventListener("abort", finish);
      resolve();
    };
    const cancel = clock.after(delayMs, finish);
    signal?.addEventListener("abort", finish);
  });
}

export type Attempt<T> =
  { readonly kind: "done"; readonly result: T } | { readonly kind: "again"; readonly afterMs: number };

/** Calls `attempt` until it is done or throws. Rejects when `signal` aborts. */
export async function retry<T>(
  attempt: (failures: number) => Promise<Attempt<T>>,
  { signal, clock }: { readonly signal?: AbortSignal; readonly clock?: Clock | undefined } = {},
): Promise<T> {
  for (let failures = 0; ; failures++) {
    signal?.throwIfAborted();
    const outcome = await attempt(failures);
    if (outcome.kind === "done") return outcome.result;
    await sleep(outcome.afterMs, signal, clock);
  }
}
