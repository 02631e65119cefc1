/**
 * Runs up to `width` jobs at a time. The owners of waiting jobs take turns, and each owner's jobs run in the order in
 * which they were queued.
 */
export function createTrialQueue(width: number) {
  /** The waiting jobs of each owner, in the order of the owners' turns. No set is empty. */
  const waiting = new Map<string, Set<() => void>>();
  let running = 0;

  function turn(owner: string, signal: AbortSignal): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const own = waiting.get(owner) ?? new Set();
    const leave = (): void => {
      own.delete(start);
      if (own.size === 0) waiting.delete(owner);
      reject(signal.reason);
    };
    const start = (): void => {
      own.delete(start);
      waiting.delete(owner);
      if (own.size > 0) waiting.set(owner, own);
      signal.removeEventListener("abort", leave);
      resolve();
    };
    waiting.set(owner, own.add(start));
    signal.addEventListener("abort", leave);
    return promise;
  }

  /**
   * Runs a job when its turn has come. Calls `onQueued` if the job has to wait. Rejects if `signal` aborts before its
   * turn.
   */
  return async <T>(owner: string, job: () => Promise<T>, signal: AbortSignal, onQueued: () => void): Promise<T> => {
    signal.throwIfAborted();
    if (running < width) running++;
    else {
      onQueued();
      await turn(owner, signal);
    }
    try {
      return await job();
    } finally {
      const [[next] = []] = waiting.values();
      if (next) next();
      else running--;
    }
  };
}
