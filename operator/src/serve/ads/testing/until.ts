import { setTimeout } from "node:timers/promises";

/** Polls a condition. Throws after a while, so that a failed test ends. */
export async function until(condition: () => boolean | Promise<boolean>, withinMs = 15_000): Promise<void> {
  const deadline = performance.now() + withinMs;
  while (!(await condition())) {
    if (performance.now() > deadline) throw new Error(`not true within ${withinMs} ms: ${condition.toString()}`);
    await setTimeout(2);
  }
}
