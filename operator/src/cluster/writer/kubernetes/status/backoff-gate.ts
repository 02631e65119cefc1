import { backoffDelay, type Clock } from "../../../../core/lib/index.ts";

/** Pauses all requests while the server is unavailable. */
export type BackoffGate = {
  readonly isOpen: () => boolean;
  /** Records that a request failed which started at `beganMs`; the server may have asked for a delay. */
  readonly failed: (beganMs: number, retryAfterMs?: number) => void;
  readonly succeeded: () => void;
  readonly close: () => void;
};

const backoff = { firstMs: 500, maxMs: 30_000 };

/**
 * Creates the gate that pauses all writes while the API server is unavailable. It opens again after a delay that
 * doubles each time, and then calls `onOpen`.
 */
export function createBackoffGate(
  { clock, monotonicMs, random }: { clock: Clock; monotonicMs: () => number; random: () => number },
  onOpen: () => void,
): BackoffGate {
  let cancel: (() => void) | undefined;
  let failures = 0;
  let openedMs = -Infinity;

  return {
    isOpen: () => cancel === undefined,
    failed: (beganMs, retryAfterMs = 0) => {
      // Concurrent requests that fail together count once.
      if (cancel !== undefined || beganMs < openedMs) return;
      const delayMs = Math.max(retryAfterMs, backoffDelay(failures, backoff)) * (1 + random() / 2);
      failures++;
      cancel = clock.after(delayMs, () => {
        cancel = undefined;
        openedMs = monotonicMs();
        onOpen();
      });
    },
    succeeded: () => {
      failures = 0;
    },
    close: () => cancel?.(),
  };
}
