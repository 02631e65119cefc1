// Keeps a removed local rate limit in force during an edit. Envoy gets the limit of a filter chain before the hosts of
// the same edit. If that limit moves into the hosts, or to their rules, nothing would count requests in between. So the
// chain keeps it until the Envoys have the hosts, which meanwhile carry all their limits themselves:
// docs/adr/0019-limits-stand-in-the-route-table.md
import { type ChainLimit, type ConfigurationKey, type Ir, parseRouteTableKey } from "../../core/ir/index.ts";
import { type Clock, deepEqual, type Graph, type SourceTable } from "../../core/lib/index.ts";
import type { Publisher } from "./publisher.ts";

/** Returns the limits of chains as Envoys get them, and the source with those that are kept. Both are by route table key. */
export function createServedLimits(graph: Graph, ir: Ir) {
  const leavingLimits = graph.source<ChainLimit>("leaving limits", deepEqual);
  const chainLimits = graph.join<ChainLimit>("served chain limits", {
    keysOf: [leavingLimits, ...(ir.chainLimits ? [ir.chainLimits] : [])],
    compute: (key) => leavingLimits.get(key) ?? ir.chainLimits?.get(key),
  });
  return { chainLimits, leavingLimits };
}

export type LeavingLimits = {
  /** Call it when the graph has settled. Returns whether it must settle again. */
  readonly sync: () => boolean;
  /** Call it after each publication. */
  readonly published: () => void;
  readonly close: () => void;
};

type LeavingLimitOptions = {
  readonly barrier: Publisher["barrier"];
  /** Whether the changes of a configuration are not published for now. */
  readonly isHeld: (proxy: ConfigurationKey) => boolean;
  readonly clock: Clock;
  readonly enqueue: (action: () => void) => void;
};

/** `isApplied` is undefined until the edit is published. */
type LimitWait = { isApplied?: () => boolean; waitedMs: number; isOver?: true };

const pollIntervalMs = 100;
/** The longest time for which an Envoy that does not ACK the edit can delay the limit's removal for the others. */
const maxWaitMs = 60_000;

export function retainRemovedRateLimits(
  { ir: { chainLimits }, leavingLimits }: { readonly ir: Ir; readonly leavingLimits: SourceTable<ChainLimit> },
  { barrier, isHeld, clock, enqueue }: LeavingLimitOptions,
): LeavingLimits {
  if (barrier === undefined || chainLimits === undefined)
    return { sync: () => false, published: () => {}, close: () => {} };
  const changed = chainLimits.watch();
  const servedLimits = new Map<string, ChainLimit>();
  const waits = new Map<string, LimitWait>();
  let cancelCheck: (() => void) | undefined;

  function applyCurrentLimit(key: string): void {
    const limit = chainLimits?.get(key);
    if (limit === undefined) servedLimits.delete(key);
    else servedLimits.set(key, limit);
    waits.delete(key);
    leavingLimits.set(key, undefined);
  }

  function sync(): boolean {
    const wasWaiting = waits.size > 0;
    for (const key of changed.take()) {
      const previousLimit = servedLimits.get(key);
      if (previousLimit === undefined || previousLimit.filter.counter === chainLimits?.get(key)?.filter.counter)
        applyCurrentLimit(key);
      else {
        leavingLimits.set(key, { ...previousLimit, isUsed: false });
        waits.set(key, { waitedMs: 0 });
      }
    }
    for (const [key, { isOver }] of waits) if (isOver) applyCurrentLimit(key);
    return wasWaiting || waits.size > 0;
  }

  function poll(): void {
    if (waits.size === 0) return;
    cancelCheck ??= clock.after(pollIntervalMs, () => {
      cancelCheck = undefined;
      for (const wait of waits.values()) {
        if (wait.isApplied === undefined) continue;
        wait.waitedMs += pollIntervalMs;
        if (wait.isApplied() || wait.waitedMs >= maxWaitMs) enqueue(() => (wait.isOver = true));
      }
      poll();
    });
  }

  return {
    sync,
    published: () => {
      for (const [key, wait] of waits) {
        const { proxy } = parseRouteTableKey(key);
        if (!isHeld(proxy)) wait.isApplied ??= barrier(proxy);
      }
      poll();
    },
    close: () => cancelCheck?.(),
  };
}
