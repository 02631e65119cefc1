import { growingPause } from "./retry.ts";

/** How long to wait before reverting a change that we have already reverted before. */
const pauses = { firstMs: 1_000, maxMs: 300_000 };
/** After this long without an external change, the count starts again. */
const quietMs = 600_000;

/**
 * If another client keeps changing an object, waits increasingly long before reverting it, to protect the API server.
 */
export type Rivals = {
  /** How long to wait before the external change is reverted, in milliseconds. */
  readonly delayOf: (ref: string) => number;
  /** Records that the external change was reverted. */
  readonly note: (ref: string) => void;
};

export function createRivals(now: () => number): Rivals {
  const fights = new Map<string, { readonly rounds: number; readonly lastMs: number }>();
  const current = (ref: string) => {
    const fight = fights.get(ref);
    if (fight === undefined || now() - fight.lastMs < quietMs) return fight;
    fights.delete(ref);
    return undefined;
  };
  return {
    delayOf: (ref) => {
      const fight = current(ref);
      if (fight === undefined) return 0;
      return Math.max(0, fight.lastMs + growingPause(fight.rounds - 1, pauses) - now());
    },
    note: (ref) => {
      // Drop conflicts that are over, since their objects may be deleted and never be asked for again.
      for (const other of fights.keys()) current(other);
      fights.set(ref, { rounds: (current(ref)?.rounds ?? 0) + 1, lastMs: now() });
    },
  };
}
