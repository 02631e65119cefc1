// Keeps a guard in force when it is deleted along with its namespace or CRD. Kubernetes deletes such objects in any
// order, so its routes could otherwise be served unprotected.
import type { ApiServer } from "../../kubernetes/index.ts";
import type { Clock, Logger } from "../../../core/lib/index.ts";
import { namespaceOf } from "../../../core/kubernetes-facts/index.ts";
import { type Change, type KeptCause, retentionCauseOf, type StoredKind } from "../../../core/store/index.ts";
import type { DelayedChange } from "./change-order.ts";
import { crdPath, type DeletionState, goneState, namespacePath, readDeletionState } from "./lifetimes.ts";
import { guardKinds, type StoredResource, withStoreFields } from "./protection.ts";

export type VanishedGuardsOptions = {
  readonly api: ApiServer;
  /** Takes a change as if the watch of its kind had reported it. */
  readonly deliver: (change: Change) => void;
  /** Keeps the data of the Secrets and ConfigMaps that a guard refers to. */
  readonly refer: (change: Change) => void;
  /** Whether the cluster has the object, as far as its watch knows. */
  readonly exists: (object: Pick<Change, "kind" | "key">) => boolean;
  readonly isServed: (kind: StoredKind) => boolean;
  readonly logger: Logger;
  readonly clock: Clock;
};

export type VanishedGuards = {
  /**
   * Finds the guards that must stay in force although they are deleted. A string result says why that cannot be decided
   * now.
   */
  readonly revise: (delayed: readonly DelayedChange[]) => Promise<ReadonlyMap<DelayedChange, Change> | string>;
  /** Call it with the changes that were applied. */
  readonly observe: (changes: readonly Change[]) => void;
  /** Whether a namespace is being deleted, as far as its watch knows. */
  readonly isEnding: (namespace: string) => boolean;
  /** Puts a guard in force that another replica has kept after its CRD was deleted, unless the cluster has it again. */
  readonly keep: (change: Change) => "kept" | "exists";
  /** Stops enforcing a guard that has been kept since its CRD was deleted. */
  readonly discard: (kind: StoredKind, key: string) => void;
  readonly close: () => void;
};

/** How long we wait for the watch to show that a namespace is being deleted, before we ask the API server again. */
const recheckMs = 2_000;

function reasonToKeepGuard(guard: StoredResource, namespace: DeletionState, crd: DeletionState): KeptCause | undefined {
  const { creationTimestamp } = guard.metadata;
  if (namespace.isGoneSince(creationTimestamp)) return undefined;
  if (namespace.isEnding) return "namespace";
  // A namespace that is no longer being deleted is a new one, even if it was created within the same second.
  if (retentionCauseOf(guard) === "namespace") return undefined;
  return crd.isEnding || crd.isGoneSince(creationTimestamp) ? "CRD" : undefined;
}

export function createVanishedGuards(options: VanishedGuardsOptions): VanishedGuards {
  const { api, deliver, exists, isServed, logger, clock } = options;
  const terminatingNamespaces = new Set<string>();
  /** The deletions of the guards that stay until their namespace is gone. */
  const deferredDeletions = new Map<string, Change>();
  const forcedDeletions = new WeakSet<Change>();
  let cancelRecheck: (() => void) | undefined;

  async function revise(delayed: readonly DelayedChange[]): Promise<ReadonlyMap<DelayedChange, Change> | string> {
    const deleted = delayed.filter(
      ({ change }) => !change.object && guardKinds.includes(change.kind) && !forcedDeletions.has(change),
    );
    const unserved = guardKinds.filter((kind) => !isServed(kind));
    const pathsOf = ({ change }: DelayedChange) => [namespacePath(namespaceOf(change.key)), crdPath(change.kind)];
    const reads = [...new Set(deleted.flatMap(pathsOf))].map(
      async (path) => [path, await readDeletionState(api, path)] as const,
    );
    const deletionStates = new Map(await Promise.all(reads));
    for (const kind of unserved) deletionStates.set(crdPath(kind), goneState);
    const revised = new Map<DelayedChange, Change>();
    for (const each of deleted) {
      const [namespace = "", crd = ""] = pathsOf(each).map((path) => deletionStates.get(path));
      if (typeof namespace === "string") return namespace;
      if (typeof crd === "string") return crd;
      const kept = each.before && reasonToKeepGuard(each.before, namespace, crd);
      if (each.before && kept) revised.set(each, withStoreFields(each.change, each.before, { kept }));
    }
    return revised;
  }

  /** Retries the deferred deletions whose namespace is no longer being deleted, as far as its watch knows. */
  function retryDeferredDeletions(): void {
    const due = [...deferredDeletions].filter(([, { key }]) => !terminatingNamespaces.has(namespaceOf(key)));
    for (const [name] of due) deferredDeletions.delete(name);
    for (const [, deletion] of due) if (!exists(deletion)) deliver(deletion);
  }

  function observe(changes: readonly Change[]): void {
    let hasNamespaceGone = false;
    for (const change of changes) {
      const { kind, key, object } = change;
      if (retentionCauseOf(object) !== undefined && !exists(change)) options.refer(change);
      if (kind === "Namespace" && object?.metadata.deletionTimestamp !== undefined) terminatingNamespaces.add(key);
      else if (kind === "Namespace") hasNamespaceGone = terminatingNamespaces.delete(key) || hasNamespaceGone;
      else if (retentionCauseOf(object) === "namespace") {
        logger.info({}, `${kind} ${key} stays in force until its namespace is gone`);
        deferredDeletions.set(`${kind} ${key}`, { kind, key, object: undefined });
        cancelRecheck?.();
        cancelRecheck = clock.after(recheckMs, retryDeferredDeletions);
      }
    }
    if (hasNamespaceGone) retryDeferredDeletions();
  }

  return {
    revise,
    observe,
    isEnding: (namespace) => terminatingNamespaces.has(namespace),
    keep: (change) => {
      if (change.object === undefined || exists(change)) return "exists";
      deliver(withStoreFields(change, change.object, { kept: "CRD" }));
      return "kept";
    },
    discard: (kind, key) => {
      if (exists({ kind, key })) return;
      const deletion: Change = { kind, key, object: undefined };
      forcedDeletions.add(deletion);
      deliver(deletion);
    },
    close: () => cancelRecheck?.(),
  };
}
