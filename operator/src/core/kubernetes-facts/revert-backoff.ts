import { backoffDelay } from "../lib/index.ts";

/** How long to wait before reverting a change that we have already reverted before. */
const delays = { firstMs: 1_000, maxMs: 300_000 };
/** After this long without an external change, the count starts again. */
const quietMs = 600_000;

/**
 * Backs off from a competing writer. If another client keeps changing an object, it waits increasingly long before
 * reverting it, to protect the API server.
 */
export type RevertBackoff = {
  /** How long to wait before the external change is reverted, in milliseconds. */
  readonly delayOf: (objectRef: string) => number;
  /** Records that the external change was reverted. */
  readonly note: (objectRef: string) => void;
};

export function createRevertBackoff(now: () => number): RevertBackoff {
  const conflicts = new Map<string, { readonly rounds: number; readonly lastMs: number }>();
  const activeConflictOf = (objectRef: string) => {
    const conflict = conflicts.get(objectRef);
    if (conflict === undefined || now() - conflict.lastMs < quietMs) return conflict;
    conflicts.delete(objectRef);
    return undefined;
  };
  return {
    delayOf: (objectRef) => {
      const conflict = activeConflictOf(objectRef);
      if (conflict === undefined) return 0;
      return Math.max(0, conflict.lastMs + backoffDelay(conflict.rounds - 1, delays) - now());
    },
    note: (objectRef) => {
      // Drop conflicts that are over, since their objects may be deleted and never be asked for again.
      for (const other of conflicts.keys()) activeConflictOf(other);
      conflicts.set(objectRef, { rounds: (activeConflictOf(objectRef)?.rounds ?? 0) + 1, lastMs: now() });
    },
  };
}
