import type { Clock } from "../core/lib/index.ts";

/**
 * A clock whose timers keep the process alive, unlike those of `systemClock`. Without that, a CLI command would exit
 * while it waits for a retry.
 */
export const commandClock: Clock = {
  after: (delayMs, action) => {
    const timer = setTimeout(action, delayMs);
    return () => clearTimeout(timer);
  },
};
