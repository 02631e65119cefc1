// Detects when a replica's watches no longer follow the cluster, so that its view is stale. It checks at each tick of a
// timer.
import { type ListWatch, smallKindMaxObjects } from "../../kubernetes/index.ts";
import type { Clock, Logger } from "../../../core/lib/index.ts";
import type { StoredKind } from "../../../core/store/index.ts";
import type { ConfirmationRound } from "./change-order.ts";
import { parentKinds, policyKinds } from "./protection.ts";

/** Whether a replica's view of the cluster is up to date. */
export type ViewFreshness =
  | { readonly kind: "current" }
  /** `sinceMs` counts from 1970. `reason` is a clause, such as "HTTPFilter cannot be read: 403 Forbidden". */
  | { readonly kind: "stale"; readonly sinceMs: number; readonly reason: string };

export type Freshness = {
  readonly view: () => ViewFreshness;
  /**
   * Whether the view is current, and no problem is about to make it stale. In an outage that hits all replicas, they
   * turn stale one after another, and the last one must not take over the Envoys of the first.
   */
  readonly isUntroubled: () => boolean;
  /** Calls the listener when the view has turned stale or current. */
  readonly onChange: (listener: () => void) => void;
};

export type FreshnessOptions = {
  readonly watches: () => ReadonlyMap<StoredKind, Pick<ListWatch, "state" | "catchUp" | "refresh">>;
  /** Whether the view is complete without this kind, if we may not read it. */
  readonly isDispensable: (kind: StoredKind) => boolean;
  readonly rounds: () => readonly ConfirmationRound[];
  readonly logger: Logger;
  readonly clock: Clock;
};

const tickMs = 5_000;
/** A problem makes the view stale if it lasts for this many ticks. A restart of the API server often takes less. */
const graceTicks = 2;

const probedKinds: readonly StoredKind[] = ["GatewayClass", ...policyKinds, ...parentKinds];

/** A watch that is cut off looks like one without changes, so each tick makes one small kind catch up. */
export function createFreshnessMonitor(
  options: FreshnessOptions,
): Freshness & { readonly start: () => void; readonly close: () => void } {
  const { watches, logger, clock } = options;
  const listeners = new Set<() => void>();
  /** The tick at which each lasting problem was first seen. */
  let firstSeen = new Map<unknown, number>();
  let view: ViewFreshness = { kind: "current" };
  let tick = 0;
  let nextKindIndex = 0;
  /** The check that has not succeeded yet. It is repeated with the same kind. */
  let pendingCheck: { readonly beat: number; failure?: string; isRunning?: boolean } | undefined;
  let cancel: (() => void) | undefined;
  let isClosed = false;

  async function checkOneKind(): Promise<void> {
    const candidates = probedKinds.flatMap((kind) => {
      const watch = watches().get(kind);
      return watch !== undefined && watch.state().objects <= smallKindMaxObjects ? [{ kind, watch }] : [];
    });
    const chosen = candidates[nextKindIndex % candidates.length];
    const current = (pendingCheck ??= { beat: tick });
    if (current.isRunning) return;
    current.isRunning = true;
    const failure = await chosen?.watch.catchUp();
    current.isRunning = false;
    if (isClosed) return;
    if (failure !== undefined && failure.kind !== "missing") {
      current.failure =
        failure.kind === "unreachable" ? failure.message : `${chosen?.kind} cannot be read: ${failure.message}`;
      return;
    }
    pendingCheck = undefined;
    nextKindIndex++;
    // After an outage, a watch may hang on a dead connection, or be in a long backoff.
    if (tick - current.beat >= graceTicks) for (const watch of watches().values()) watch.refresh(graceTicks * tickMs);
  }

  /** What is wrong now, each under a key that stays the same while it lasts. */
  function currentProblems(): ReadonlyMap<unknown, string> {
    const found = new Map<unknown, string>();
    if (pendingCheck !== undefined) found.set(pendingCheck, pendingCheck.failure ?? "the API server does not answer");
    for (const [kind, watch] of watches()) {
      const { trouble, isListingAgain } = watch.state();
      if (trouble?.kind === "missing" || (trouble?.kind === "forbidden" && options.isDispensable(kind))) continue;
      if (trouble !== undefined) found.set(kind, `${kind} cannot be read: ${trouble.message}`);
      else if (isListingAgain) found.set(kind, `${kind} is being listed again`);
    }
    for (const round of options.rounds()) found.set(round, round.failure ?? "changes wait for a watch to catch up");
    return found;
  }

  function updateFreshness(): void {
    const found = currentProblems();
    firstSeen = new Map(
      [...found.keys()].map((key) => [key, firstSeen.get(key) ?? (key === pendingCheck ? tick - 1 : tick)]),
    );
    // Once the view is stale, it is current only when all kinds are read again.
    const isLasting = (key: unknown) =>
      tick - (firstSeen.get(key) ?? tick) >= graceTicks || (view.kind === "stale" && typeof key === "string");
    const reason = [...found].find(([key]) => isLasting(key))?.[1];
    const before = view;
    const sinceMs = before.kind === "stale" ? before.sinceMs : Date.now() - graceTicks * tickMs;
    view = reason === undefined ? { kind: "current" } : { kind: "stale", sinceMs, reason };
    if (view.kind === before.kind) return;
    if (reason === undefined) logger.info({}, "this replica's view of the cluster is up to date again");
    else logger.warn({ reason }, "this replica may miss changes of the cluster");
    for (const listener of listeners) listener();
  }

  function schedule(): void {
    if (isClosed) return;
    cancel = clock.after(tickMs, () => {
      tick++;
      updateFreshness();
      checkOneKind().catch((error: unknown) =>
        logger.error({ err: error }, "failed to check whether the view of the cluster is up to date; this is a bug"),
      );
      schedule();
    });
  }

  return {
    view: () => view,
    isUntroubled: () => {
      // A check or a round that has just begun is not a problem yet.
      const hasJustBegun = (key: unknown) =>
        key === pendingCheck
          ? pendingCheck?.beat === tick && pendingCheck.failure === undefined
          : typeof key !== "string" && !firstSeen.has(key);
      return view.kind === "current" && currentProblems().keys().every(hasJustBegun);
    },
    onChange: (listener) => void listeners.add(listener),
    start: schedule,
    close: () => {
      isClosed = true;
      cancel?.();
    },
  };
}
