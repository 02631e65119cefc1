import { cpus } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";

/** Long enough to span the pauses of a busy test, and the start of a new one. */
const windowMs = 2_000;

const idleMs = () => cpus().reduce((sum, { times }) => sum + times.idle, 0);

/** Watches the machine for a moment, and returns how many of its cores were idle on average. */
export async function idleCores(): Promise<number> {
  const before = idleMs();
  await sleep(windowMs, undefined, { ref: false });
  return (idleMs() - before) / windowMs;
}
