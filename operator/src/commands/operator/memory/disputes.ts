import { type Clock, deepEqual } from "../../../core/lib/index.ts";
import { type KeptName, memoryKey, supersedes } from "../../../gatewayapi/index.ts";
import type { Reconciler } from "../../../serve/reconcile/index.ts";
import type { Data, SavedData } from "../saved-data.ts";
import { formatCopy, parseCopy, placeOf, type Topic } from "./copies.ts";

export type DisputesOptions = {
  readonly memory: Reconciler["memory"];
  readonly shelves: Readonly<Record<Topic, Pick<SavedData, "stored" | "offer">>>;
  readonly isLeader: () => boolean;
  readonly clock: Clock;
};

export type Disputes = {
  /** Call it when an entry or its copy has changed, with the data of both. */
  readonly note: (name: KeptName, own: Data | undefined, saved: Data | undefined) => void;
  readonly close: () => void;
};

/** The leader has at least this long to save an entry. */
const patienceMs = 5_000;

/**
 * Resolves conflicts between the last known good entries of a non-leader replica and the saved copies. A new leader
 * lacks whatever was lost before it started, and any replica can miss the last good version. So the replica with the
 * later version passes it on.
 */
export function createDisputes({ memory, shelves, isLeader, clock }: DisputesOptions): Disputes {
  const disputed = new Map<string, KeptName>();
  let isRunning = false;
  let isClosed = false;

  async function run(): Promise<void> {
    isRunning = true;
    while (disputed.size > 0) {
      const waiting = [...disputed];
      await new Promise<void>((resolve) => clock.after(patienceMs, resolve));
      for (const [key, name] of waiting) {
        if (disputed.get(key) !== name) continue;
        disputed.delete(key);
        if (isClosed || isLeader() || (await settle(name))) continue;
        disputed.set(key, name);
        break;
      }
    }
    isRunning = false;
  }

  /** Returns false if a write has failed. */
  async function settle(name: KeptName): Promise<boolean> {
    const { topic, id } = placeOf(name);
    const { stored, offer } = shelves[topic];
    const [own, saved] = [memory?.get(memoryKey(name)), stored.get(id)];
    const [data, copy] = [own && formatCopy(own), saved && parseCopy(topic, saved)];
    // We cannot tell whether the leader never saved a guard or an administrator deleted its copy, so we save it.
    if (own && data && (copy === undefined || supersedes(own, copy))) return await offer(id, data);
    // The source decides whether to keep a guard or spec, and it has already received the saved copy.
    if (copy && (own ? supersedes(copy, own) : !("change" in copy))) memory?.restore(copy);
    return true;
  }

  return {
    note: (name, own, saved) => {
      if (isLeader() || deepEqual(own, saved)) return void disputed.delete(memoryKey(name));
      // A new object tells `run` that the entry has changed during its pause, so the leader gets more time.
      disputed.set(memoryKey(name), { ...name });
      if (!isRunning) void run();
    },
    close: () => void (isClosed = true),
  };
}
