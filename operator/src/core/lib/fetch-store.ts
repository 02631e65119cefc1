// Runs background downloads, such as JWKS and modules, with retries and refreshes, outside of the reconciler.
//
// Translation is pure, so it lists what it wants, and reads the results from a table of states.
// `serve/reconcile/feeds.ts` connects both sides to this store, so a new kind of download needs a job and a
// `FeedSource`. Each job keeps its own last known good result, because the rules for using one differ: keys expire, and
// a module must still pass the signature policy.
import type { Clock } from "./clock.ts";
import { backoffDelay, sleep } from "./retry.ts";

/** What an attempt says about the next one. */
export type NextAttempt = {
  /** The longest delay before the next attempt. Undefined: no attempt is made until the job is woken. */
  readonly withinMs?: number;
  /** Set after a failure. The delay then grows with each failure in a row, but is at least `minPauseMs`. */
  readonly retry?: {
    readonly firstMs: number;
    readonly maxMs: number;
    readonly minPauseMs: number;
    readonly hasJitter?: true;
  };
};

/** Fetches one thing, and keeps the result. */
export type FetchJob = {
  /** Makes one attempt. It must not reject. */
  readonly attempt: () => Promise<NextAttempt>;
  /** If set, each attempt first waits for this to give it a turn. */
  readonly turn?: () => Promise<void>;
};

export type FetchStore<Job extends FetchJob> = {
  readonly jobs: ReadonlyMap<string, Job>;
  /** Stops the jobs whose ids are no longer desired, and starts a job for each new id. */
  readonly want: <Desired>(
    desiredById: ReadonlyMap<string, Desired>,
    create: (desired: Desired, stopped: AbortSignal) => Job,
  ) => void;
  /** Ends the delay of a job. If an attempt is under way, another follows it at once. */
  readonly wake: (id: string) => void;
  /** Notifies the listeners that states may have changed, and if known, those of which keys. */
  readonly notify: (keys?: readonly string[]) => void;
  /** Returns a function that unsubscribes. */
  readonly onChange: (listener: (keys: readonly string[]) => void) => () => void;
  /** Stops all jobs, and resolves when their attempts have ended. */
  readonly close: () => Promise<void>;
};

type JobControl = { readonly stop: AbortController; wake: AbortController };

/** Runs a loop of attempts for each job, so that no job waits for another. */
export function createFetchStore<Job extends FetchJob>(clock: Clock): FetchStore<Job> {
  const jobs = new Map<string, Job>();
  const controls = new Map<string, JobControl>();
  const loops = new Set<Promise<void>>();
  const listeners = new Set<(keys: readonly string[]) => void>();

  async function run(job: Job, control: JobControl): Promise<void> {
    const { signal } = control.stop;
    for (let failures = 0; !signal.aborted;) {
      if (job.turn) await job.turn();
      if (signal.aborted) return;
      control.wake = new AbortController();
      const next = await job.attempt();
      const delayMs = delayBefore(next, failures);
      failures = next.retry ? failures + 1 : 0;
      await sleep(delayMs, control.wake.signal, delayMs === Infinity ? frozenClock : clock);
    }
  }

  function stop(id: string): void {
    controls.get(id)?.stop.abort();
    controls.get(id)?.wake.abort();
    controls.delete(id);
    jobs.delete(id);
  }

  return {
    jobs,
    want: (desiredById, create) => {
      for (const id of jobs.keys()) if (!desiredById.has(id)) stop(id);
      for (const [id, desired] of desiredById) {
        if (jobs.has(id)) continue;
        const control = { stop: new AbortController(), wake: new AbortController() };
        const job = create(desired, control.stop.signal);
        jobs.set(id, job);
        controls.set(id, control);
        const loop: Promise<void> = run(job, control).finally(() => loops.delete(loop));
        loops.add(loop);
      }
    },
    wake: (id) => controls.get(id)?.wake.abort(),
    notify: (keys = []) => {
      for (const listener of listeners) listener(keys);
    },
    onChange: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    close: async () => {
      listeners.clear();
      for (const id of jobs.keys()) stop(id);
      await Promise.all(loops);
    },
  };
}

function delayBefore({ withinMs = Infinity, retry }: NextAttempt, failures: number): number {
  if (retry === undefined) return withinMs;
  const backoffMs = backoffDelay(failures, retry) * (retry.hasJitter ? 0.5 + Math.random() / 2 : 1);
  return Math.min(withinMs, Math.max(backoffMs, retry.minPauseMs));
}

/** A clock whose timers never fire. */
const frozenClock: Clock = { after: () => () => undefined };
