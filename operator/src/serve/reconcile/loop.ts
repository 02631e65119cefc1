// Schedules the passes (rounds) of the reconcile loop, one at a time, and batches the changes of a burst.
import type { Logger } from "../../core/lib/index.ts";
import { createBatchingDelay } from "./pace.ts";

/** A round of the `fast` lane applies only changes of endpoints and pods; a `whole` one applies all changes. */
export type Lane = "fast" | "whole";

export type Loop = {
  /** Requests a round. Rounds of the fast lane do not wait for more changes. */
  readonly wake: (lane?: Lane) => void;
  /** Allows rounds. Before that, `wake` only marks them as due. */
  readonly start: () => void;
  /** Runs `action` now, or after the current round. */
  readonly between: (action: () => void) => void;
  /** Resolves when no round is running or due. */
  readonly settled: () => Promise<void>;
  /** Stops after the current round. */
  readonly stop: () => Promise<void>;
};

/**
 * Runs `round` after each `wake`, one round at a time. During a burst, it pauses between rounds for up to `maxDelayMs`,
 * to collect changes. There is no pause while `isHurried` returns true.
 */
export function createLoop(
  maxDelayMs: number,
  logger: Logger,
  round: (lane: Lane) => Promise<void>,
  isHurried: () => boolean = () => false,
): Loop {
  const pace = createBatchingDelay(maxDelayMs);
  let state: "stopped" | "idle" | "waiting" | "running" = "stopped";
  const dueLanes = new Set<Lane>();
  let lastLane: Lane = "fast";
  let isShutDown = false;
  let timer: NodeJS.Timeout | undefined;
  let deferredActions: (() => void)[] = [];
  let waiters: (() => void)[] = [];

  function schedule(): void {
    if (dueLanes.size === 0) return;
    const isBatching = state === "waiting" && timer !== undefined;
    if (state !== "idle" && !(isBatching && dueLanes.has("fast"))) return;
    state = "waiting";
    clearTimeout(timer);
    const delayMs = dueLanes.has("fast") ? 0 : pace.delayMs();
    timer = delayMs === 0 ? undefined : setTimeout(() => void run(), delayMs);
    // Even an idle loop waits one turn of the event loop, to collect the changes of one file or one read from a watch.
    if (timer === undefined) setImmediate(() => void run());
  }

  /** Chooses the lane of the next round. The fast lane has priority, but cannot starve the other one. */
  function nextLane(): Lane {
    const isOverdue = dueLanes.has("whole") && lastLane === "fast" && pace.delayMs() === 0;
    return dueLanes.has("fast") && !isOverdue ? "fast" : "whole";
  }

  async function run(): Promise<void> {
    if (state !== "waiting") return;
    state = "running";
    const lane = nextLane();
    lastLane = lane;
    dueLanes.delete("fast");
    if (lane === "whole") dueLanes.delete("whole");
    const started = performance.now();
    try {
      await round(lane);
    } catch (error) {
      // The published configuration stays in effect, and the next change tries again.
      logger.error({ err: error }, "reconciliation failed; this is a bug");
    }
    if (lane === "whole" && !isHurried()) pace.ended(performance.now() - started);
    state = isShutDown ? "stopped" : "idle";
    const actions = deferredActions;
    deferredActions = [];
    for (const action of actions) action();
    schedule();
    resolveWaiters();
  }

  function resolveWaiters(): void {
    if (state !== "stopped" && (state !== "idle" || dueLanes.size > 0)) return;
    const released = waiters;
    waiters = [];
    for (const waiter of released) waiter();
  }

  return {
    wake: (lane = "whole") => {
      dueLanes.add(lane);
      schedule();
    },
    start: () => {
      if (state !== "stopped" || isShutDown) return;
      state = "idle";
      schedule();
    },
    between: (action) => {
      if (state === "running") deferredActions.push(action);
      else action();
    },
    settled: () =>
      new Promise((resolve) => {
        waiters.push(resolve);
        // Resolve at once if the loop is idle or has ended. Before `start`, the promise stays pending.
        if (state === "idle" || isShutDown) resolveWaiters();
      }),
    stop: () => {
      isShutDown = true;
      clearTimeout(timer);
      if (state !== "running") state = "stopped";
      return new Promise((resolve) => {
        waiters.push(resolve);
        resolveWaiters();
      });
    },
  };
}
