import { backoffDelay, type Clock } from "../../../../core/lib/index.ts";

export type ApplyQueueOptions = {
  readonly clock: Clock;
  readonly maxInFlight: number;
  /** Checked before any work starts. */
  readonly mayRun: () => boolean;
  /**
   * Whether a key's object still exists in any form. While no work may run, keys for which it does not are dropped.
   * Default: true.
   */
  readonly exists?: (key: string) => boolean;
  /** Processes a key. Returns after how many milliseconds to call it again; undefined if only when woken. */
  readonly work: (key: string) => Promise<number | undefined>;
  readonly onError: (key: string, error: unknown) => void;
};

/** A controller's work queue with retries: processes several keys at a time, but each only once at a time. */
export type ApplyQueue = {
  readonly wake: (key: string) => void;
  /** Continues when `mayRun` has become true. */
  readonly resume: () => void;
  /**
   * Returns a retry delay that doubles with each consecutive failure of a key. It is longer if only a user can fix the
   * cause.
   */
  readonly nextRetryMs: (key: string, isUserError: boolean) => number;
  readonly settled: () => Promise<void>;
  readonly close: () => Promise<void>;
};

const retryBackoff = { firstMs: 500, maxMs: 30_000 };
const userErrorBackoff = { firstMs: 5_000, maxMs: 300_000 };

export function createApplyQueue(options: ApplyQueueOptions): ApplyQueue {
  const { clock, maxInFlight, mayRun, exists = () => true, work, onError } = options;
  const dueKeys = new Set<string>();
  const running = new Map<string, Promise<void>>();
  const timers = new Map<string, () => void>();
  const failures = new Map<string, number>();
  let isClosed = false;
  let idleWaiters: (() => void)[] = [];

  function wake(key: string): void {
    // A replica that does not lead would otherwise keep the key of every object that was ever deleted.
    if (mayRun() || exists(key)) dueKeys.add(key);
    else for (const keys of [dueKeys, failures]) keys.delete(key);
    startDueWork();
  }

  function startDueWork(): void {
    if (!isClosed && mayRun())
      for (const key of dueKeys) {
        if (running.size >= maxInFlight) break;
        if (!running.has(key)) startWork(key);
      }
    if (running.size > 0) return;
    for (const resolve of idleWaiters) resolve();
    idleWaiters = [];
  }

  function startWork(key: string): void {
    dueKeys.delete(key);
    timers.get(key)?.();
    timers.delete(key);
    // Asynchronous, so that a caller can wake several keys first.
    const turn = Promise.resolve().then(() => work(key));
    running.set(
      key,
      turn.then(
        (delayMs) => finishWork(key, delayMs),
        (error: unknown) => fail(key, error),
      ),
    );
  }

  function finishWork(key: string, delayMs: number | undefined): void {
    if (delayMs === undefined) failures.delete(key);
    else schedule(key, delayMs);
    running.delete(key);
    startDueWork();
  }

  function fail(key: string, error: unknown): void {
    onError(key, error);
    finishWork(key, nextRetryMs(key, true));
  }

  function schedule(key: string, delayMs: number): void {
    if (isClosed) return;
    timers.get(key)?.();
    timers.set(
      key,
      clock.after(delayMs, () => {
        timers.delete(key);
        wake(key);
      }),
    );
  }

  function nextRetryMs(key: string, isUserError: boolean): number {
    const count = failures.get(key) ?? 0;
    failures.set(key, count + 1);
    return backoffDelay(count, isUserError ? userErrorBackoff : retryBackoff);
  }

  return {
    wake,
    resume: startDueWork,
    nextRetryMs,
    settled: () =>
      running.size === 0 && (dueKeys.size === 0 || !mayRun())
        ? Promise.resolve()
        : new Promise((resolve) => idleWaiters.push(resolve)),
    close: async () => {
      isClosed = true;
      dueKeys.clear();
      for (const cancel of timers.values()) cancel();
      timers.clear();
      await Promise.all(running.values());
    },
  };
}
