import type { LeaderElection } from "../../cluster/lease/index.ts";

/** An election with one candidate, for a single replica. It leads from the start. */
export function leadingAlone(): LeaderElection {
  const listeners = new Set<(leads: boolean) => void>();
  let leads = false;
  return {
    start: () => {
      leads = true;
      for (const listener of listeners) listener(true);
    },
    isLeader: () => leads,
    onChange: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    standAside: () => undefined,
    stats: () => ({ leads, holder: "", leaseTransitions: 0, acquired: leads ? 1 : 0, failures: 0 }),
    stop: async () => {
      leads = false;
    },
  };
}
