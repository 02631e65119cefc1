import { setTimeout as sleep } from "node:timers/promises";

/**
 * Polls until the result is defined. Fails with the last error on a timeout. The pauses grow to a second, since polls take CPU that
 * the other labs would lack.
 */
export async function until<T>(what: string, ask: () => Promise<T | undefined>, timeoutMs = 60_000): Promise<T> {
  const deadline = performance.now() + timeoutMs;
  let last: unknown;
  for (let pauseMs = 100; ; pauseMs = Math.min(1_000, pauseMs * 1.5)) {
    try {
      const answer = await ask();
      if (answer !== undefined) return answer;
      last = undefined;
    } catch (error) {
      last = error;
    }
    if (performance.now() > deadline)
      throw new Error(`waited ${timeoutMs / 1000} s in vain for: ${what}`, { cause: last });
    await sleep(pauseMs);
  }
}
