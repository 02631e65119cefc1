// The status writer's state for each object: retries, conflicts, and versions that its watch has not yet reported.
import type { Clock } from "../../../../core/lib/index.ts";
import type { WriteThrottle } from "./write-throttle.ts";
import { isNewerVersion, type ObservedStatus } from "./plan.ts";

export type WriteState = {
  readonly throttle: WriteThrottle;
  /**
   * A version from a response that is newer than the watch has reported. `cancelDoubt` cancels the timer that reports
   * the watch as late.
   */
  ahead?: { readonly object: ObservedStatus; readonly cancelDoubt: () => void } | undefined;
  /** A version that caused a conflict: do not base a write on it. */
  stale?: string | undefined;
  /** The watch is late: read the object. */
  reread?: boolean;
  /** Consecutive conflicts. */
  conflicts: number;
  failures: number;
  /** The status that could not be written. A different one may be tried at once. */
  failed?: unknown;
  /** The hash (`patchHash`) of a patch whose fields the server drops, so that sending it is useless. */
  ineffective?: string | undefined;
  /** Set once we have logged that other controllers' entries leave no room for ours. */
  crowded?: boolean;
  /** Cancels the scheduled action. */
  wait?: (() => void) | undefined;
};

export type WriteStates = {
  readonly get: (key: string) => WriteState | undefined;
  readonly ensure: (key: string) => WriteState;
  readonly forget: (key: string) => void;
  /** Schedules `action`, and replaces what was scheduled for the object. */
  readonly wait: (state: WriteState, delayMs: number, action: () => void) => void;
  /** Notes a version from a response. Calls `onWatchLate` if the watch has not caught up with it in time. */
  readonly advance: (state: WriteState, object: ObservedStatus, onWatchLate: () => void) => void;
  readonly waiting: () => number;
  readonly close: () => void;
};

/** A watch that is this late may never report the version, because a restore of etcd has undone it. */
const maxWatchLagMs = 30_000;

export function createWriteStates(clock: Clock, createThrottle: () => WriteThrottle): WriteStates {
  const states = new Map<string, WriteState>();

  function wait(state: WriteState, delayMs: number, action: () => void): void {
    state.wait?.();
    state.wait = clock.after(delayMs, () => {
      state.wait = undefined;
      action();
    });
  }

  function cancelTimers(state: WriteState | undefined): void {
    state?.wait?.();
    state?.ahead?.cancelDoubt();
  }

  return {
    get: (key) => states.get(key),
    ensure: (key) => {
      const state = states.get(key) ?? { throttle: createThrottle(), conflicts: 0, failures: 0 };
      states.set(key, state);
      return state;
    },
    forget: (key) => {
      cancelTimers(states.get(key));
      states.delete(key);
    },
    wait,
    advance: (state, object, onWatchLate) => {
      state.ahead?.cancelDoubt();
      state.ahead = { object, cancelDoubt: clock.after(maxWatchLagMs, onWatchLate) };
    },
    waiting: () => [...states.values()].filter((state) => state.wait !== undefined).length,
    close: () => {
      for (const state of states.values()) cancelTimers(state);
      states.clear();
    },
  };
}

/** The newest known state of an object. Forgets a state that the watch has caught up with. */
export function newestObserved(state: WriteState | undefined, fromWatch: ObservedStatus): ObservedStatus {
  if (state?.ahead === undefined) return fromWatch;
  const { object, cancelDoubt } = state.ahead;
  if (object.uid === fromWatch.uid && isNewerVersion(object.resourceVersion, fromWatch.resourceVersion)) return object;
  cancelDoubt();
  state.ahead = undefined;
  return fromWatch;
}
