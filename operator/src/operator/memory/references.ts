// Writes back a GatewayClass's `parametersRef` when a tool applies the class without it:
// operator/src/operator/README.md
import { kinds } from "@gatewright/crd-types";
import { type ApiServer, resourcePath } from "../../cluster/kubernetes/index.ts";
import { classifyResponse, createApplyQueue, type EventRecorder } from "../../cluster/writer/kubernetes/index.ts";
import type { Clock, Logger } from "../../core/lib/index.ts";
import { lastGoodParametersRef } from "../../gatewayapi/index.ts";
import type { Reconciler } from "../../serve/reconcile/index.ts";
import { eventSubjectOf } from "../regarding.ts";

export type ClassRefRestorerOptions = {
  readonly api: ApiServer;
  readonly reconciler: Pick<Reconciler, "store" | "translation" | "memory" | "read" | "onRound">;
  readonly events: Pick<EventRecorder, "tell">;
  readonly isLeader: () => boolean;
  readonly logger: Logger;
  readonly clock: Clock;
};

export type ClassRefRestorer = {
  /** Call it when the leader may have changed. */
  readonly update: () => void;
  readonly close: () => Promise<void>;
};

/**
 * Creates the controller that restores it. The class's settings stay in effect meanwhile. A reference can be removed
 * only if its MeshConfig has no settings.
 */
export function createClassRefRestorer(options: ClassRefRestorerOptions): ClassRefRestorer {
  const { api, reconciler, events, isLeader, logger, clock } = options;
  const classes = reconciler.store.objects.GatewayClass;
  const changed = classes.watch();
  const queue = createApplyQueue({
    clock,
    maxInFlight: 1,
    mayRun: isLeader,
    work: restoreRef,
    onError: (gatewayClass, error) =>
      logger.error({ gatewayClass, err: error }, "failed to restore the parametersRef; this is a bug"),
  });

  function findRemovedRef(name: string) {
    const [object, view] = [classes.get(name), reconciler.translation.classes.get(name)];
    if (object === undefined || view === undefined) return undefined;
    const parametersRef = object.spec.parametersRef ? undefined : lastGoodParametersRef(reconciler, name);
    return parametersRef && { object, parametersRef };
  }

  async function restoreRef(name: string): Promise<number | undefined> {
    const removed = await reconciler.read(() => findRemovedRef(name));
    if (removed === undefined) return undefined;
    const { object, parametersRef } = removed;
    const { resourceVersion = "" } = object.metadata;
    const outcome = await classifyResponse(
      api.request({
        method: "PATCH",
        path: resourcePath({ ...kinds.GatewayClass, name }),
        contentType: "application/merge-patch+json",
        // With the resourceVersion, the patch fails rather than overwrite what somebody has just set.
        body: { metadata: { resourceVersion }, spec: { parametersRef } },
      }),
    );
    if (outcome.kind === "gone") return undefined;
    if (outcome.kind === "conflict" || outcome.kind === "unavailable") return queue.nextRetryMs(name, false);
    if (outcome.kind !== "done") {
      logger.warn(
        { gatewayClass: name, err: outcome.message },
        "cannot restore the parametersRef of a GatewayClass; its settings stay in effect",
      );
      return queue.nextRetryMs(name, true);
    }
    const note = `spec.parametersRef was removed, so the reference to MeshConfig ${parametersRef.namespace}/${parametersRef.name} was restored. To use the default settings, refer to a MeshConfig without a spec`;
    logger.warn({ gatewayClass: name }, note);
    events.tell(eventSubjectOf(name, object), {
      type: "Warning",
      action: "RestoreParameters",
      reason: "ParametersRestored",
      note,
    });
    return undefined;
  }

  reconciler.onRound(() => {
    for (const name of changed.take()) if (findRemovedRef(name)) queue.wake(name);
  });

  return { update: queue.resume, close: queue.close };
}
