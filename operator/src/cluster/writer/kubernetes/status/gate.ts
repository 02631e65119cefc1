import { type Clock, growingPause } from "../../../../core/lib/index.ts";

/** Pauses all requests while the server is unavailable. */
export type Gate = {
  readonly isOpen: () => boolean;
  /** Records that a request failed which started at `beganMs`; the server may have asked for a pause. */
  readonly failed: (beganMs: number, retryAfterMs?: number) => void;
  readonly succeeded: () => void;
  readonly close: () => void;
};

const pauses = { firstMs: 500, maxMs: 30_000 };

/**
 * Creates the gate that pauses all writes while the API server is unavailable. It opens again after a pause that
 * doubles each time, and then calls `onOpen`.
 */
export function createGate(
  { clock, monotonicMs, random }: { clock: Clock; monotonicMs: () => number; random: () => number },
  onOpen: () => void,
): Gate {
  let cancel: (() => void) | undefined;
  let failures = 0;
  let openedMs = -Infinity;

  return {
    isOpen: () => cancel === undefined,
    failed: (beganMs, retryAfterMs = 0) => {
      // Concurrent requests that fail together count once.
      if (cancel !== undefined || beganMs < openedMs) return;
      const pauseMs = Math.max(retryAfterMs, growingPause(failures, pauses)) * (1 + random() / 2);
      failures++;
      cancel = clock.after(pauseMs, () => {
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
