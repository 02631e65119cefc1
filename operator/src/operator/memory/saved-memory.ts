// Saves the last known good objects (the "memory") in ConfigMaps and Secrets, so that a new replica serves the same as
// an old one. They include guards: auth filters, which stay in force if their CRD is deleted.
// operator/src/operator/README.md
import type { KubernetesSource } from "../../cluster/source/kubernetes/index.ts";
import type { EventRecorder } from "../../cluster/writer/kubernetes/index.ts";
import { type Change, isStoredKind, prunedFieldsOf, retentionCauseOf } from "../../core/store/index.ts";
import type { MetricDefinition } from "../../core/telemetry/index.ts";
import { describePruned, lastKnownGoodKey, type LastKnownGoodName, prunedAdvice } from "../../gatewayapi/index.ts";
import type { Reconciler } from "../../serve/reconcile/index.ts";
import { gatewayServedBy } from "../../stored/index.ts";
import { eventSubjectOf } from "../regarding.ts";
import { createSavedData, type SavedDataOptions } from "../saved-data.ts";
import { type CopyTopic, decodeLastKnownGood, encodeLastKnownGood, splitCopyName } from "./copies.ts";
import { createCopyConflicts } from "./conflicts.ts";

export type PersisterOptions = SavedDataOptions & {
  readonly reconciler: Pick<Reconciler, "memory" | "onRound">;
  readonly guards: () => KubernetesSource["guards"];
  readonly events: Pick<EventRecorder, "tell">;
};

export type LastKnownGoodPersister = {
  /** Call it with the changes that the reconciler has got. */
  readonly observe: (changes: readonly Change[]) => void;
  /** Call it when the leader may have changed. */
  readonly update: () => void;
  readonly metric: MetricDefinition;
  readonly close: () => void;
};

/** The leader keeps a copy of each entry, and each replica reads the copies before it first reconciles. */
export function persistLastKnownGood(options: PersisterOptions): LastKnownGoodPersister {
  const { reconciler, guards, events, isLeader, logger } = options;
  const { memory } = reconciler;
  const takeChanged = memory.watch();
  const openStore = (topic: CopyTopic) => ({
    ...createSavedData(topic, options),
    topic,
    names: new Map<string, LastKnownGoodName>(),
  });
  const storesByTopic = {
    settings: openStore("settings"),
    certificates: openStore("certificates"),
    guards: openStore("guards"),
    specs: openStore("specs"),
  };
  const allStores = Object.values(storesByTopic);
  const conflicts = createCopyConflicts({ ...options, memory, shelves: storesByTopic });
  /** The entries whose guards stay in force although they no longer exist in the cluster. */
  const retainedGuards = new Set<string>();
  let hasStarted = false;

  function flush(): void {
    for (const savedData of allStores) savedData.flush();
  }

  function queueCopyWrite({ kind, key }: LastKnownGoodName): void {
    const name = { kind, key };
    const { topic, id } = splitCopyName(name);
    const { stored, due, names, keyOf } = storesByTopic[topic];
    const entry = memory.get(lastKnownGoodKey(name));
    const data = entry && encodeLastKnownGood(entry);
    // Only the leader works off pending writes, so other replicas must not accumulate needless deletions.
    if (data !== undefined || stored.has(id) || isLeader()) due.set(id, data);
    else due.delete(id);
    conflicts.note(name, data, stored.get(id));
    if (entry === undefined) names.delete(id);
    else names.set(id, name);
    reportRetainedGuard(lastKnownGoodKey(name), entry && "change" in entry ? entry.change : undefined, keyOf(id));
  }

  function reportRetainedGuard(name: string, change: Change | undefined, copy: string): void {
    const note = change && describeRetainedGuard(change, copy);
    if (note === undefined || change?.object === undefined) return void retainedGuards.delete(name);
    if (retainedGuards.has(name)) return;
    retainedGuards.add(name);
    logger.warn({}, note);
    const event = { type: "Warning", action: "KeepGuard", reason: "GuardKept", note } as const;
    if (isLeader()) events.tell(eventSubjectOf(change.key, change.object), event);
  }

  function loadCopy({ topic, stored, due, names }: ReturnType<typeof openStore>, id: string): void {
    const [data, known] = [stored.get(id), names.get(id)];
    const copy = data && decodeLastKnownGood(topic, data);
    // A write that is still pending predates this change. The next round compares a restored entry with its copy.
    due.delete(id);
    if (copy !== undefined) {
      const { kind, key } = copy;
      names.set(id, { kind, key });
      memory.restore(copy);
      if (copy.kind === "Guard" && known === undefined) guards().keep(copy.change);
      if (copy.kind === "Spec") guards().keepSpec?.(copy.change);
    } else if (known?.kind === "Guard" && data === undefined) {
      // An administrator removes a retained guard by deleting its saved copy.
      const [kind = "", key = ""] = known.key.split(" ");
      if (isStoredKind(kind)) guards().discard(kind, key);
    } else if (known !== undefined && hasStarted) queueCopyWrite(known);
  }

  reconciler.onRound(() => {
    hasStarted = true;
    for (const name of takeChanged()) queueCopyWrite(name);
    flush();
  });

  return {
    observe: (changes) => {
      for (const savedData of allStores) for (const id of savedData.observe(changes)) loadCopy(savedData, id);
      for (const { object } of hasStarted ? [] : changes) {
        const gateway = object?.kind === "Service" ? gatewayServedBy(object) : undefined;
        if (gateway && !storesByTopic.settings.names.has(splitCopyName(gateway).id)) memory.restore(gateway);
      }
      flush();
    },
    update: flush,
    metric: {
      name: "gatewright_kept_guards",
      help: "Guards that stay in force although their CRD was deleted, or has pruned some of their fields.",
      kind: "gauge",
      read: () => [{ value: retainedGuards.size }],
    },
    close: () => {
      for (const each of [conflicts, ...allStores]) each.close();
    },
  };
}

function describeRetainedGuard({ kind, key, object }: Change, copy: string): string | undefined {
  if (retentionCauseOf(object) === "CRD")
    return `${kind} ${key} was deleted with its CRD, and stays in force. Create it again, or delete the ConfigMap ${copy} to end it`;
  const pruned = prunedFieldsOf(object);
  return pruned.length === 0 ? undefined : `${kind} ${key}: ${describePruned(pruned)}; ${prunedAdvice}`;
}
