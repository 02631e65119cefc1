// Sends a replica's Envoys to another replica of the operator while its watches of the API server are stale.
import type { Freshness } from "../../cluster/source/kubernetes/index.ts";
import type { Clock, Logger } from "../../core/lib/index.ts";

export type HandOverOptions = {
  readonly freshness: Pick<Freshness, "view" | "onChange">;
  /**
   * Whether a reconnecting Envoy can reach another replica whose view of the cluster is current. The promise never
   * rejects.
   */
  readonly isPeerCurrent: () => Promise<boolean>;
  /** Gets the reason when this replica must refuse its Envoys, and undefined when it takes them again. */
  readonly onChange: (reason: string | undefined) => void;
  readonly clock: Clock;
  readonly logger: Logger;
};

export type HandOver = {
  /** Why this replica leaves its Envoys to others; undefined if it serves them. */
  readonly reason: () => string | undefined;
  readonly close: () => void;
};

const askAgainMs = 3_000;
/** A single query may miss the up-to-date replica by chance. */
const maxMisses = 2;

/**
 * Decides whether a replica with a stale view hands its Envoys over. It does so only while another replica is current:
 * if the API server is down for all, a stale configuration is the best that any Envoy can get.
 */
export function createHandOver({ freshness, isPeerCurrent, onChange, clock, logger }: HandOverOptions): HandOver {
  let reason: string | undefined;
  /** The current period with a stale view. Answers that arrive after it has ended are ignored. */
  let stalePeriod: { misses: number; cancel?: () => void } | undefined;

  function set(now: string | undefined): void {
    if ((now === undefined) === (reason === undefined)) return;
    reason = now;
    if (now === undefined) logger.info({}, "this replica serves Envoys again");
    else logger.warn({ reason: now }, "handing the Envoys over to a replica whose view of the cluster is up to date");
    onChange(now);
  }

  async function ask(own: NonNullable<typeof stalePeriod>): Promise<void> {
    const isCurrent = await isPeerCurrent();
    const view = freshness.view();
    if (stalePeriod !== own || view.kind === "current") return;
    own.misses = isCurrent ? 0 : own.misses + 1;
    if (isCurrent) set(view.reason);
    else if (own.misses >= maxMisses) set(undefined);
    own.cancel = clock.after(askAgainMs, () => void ask(own));
  }

  function endStalePeriod(): void {
    stalePeriod?.cancel?.();
    stalePeriod = undefined;
  }

  freshness.onChange(() => {
    endStalePeriod();
    if (freshness.view().kind === "current") set(undefined);
    else void ask((stalePeriod = { misses: 0 }));
  });

  return { reason: () => reason, close: endStalePeriod };
}
