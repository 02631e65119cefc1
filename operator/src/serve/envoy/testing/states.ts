import type { EnvoyState } from "../envoy-process.ts";

/** Records states and lets a test wait for one. */
export type StateLog = {
  readonly push: (state: EnvoyState) => void;
  readonly seen: () => readonly EnvoyState[];
  /** Resolves to the next state that satisfies `accept`. */
  readonly next: (accept: (state: EnvoyState) => boolean) => Promise<EnvoyState>;
};

export function createStateLog(): StateLog {
  const seen: EnvoyState[] = [];
  const waiting = new Set<(state: EnvoyState) => void>();
  return {
    push: (state) => {
      seen.push(state);
      for (const wake of waiting) wake(state);
    },
    seen: () => seen,
    next: (accept) =>
      new Promise((resolve) => {
        const wake = (state: EnvoyState) => {
          if (!accept(state)) return;
          waiting.delete(wake);
          resolve(state);
        };
        waiting.add(wake);
      }),
  };
}

export const isReadyState = ({ kind }: EnvoyState): boolean => kind === "ready";
