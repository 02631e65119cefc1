import { type Clock, growingPause } from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";

export type Retrying = { readonly clock: Clock; readonly signal: AbortSignal };

const maxAttempts = 5;
const pauses = { firstMs: 500, maxMs: 8_000 };

/** Retries transient failures, for up to five attempts in total. */
export async function retried<T>(action: () => Promise<T>, { clock, signal }: Retrying): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    signal.throwIfAborted();
    try {
      return await action();
    } catch (error) {
      if (!(error instanceof ModuleFault) || !error.isPassing || attempt === maxAttempts) throw error;
      // A longer wait is left to the caller, who reports the failure meanwhile.
      if (error.retryAfterMs > pauses.maxMs) throw error;
      await pause(Math.max(growingPause(attempt - 1, pauses), error.retryAfterMs), { clock, signal });
    }
  }
}

function pause(delayMs: number, { clock, signal }: Retrying): Promise<void> {
  return new Promise((resolve, reject) => {
    const stop = (): void => {
      cancel();
      reject(signal.reason);
    };
    const cancel = clock.after(delayMs, () => {
      signal.removeEventListener("abort", stop);
      resolve();
    });
    signal.addEventListener("abort", stop, { once: true });
  });
}
