/** A clock that tests can replace. */
export type Clock = {
  /** Runs `action` once after the delay. Returns a function that cancels it. */
  readonly after: (delayMs: number, action: () => void) => () => void;
  /** A monotonic time in milliseconds. A test's clock may lack it, and only run the actions of `after`. */
  readonly now?: () => number;
};

/** Node runs a timer with a longer delay at once. */
const maxTimerMs = 2 ** 31 - 1;

export const systemClock: Clock = {
  after: (delayMs, action) => {
    let timer: NodeJS.Timeout;
    function wait(restMs: number): void {
      timer =
        restMs > maxTimerMs ? setTimeout(() => wait(restMs - maxTimerMs), maxTimerMs) : setTimeout(action, restMs);
      // A pending action must not keep the process alive.
      timer.unref();
    }
    wait(delayMs);
    return () => clearTimeout(timer);
  },
  now: () => performance.now(),
};

/**
 * A clock whose timers keep the process alive, unlike those of `systemClock`. Without that, a command would exit while
 * it waits for a retry.
 */
export const commandClock: Clock = {
  after: (delayMs, action) => {
    const timer = setTimeout(action, delayMs);
    return () => clearTimeout(timer);
  },
};
