// Simulated time for a whole process. Each timer belongs to a host, so that a host can be paused or killed.
import { AsyncLocalStorage } from "node:async_hooks";
import files from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";

/** A process with an address: a replica of the operator, an Envoy or the API server. */
export type Host = {
  readonly name: string;
  readonly address: string;
  readonly startedMs?: number;
  isDead?: boolean;
  pausedUntilMs?: number;
  /** By how much its wall clock is wrong. */
  clockAheadMs?: number;
};

/** Every run starts at this time, so that a seed always meets the same dates. */
export const startMs = Date.UTC(2030, 0, 1);

const hosts = new AsyncLocalStorage<Host | undefined>();
const realImmediate = setImmediate;
/** The next timer is the last item. */
let queue: Timer[] = [];
let elapsedMs = 0;
/** The time that has passed on wall clocks, but not for timers. */
let skippedMs = 0;
/** The work that runs on Node's threads. Time stands still until it is done. */
const outside = new Set<Promise<unknown>>();

export const now = (): number => elapsedMs;
export const currentHost = (): Host | undefined => hosts.getStore();
export const on = <T>(host: Host, work: () => T): T => hosts.run(host, work);

class Timer {
  readonly host = currentHost();
  readonly action: () => void;
  readonly #delayMs: number;
  dueMs = 0;

  constructor(delayMs: number, action: () => void) {
    this.#delayMs = delayMs;
    this.action = action;
    this.refresh();
  }

  refresh(): this {
    this.close();
    return this.moveTo(elapsedMs + this.#delayMs);
  }

  moveTo(dueMs: number): this {
    this.dueMs = dueMs;
    queue.splice(countDueAfter(dueMs), 0, this);
    return this;
  }

  close(): void {
    for (let at = countDueAfter(this.dueMs); queue[at]?.dueMs === this.dueMs; at++)
      if (queue[at] === this) queue.splice(at, 1);
  }

  ref = (): this => this;
  unref = (): this => this;
}

function countDueAfter(dueMs: number): number {
  let [low, high] = [0, queue.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((queue[middle]?.dueMs ?? 0) > dueMs) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Runs the action on the current host. */
export const after = (delayMs: number, action: () => void): Pick<Timer, "close" | "refresh"> =>
  new Timer(delayMs, action);

/** Runs the timers that are due in this time, each with all promises that it resolves. */
export async function pass(durationMs: number): Promise<void> {
  const endMs = elapsedMs + durationMs;
  for (;;) {
    await new Promise((resolve) => realImmediate(resolve));
    if (outside.size > 0) await Promise.all(outside);
    const timer = queue.at(-1);
    if (timer === undefined || timer.dueMs > endMs) break;
    queue.pop();
    elapsedMs = timer.dueMs;
    const { isDead = false, pausedUntilMs = 0 } = timer.host ?? {};
    if (isDead) continue;
    if (pausedUntilMs > elapsedMs) timer.moveTo(pausedUntilMs);
    else hosts.run(timer.host, timer.action);
  }
  elapsedMs = endMs;
}

/** Moves all wall clocks while the timers stand still, as when the machines sleep. */
export function skipWallTime(durationMs: number): void {
  skippedMs += durationMs;
}

/** Drops all timers, which ends every host, and goes back to the start. */
export function restartTime(): void {
  queue = [];
  elapsedMs = 0;
  skippedMs = 0;
}

/** Replaces the timers and clocks of this process for good. */
export function simulateTime(): void {
  const clear = (timer?: Timer) => timer?.close();
  const wallMs = () => startMs + Math.floor(elapsedMs + skippedMs + (currentHost()?.clockAheadMs ?? 0));
  Object.assign(globalThis, {
    setTimeout: (action: () => void, delayMs = 1) => new Timer(Math.max(1, delayMs), action),
    setImmediate: (action: () => void) => new Timer(0, action),
    setInterval: (action: () => void, delayMs: number) => {
      const timer: Timer = new Timer(delayMs, () => {
        timer.refresh();
        action();
      });
      return timer;
    },
    clearTimeout: clear,
    clearImmediate: clear,
    clearInterval: clear,
    Date: new Proxy(Date, {
      construct: (real, given) => Reflect.construct(real, given.length > 0 ? given : [wallMs()]),
    }),
  });
  Date.now = wallMs;
  performance.now = now;
  AbortSignal.timeout = (delayMs) => {
    const controller = new AbortController();
    after(delayMs, () => controller.abort(new DOMException("The operation timed out", "TimeoutError")));
    return controller.signal;
  };
  Object.assign(timers, { setImmediate: () => new Promise<void>((resolve) => after(0, resolve)) });
  for (const owner of [Object.getPrototypeOf(crypto.subtle), files]) takeNoTime(owner);
  syncBuiltinESMExports();
}

/** Stands for the host during the work of `inOneStep`, whose own steps get no timers. */
const timeless: Host = { name: "", address: "" };

/** Lets time stand still until the work is done. To its host it is one step, however many it really takes. */
export function inOneStep<T>(work: () => Promise<T>): Promise<T> {
  const result = on(timeless, work);
  const done: Promise<unknown> = Promise.allSettled([result]).then(() => outside.delete(done));
  outside.add(done);
  return new Promise((resolve) => after(0, () => resolve(result)));
}

/** Makes the asynchronous methods of an object return in the order of their calls, however long they really take. */
function takeNoTime(owner: Record<string, unknown>): void {
  for (const [name, { value: method }] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
    if (typeof method !== "function" || name === "constructor") continue;
    owner[name] = function (this: unknown, ...given: readonly unknown[]) {
      const result: unknown = Reflect.apply(method, this, given);
      return result instanceof Promise && currentHost() !== timeless ? inOneStep(() => result) : result;
    };
  }
}
