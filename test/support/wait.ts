import { setTimeout as sleep } from "node:timers/promises";

/**
 * How long a test waits for something that must happen. It only ends a test that hangs, so it is long: on a slow machine
 * that runs other tests too, Envoy takes half a minute to compile a wasm plugin.
 */
export const patienceMs = 60_000;

/** Waits until a cheap condition is true. An error of the condition ends the wait. `state` explains a timeout. */
export async function until(
  isTrue: () => boolean | Promise<boolean>,
  withinMs = 20_000,
  state = () => String(isTrue),
): Promise<void> {
  const startedMs = performance.now();
  while (!(await isTrue())) {
    const waitedMs = performance.now() - startedMs;
    if (waitedMs > withinMs) throw new Error(`not true within ${withinMs} ms: ${state()}`);
    await sleep(waitedMs < 200 ? 2 : 20);
  }
}

/**
 * Asks a cluster or another program until the result is defined, also after errors; the last one is the cause of a
 * timeout. The pauses grow to a second, since polls take CPU that the other labs would lack.
 */
export async function poll<T>(what: string, ask: () => Promise<T | undefined>, timeoutMs = patienceMs): Promise<T> {
  const deadline = performance.now() + timeoutMs;
  let last: unknown;
  for (let pauseMs = 100; ; pauseMs = Math.min(1_000, pauseMs * 1.5)) {
    try {
      const result = await ask();
      if (result !== undefined) return result;
      last = undefined;
    } catch (error) {
      last = error;
    }
    if (performance.now() > deadline)
      throw new Error(`waited ${timeoutMs / 1000} s in vain for: ${what}`, { cause: last });
    await sleep(pauseMs);
  }
}
