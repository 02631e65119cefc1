// Loads, renews and restores the CA that signs the certificates for xDS between the operator and its Envoys.
import {
  type CaMaintenance,
  createIdentity,
  type ObservedSecret,
  type OperatorIdentity,
} from "../cluster/identity/index.ts";
import type { ApiServer } from "../cluster/kubernetes/index.ts";
import { type Clock, type Logger, messageOf, onEachTick } from "../core/lib/index.ts";
import type { Change } from "../core/store/index.ts";
import type { EventRecorder } from "../cluster/writer/index.ts";
import { type OperatorOptions, StartError } from "./options.ts";
import { retryAtStart } from "./retry-at-start.ts";

export async function loadOperatorIdentity(
  { logger, identitySecret }: Pick<OperatorOptions, "logger" | "identitySecret">,
  api: ApiServer,
  { namespace, serverNames }: { readonly namespace: string; readonly serverNames: readonly string[] },
  signal: AbortSignal,
): Promise<OperatorIdentity> {
  const apiAtStart = retryAtStart(api, { logger, signal });
  try {
    return await createIdentity({ api, apiAtStart, logger, namespace, secretName: identitySecret, serverNames });
  } catch (error) {
    throw new StartError(messageOf(error));
  }
}

export type AuthorityKeeperOptions = {
  readonly identity: CaMaintenance;
  /** The Secret's `namespace/name`. */
  readonly secret: string;
  readonly isLeader: () => boolean;
  readonly events: Pick<EventRecorder, "tell">;
  readonly logger: Logger;
  readonly clock: Clock;
  /** Called at each tick, once the CA is up to date. */
  readonly onRenewed: () => void;
};

/**
 * Restores the CA's Secret from memory if it is deleted or damaged, and renews the CA before it expires. Only the
 * leader writes.
 */
export type AuthorityKeeper = {
  /** Receives created, updated and deleted objects. */
  readonly observe: (changes: readonly Change[]) => void;
  /** Call it when the leader has changed. */
  readonly update: () => void;
  readonly close: () => void;
};

const retryMs = 5_000;

export function createAuthorityKeeper(options: AuthorityKeeperOptions): AuthorityKeeper {
  const { identity, secret, isLeader, events, logger, clock } = options;
  let work: Promise<void> = Promise.resolve();
  let cancelRetry: (() => void) | undefined;
  let isRenewing = false;
  const stopTicks = onEachTick(clock, renew);

  /** Runs jobs sequentially. */
  function enqueue(failureMessage: string, job: () => Promise<void>): void {
    work = work.then(job).catch((error: unknown) => logger.error({ secret, err: error }, failureMessage));
  }

  function renew(): void {
    // Ticks must not pile up behind an API server that does not respond.
    if (isRenewing) return;
    isRenewing = true;
    enqueue("renewing certificates failed", () =>
      identity.renew(isLeader()).finally(() => {
        isRenewing = false;
        options.onRenewed();
      }),
    );
  }

  function repairNow(): void {
    cancelRetry?.();
    cancelRetry = undefined;
    enqueue("restoring the CA failed", repairSecret);
  }

  async function repairSecret(): Promise<void> {
    const damage = identity.damage();
    if (damage === undefined || !damage.isOurs || !isLeader()) return;
    try {
      const stored = await identity.mend(isLeader());
      if (stored !== undefined) reportRestored(stored, damage.message);
    } finally {
      // Try again if it still looks damaged. If another replica was faster, the next watch event shows that.
      if (identity.damage() !== undefined) cancelRetry = clock.after(retryMs, repairNow);
    }
  }

  function reportRestored({ metadata: { uid = "", resourceVersion = "" } }: ObservedSecret, problem: string): void {
    logger.info({ secret }, "restored the CA's Secret with its last content");
    events.tell(
      { apiVersion: "v1", kind: "Secret", key: secret, uid, resourceVersion },
      {
        type: "Warning",
        action: "RestoreAuthority",
        reason: "AuthorityRestored",
        note: `The CA could not be read from this Secret (${problem}), so its last content was restored`,
      },
    );
  }

  return {
    observe: (changes) => {
      for (const { kind, key, object } of changes) {
        if (kind !== "Secret" || key !== secret) continue;
        enqueue("reading the CA failed", () => identity.observe(object));
        repairNow();
      }
    },
    update: () => {
      repairNow();
      renew();
    },
    close: () => {
      cancelRetry?.();
      stopTicks();
    },
  };
}
