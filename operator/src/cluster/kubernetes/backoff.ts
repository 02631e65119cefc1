import { growingPause } from "../../core/lib/index.ts";

export type Backoff = {
  /** Returns how long to wait before the next attempt: doubles each time, with jitter. */
  readonly next: () => number;
  readonly reset: () => void;
};

export type BackoffOptions = {
  readonly firstMs: number;
  readonly maxMs: number;
  /** In [0, 1). */
  readonly random?: () => number;
};

export function createBackoff({ firstMs, maxMs, random = Math.random }: BackoffOptions): Backoff {
  let failures = 0;
  return {
    next: () => growingPause(failures++, { firstMs, maxMs }) * (0.5 + random() / 2),
    reset: () => {
      failures = 0;
    },
  };
}
