/**
 * Runs up to `maxConcurrent` jobs at a time. The owners of waiting jobs take turns, and each owner's jobs run in the
 * order in which they were queued.
 */
export function createFairJobQueue(maxConcurrent: number) {
  /** The waiting jobs of each owner, in the order of the owners' turns. No set is empty. */
  const waiting = new Map<string, Set<() => void>>();
  let running = 0;

  function waitForTurn(owner: string, signal: AbortSignal): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const ownerJobs = waiting.get(owner) ?? new Set();
    const cancel = (): void => {
      ownerJobs.delete(start);
      if (ownerJobs.size === 0) waiting.delete(owner);
      reject(signal.reason);
    };
    const start = (): void => {
      ownerJobs.delete(start);
      waiting.delete(owner);
      if (ownerJobs.size > 0) waiting.set(owner, ownerJobs);
      signal.removeEventListener("abort", cancel);
      resolve();
    };
    waiting.set(owner, ownerJobs.add(start));
    signal.addEventListener("abort", cancel);
    return promise;
  }

  /**
   * Runs a job when its turn has come. Calls `onQueued` if the job has to wait. Rejects if `signal` aborts before its
   * turn.
   */
  return async <T>(owner: string, job: () => Promise<T>, signal: AbortSignal, onQueued: () => void): Promise<T> => {
    signal.throwIfAborted();
    if (running < maxConcurrent) running++;
    else {
      onQueued();
      await waitForTurn(owner, signal);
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
