import type { Clock } from "../core/lib/index.ts";

/**
 * A clock whose timers keep the process alive, unlike the system clock's: a command has nothing else that does so
 * between retries.
 */
export const commandClock: Clock = {
  after: (delayMs, action) => {
    const timer = setTimeout(action, delayMs);
    return () => clearTimeout(timer);
  },
};
