import { backoffDelay, type Clock, retry } from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";

export type RetryContext = { readonly clock: Clock; readonly signal: AbortSignal };

const maxAttempts = 5;
const backoff = { firstMs: 500, maxMs: 8_000 };

/** Retries transient failures, for up to five attempts in total. */
export const withRetries = <T>(action: () => Promise<T>, context: RetryContext): Promise<T> =>
  retry<T>(async (failures) => {
    try {
      return { kind: "done", result: await action() };
    } catch (error) {
      if (!(error instanceof ModuleFault) || !error.isPassing || failures + 1 === maxAttempts) throw error;
      // If the server asks for a long wait, give up here. The caller reports the failure, and retries later.
      if (error.retryAfterMs > backoff.maxMs) throw error;
      return { kind: "again", afterMs: Math.max(backoffDelay(failures, backoff), error.retryAfterMs) };
    }
  }, context);
