// Reconciles a non-leader replica's last known good objects with the copies that the leader saves in ConfigMaps.
// `shelves` has those copies, by topic.
import { type Clock, deepEqual } from "../../core/lib/index.ts";
import { lastKnownGoodKey, type LastKnownGoodName, supersedes } from "../../gatewayapi/index.ts";
import type { Reconciler } from "../../serve/reconcile/index.ts";
import type { ConfigMapData } from "../../stored/index.ts";
import type { SavedData } from "../saved-data.ts";
import { type CopyTopic, decodeLastKnownGood, encodeLastKnownGood, splitCopyName } from "./copies.ts";

export type CopyConflictsOptions = {
  readonly memory: Reconciler["memory"];
  readonly shelves: Readonly<Record<CopyTopic, Pick<SavedData, "stored" | "offer">>>;
  readonly isLeader: () => boolean;
  readonly clock: Clock;
};

export type CopyConflicts = {
  /** Call it when an entry or its copy has changed, with the data of both. */
  readonly note: (name: LastKnownGoodName, local: ConfigMapData | undefined, saved: ConfigMapData | undefined) => void;
  readonly close: () => void;
};

/** The leader has at least this long to save an entry. */
const leaderGraceMs = 5_000;

/** Any replica, even the leader, can miss the last good version. So the one with the later version passes it on. */
export function createCopyConflicts({ memory, shelves, isLeader, clock }: CopyConflictsOptions): CopyConflicts {
  const pendingConflicts = new Map<string, LastKnownGoodName>();
  let isRunning = false;
  let isClosed = false;

  async function resolveAfterGrace(): Promise<void> {
    isRunning = true;
    while (pendingConflicts.size > 0) {
      const waiting = [...pendingConflicts];
      await new Promise<void>((resolve) => clock.after(leaderGraceMs, resolve));
      for (const [key, name] of waiting) {
        if (pendingConflicts.get(key) !== name) continue;
        pendingConflicts.delete(key);
        if (isClosed || isLeader() || (await resolveConflict(name))) continue;
        pendingConflicts.set(key, name);
        break;
      }
    }
    isRunning = false;
  }

  /** Returns false if a write has failed. */
  async function resolveConflict(name: LastKnownGoodName): Promise<boolean> {
    const { topic, id } = splitCopyName(name);
    const { stored, offer } = shelves[topic];
    const [local, saved] = [memory.get(lastKnownGoodKey(name)), stored.get(id)];
    const [data, copy] = [local && encodeLastKnownGood(local), saved && decodeLastKnownGood(topic, saved)];
    // We cannot tell whether the leader never saved a guard or an administrator deleted its copy, so we save it.
    if (local && data && (copy === undefined || supersedes(local, copy))) return await offer(id, data);
    // The source decides whether to keep a guard or spec, and it has already received the saved copy.
    if (copy && (local ? supersedes(copy, local) : !("change" in copy))) memory.restore(copy);
    // A replica can miss a brief obstacle, and an Envoy drains if it moves to one with another form of its table.
    else if (copy?.kind === "Gateway") memory.followTables(copy);
    return true;
  }

  return {
    note: (name, local, saved) => {
      if (isLeader() || deepEqual(local, saved)) return void pendingConflicts.delete(lastKnownGoodKey(name));
      // A new object tells `resolveAfterGrace` that the entry has changed during the delay, so the leader gets more
      // time.
      pendingConflicts.set(lastKnownGoodKey(name), { ...name });
      if (!isRunning) void resolveAfterGrace();
    },
    close: () => void (isClosed = true),
  };
}
