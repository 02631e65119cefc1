// Saves which guards hold which targets, so that each replica knows a guard that has gone, also if none ran at the
// time. The replicas read these ConfigMaps from their stores: gatewayapi/holds/memory.ts
import type { Change } from "../../core/store/index.ts";
import { copyIdOf, formatHolds, offerSuffix, parseHolds, type TargetHolds } from "../../gatewayapi/index.ts";
import type { Reconciler } from "../../serve/reconcile/index.ts";
import { createSavedData, type SavedDataOptions } from "../saved-data.ts";

export type SavedHolds = {
  readonly observe: (changes: readonly Change[]) => void;
  /** Call it when the leader may have changed. */
  readonly update: () => void;
  readonly close: () => void;
};

/** The leader has at least this long to save a loss. */
const leaderGraceMs = 5_000;

export function persistHolds(reconciler: Pick<Reconciler, "holds" | "onRound">, options: SavedDataOptions): SavedHolds {
  const { holds } = reconciler;
  const saved = createSavedData("holds", options);
  const changed = holds.watch();
  const targetsOfCopy = new Map<string, Map<string, TargetHolds>>();
  /** The copies that may differ from what this replica remembers. */
  const unsaved = new Set<string>();
  /** The copies that this replica will soon search for its losses. */
  const doubted = new Set<string>();
  let hasStarted = false;
  let isClosed = false;

  function doubt(id: string): void {
    if (doubted.has(id) || options.isLeader()) return;
    doubted.add(id);
    options.clock.after(leaderGraceMs, () => void offerMissed(id));
  }

  /** Any replica, even the leader, can miss a guard that existed only for a while. */
  async function offerMissed(id: string): Promise<void> {
    doubted.delete(id);
    if (isClosed || options.isLeader()) return;
    const copy = parseHolds(saved.stored.get(id));
    const missed = [...(targetsOfCopy.get(id) ?? [])].flatMap(([target, own]) => {
      const known = new Set(copy.get(target)?.holds.map(({ guard }) => guard));
      const lost = own.holds.filter(({ guard, isDeleted }) => isDeleted && !known.has(guard));
      return lost.length > 0 ? [[target, { ...own, holds: lost }] as const] : [];
    });
    if (missed.length > 0 && !(await saved.offer(id + offerSuffix, formatHolds(new Map(missed))))) doubt(id);
  }

  function save(): void {
    if (!hasStarted || !options.isLeader()) return;
    for (const id of unsaved) {
      const targets = targetsOfCopy.get(id);
      saved.due.set(id, targets && formatHolds(targets));
    }
    unsaved.clear();
    saved.flush();
  }

  reconciler.onRound(() => {
    hasStarted = true;
    for (const target of changed.take()) {
      const [id, entry] = [copyIdOf(target), holds.get(target)];
      const targets = targetsOfCopy.get(id) ?? new Map<string, TargetHolds>();
      if (entry === undefined) targets.delete(target);
      else targets.set(target, entry);
      if (targets.size === 0) targetsOfCopy.delete(id);
      else targetsOfCopy.set(id, targets);
      if (entry?.holds.some(({ isDeleted }) => isDeleted)) doubt(id);
      // Only the leader works off this set, so on others it must not collect copies that exist nowhere.
      if (targets.size > 0 || saved.stored.has(id) || options.isLeader()) unsaved.add(id);
      else unsaved.delete(id);
    }
    save();
  });

  return {
    // The round that follows these changes compares the copies.
    observe: (changes) => {
      for (const id of saved.observe(changes))
        if (saved.stored.has(id) || targetsOfCopy.has(id)) unsaved.add(id);
        else unsaved.delete(id);
    },
    update: save,
    close: () => {
      isClosed = true;
      saved.close();
    },
  };
}
