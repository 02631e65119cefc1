// Sends a replica's Envoys to another replica of the operator while its watches of the API server are stale.
import type { Freshness } from "../cluster/source/kubernetes/index.ts";
import type { Clock, Logger } from "../core/lib/index.ts";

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

const peerPollMs = 3_000;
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

  function setReason(newReason: string | undefined): void {
    if ((newReason === undefined) === (reason === undefined)) return;
    reason = newReason;
    if (newReason === undefined) logger.info({}, "this replica serves Envoys again");
    else
      logger.warn(
        { reason: newReason },
        "handing the Envoys over to a replica whose view of the cluster is up to date",
      );
    onChange(newReason);
  }

  async function pollPeers(period: NonNullable<typeof stalePeriod>): Promise<void> {
    const isCurrent = await isPeerCurrent();
    const view = freshness.view();
    if (stalePeriod !== period || view.kind === "current") return;
    period.misses = isCurrent ? 0 : period.misses + 1;
    if (isCurrent) setReason(view.reason);
    else if (period.misses >= maxMisses) setReason(undefined);
    period.cancel = clock.after(peerPollMs, () => void pollPeers(period));
  }

  function endStalePeriod(): void {
    stalePeriod?.cancel?.();
    stalePeriod = undefined;
  }

  freshness.onChange(() => {
    endStalePeriod();
    if (freshness.view().kind === "current") setReason(undefined);
    else void pollPeers((stalePeriod = { misses: 0 }));
  });

  return { reason: () => reason, close: endStalePeriod };
}
