/** A clock that tests can replace. */
export type Clock = {
  /** Runs `action` once after the delay. Returns a function that cancels it. */
  readonly after: (delayMs: number, action: () => void) => () => void;
  /** A monotonic time in milliseconds. A test's clock may lack it, and only run the actions of `after`. */
  readonly now?: () => number;
};

export const systemClock: Clock = {
  after: (delayMs, action) => {
    const timer = setTimeout(action, delayMs);
    // A pending action must not keep the process alive.
    timer.unref();
    return () => clearTimeout(timer);
  },
  now: () => performance.now(),
};
