import { hash } from "node:crypto";
import { keptCauseOf, type KubernetesSource, readClusterObject } from "../../cluster/source/kubernetes/index.ts";
import type { EventRecorder } from "../../cluster/writer/kubernetes/index.ts";
import { isRawObject } from "../../cluster/kubernetes/index.ts";
import { fieldOf, parseJson, textOf } from "../../core/lib/index.ts";
import { type Change, isStoredKind } from "../../core/store/index.ts";
import type { MetricDefinition } from "../../core/telemetry/index.ts";
import { createSavedData, type Data, joinText, type SavedDataOptions, splitText } from "./saved-data.ts";
import { regarding } from "./regarding.ts";

export type SavedGuardsOptions = SavedDataOptions & {
  readonly guards: () => KubernetesSource["guards"];
  readonly events: Pick<EventRecorder, "tell">;
};

export type SavedGuards = {
  readonly observe: (changes: readonly Change[]) => void;
  /** Call it when the leader may have changed. */
  readonly update: () => void;
  readonly metric: MetricDefinition;
  readonly close: () => void;
};

const idOf = ({ kind, key }: Change): string => `-${hash("sha256", `${kind} ${key}`).slice(0, 16)}`;

/**
 * Saves each guard that has vanished with its CRD in a ConfigMap, so that it stays in force after a restart of the
 * operator. It ends when somebody creates the guard again, or deletes that ConfigMap.
 */
export function createSavedGuards(options: SavedGuardsOptions): SavedGuards {
  const { guards, events, isLeader, logger } = options;
  const saved = createSavedData("guards", options);
  /** The guards that are kept, by the id of their ConfigMap. */
  const kept = new Map<string, Change>();

  function note(id: string, change: Change): void {
    if (kept.has(id)) return;
    kept.set(id, change);
    const { kind, key, object } = change;
    const text = `${kind} ${key} was deleted with its CRD, and stays in force. Create it again, or delete the ConfigMap ${saved.keyOf(id)} to end it`;
    logger.warn({}, text);
    if (object !== undefined && isLeader())
      events.tell(regarding(key, object), { type: "Warning", action: "KeepGuard", reason: "GuardKept", note: text });
  }

  function follow(change: Change): void {
    const isKept = keptCauseOf(change.object) === "CRD";
    if (!isKept && (kept.size === 0 || !kept.values().some(({ key }) => key === change.key))) return;
    const id = idOf(change);
    if (isKept) {
      note(id, change);
      if (!saved.stored.has(id)) saved.due.set(id, splitText(JSON.stringify({ ...change.object, status: undefined })));
    } else if (kept.delete(id)) saved.due.set(id, undefined);
  }

  function followConfigMap(id: string): void {
    const [known, data] = [kept.get(id), saved.stored.get(id)];
    if (known !== undefined) {
      saved.due.delete(id);
      if (data === undefined) guards().discard(known.kind, known.key);
    } else if (data !== undefined) {
      const guard = parseGuard(data);
      if (guard === undefined) return;
      if (guards().keep(guard) === "exists") saved.due.set(id, undefined);
      else note(id, guard);
    }
  }

  return {
    observe: (changes) => {
      for (const change of changes) follow(change);
      for (const id of saved.observe(changes)) followConfigMap(id);
      saved.flush();
    },
    update: saved.flush,
    metric: {
      name: "gatewright_kept_guards",
      help: "Guards that were deleted with their CRD, and stay in force.",
      kind: "gauge",
      read: () => [{ value: kept.size }],
    },
    close: saved.close,
  };
}

function parseGuard(data: Data): Change | undefined {
  const object = parseJson(joinText(data));
  const kind = textOf(fieldOf(object, "kind"));
  if (!isStoredKind(kind) || !isRawObject(object)) return undefined;
  const { kept: _, unread: __, ...stored } = object;
  const reading = readClusterObject(kind, stored);
  return reading.kind === "change" ? reading.change : undefined;
}
