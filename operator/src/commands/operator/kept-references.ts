// docs/adr/0116-a-class-keeps-its-settings.md
import { kinds } from "@gatewright/crd-types";
import type { GatewayClass } from "@gatewright/crd-types/gateway/v1";
import { type ApiServer, resourcePath } from "../../cluster/kubernetes/index.ts";
import { createApplyQueue, type EventRecorder, outcomeOf } from "../../cluster/writer/kubernetes/index.ts";
import { type Clock, deepEqual, type Logger } from "../../core/lib/index.ts";
import type { Change } from "../../core/store/index.ts";
import type { Reconciler } from "../../serve/reconcile/index.ts";
import type { SavedSettings } from "./saved-settings.ts";
import { regarding } from "./regarding.ts";

export type KeptReferencesOptions = {
  readonly api: ApiServer;
  readonly controllerName: string;
  readonly settings: Pick<SavedSettings, "of">;
  readonly reconciler: Pick<Reconciler, "apply" | "onRound">;
  readonly events: Pick<EventRecorder, "tell">;
  readonly isLeader: () => boolean;
  readonly logger: Logger;
  readonly clock: Clock;
};

export type KeptReferences = {
  /** Returns the changes to apply, in which our classes have the references that they have lost. */
  readonly keep: (changes: readonly Change[]) => Change[];
  /** Call it when the leader may have changed. */
  readonly update: () => void;
  readonly close: () => Promise<void>;
};

type Reference = GatewayClass["spec"]["parametersRef"];

/** A class of ours without `parametersRef`, and the reference with which it was last given to the reconciler. */
type Bare = { readonly object: GatewayClass; readonly given: Reference };

/**
 * Gives a class its `parametersRef` back when that is removed, as any tool does that applies the class without it. The
 * settings stay in effect meanwhile. Only the reference to a MeshConfig without settings can be removed.
 */
export function createKeptReferences(options: KeptReferencesOptions): KeptReferences {
  const { api, controllerName, settings, reconciler, events, isLeader, logger, clock } = options;
  const bare = new Map<string, Bare>();
  /** The classes that lost their reference after the last round. That round may have seen their MeshConfig emptied. */
  const fresh = new Set<string>();
  const queue = createApplyQueue({
    clock,
    maxInFlight: 1,
    mayRun: isLeader,
    work: writeBack,
    onError: (gatewayClass, error) =>
      logger.error({ gatewayClass, err: error }, "failed to restore the parametersRef; this is a bug"),
  });

  function referenceOf(name: string): Reference {
    const { metadata, spec = {} } = settings.of({ kind: "GatewayClass", name }) ?? {};
    if (metadata === undefined || Object.keys(spec).length === 0) return undefined;
    const { group, kind } = kinds.MeshConfig;
    return { group, kind, name: metadata.name ?? "", namespace: metadata.namespace ?? "" };
  }

  function withReference(key: string, object: GatewayClass): Change {
    const given = referenceOf(key);
    bare.set(key, { object, given });
    if (given === undefined) return { kind: "GatewayClass", key, object };
    fresh.add(key);
    return { kind: "GatewayClass", key, object: { ...object, spec: { ...object.spec, parametersRef: given } } };
  }

  function pass(change: Change): Change {
    if (change.kind !== "GatewayClass") return change;
    const { key, object } = change;
    bare.delete(key);
    const isBare = object?.spec.controllerName === controllerName && object.spec.parametersRef === undefined;
    return isBare ? withReference(key, object) : change;
  }

  /** The classes whose settings were read from their ConfigMap, or emptied, after the class itself had passed. */
  const outdated = (): Change[] =>
    [...bare].flatMap(([key, { object, given }]) =>
      deepEqual(given, referenceOf(key)) ? [] : withReference(key, object),
    );

  async function writeBack(name: string): Promise<number | undefined> {
    const { object, given: parametersRef } = bare.get(name) ?? {};
    if (object === undefined || parametersRef === undefined) return undefined;
    const { resourceVersion = "" } = object.metadata;
    const outcome = await outcomeOf(
      api.request({
        method: "PATCH",
        path: resourcePath({ ...kinds.GatewayClass, name }),
        contentType: "application/merge-patch+json",
        // With the resourceVersion, the patch fails rather than overwrite a reference that somebody has just set.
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
    const config = `MeshConfig ${parametersRef.namespace}/${parametersRef.name}`;
    const note = `spec.parametersRef was removed, so the reference to ${config} was restored. To use the default settings, refer to a MeshConfig without a spec`;
    logger.warn({ gatewayClass: name }, note);
    events.tell(regarding(name, object), {
      type: "Warning",
      action: "RestoreParameters",
      reason: "ParametersRestored",
      note,
    });
    return undefined;
  }

  reconciler.onRound(() => {
    const changes = outdated();
    if (changes.length > 0) reconciler.apply(changes);
    for (const name of fresh) queue.wake(name);
    fresh.clear();
  });

  return { keep: (changes) => [...changes.map(pass), ...outdated()], update: queue.resume, close: queue.close };
}
