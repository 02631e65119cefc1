// Delays statuses and leader election at the start of a replica with many routes, until its Envoys have their xDS.
// Every wait has a bound: an Envoy may itself need something that only a leader does.
import type { Clock } from "../core/lib/index.ts";
import type { ConnectedEnvoy } from "../serve/ads/index.ts";

/** The statuses of fewer routes take too little time to delay an Envoy. */
export const minRoutesToDelay = 1_000;
/** A disconnected Envoy reconnects within this time. Those that another replica serves do not come. */
export const envoyReconnectMs = 2_000;
/** No longer than the replicas wait for a leader that hangs. */
export const maxStartDelayMs = 15_000;
export const pollMs = 100;

export type EnvoysFirstOptions = {
  readonly routes: number;
  readonly attendees: () => readonly ConnectedEnvoy[];
  readonly clock: Clock;
};

/**
 * Resolves once the connected Envoys have their configuration, none has connected in time, or `maxStartDelayMs` have
 * passed.
 */
export async function waitForEnvoysToSync({ routes, attendees, clock }: EnvoysFirstOptions): Promise<void> {
  if (routes < minRoutesToDelay) return;
  const { promise, resolve } = Promise.withResolvers<void>();
  let mayConnect = true;
  let cancelPoll: (() => void) | undefined;
  function poll(): void {
    const envoys = attendees().filter(({ refusal }) => refusal === undefined);
    const isWaiting = envoys.length === 0 ? mayConnect : envoys.some(({ isSynced }) => !isSynced);
    if (isWaiting) cancelPoll = clock.after(pollMs, poll);
    else resolve();
  }
  const deadlineTimers = [
    clock.after(envoyReconnectMs, () => (mayConnect = false)),
    clock.after(maxStartDelayMs, resolve),
  ];
  poll();
  await promise;
  for (const cancel of [cancelPoll, ...deadlineTimers]) cancel?.();
}
