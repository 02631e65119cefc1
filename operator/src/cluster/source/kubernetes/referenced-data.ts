// Reads a Secret or ConfigMap again when an object starts to refer to it, and delays that object meanwhile. The
// operator drops most data of those that nothing refers to.
import type { Change, StoredKind } from "../../../core/store/index.ts";

export type DataRef = { readonly kind: "Secret" | "ConfigMap"; readonly key: string };

export type ReferencedDataOptions = {
  readonly refsOf: (change: Change) => readonly DataRef[];
  /** Starts to read one object again. Returns a function that stops it. */
  readonly reread: (ref: DataRef) => () => void;
};

export type ReferencedData = {
  readonly isReferenced: (object: Pick<Change, "kind" | "key">) => boolean;
  /** Records whether data was dropped when a Secret or ConfigMap was read. */
  readonly note: (object: Pick<Change, "kind" | "key">, isPartial: boolean) => void;
  /**
   * Returns the changes that can be applied now. An object waits until the data that it refers to is whole, so that its previous version
   * stays in effect meanwhile.
   */
  readonly pass: (change: Change) => readonly Change[];
  readonly isWaiting: () => boolean;
  /** Whether an object of one of these kinds waits. */
  readonly holds: (kinds: readonly StoredKind[]) => boolean;
  readonly close: () => void;
};

const kindAndKey = ({ kind, key }: Pick<Change, "kind" | "key">): string => `${kind} ${key}`;

export function createReferencedData({ refsOf, reread }: ReferencedDataOptions): ReferencedData {
  const refsByReferrer = new Map<string, readonly DataRef[]>();
  const referenceCounts = new Map<string, number>();
  /** Secrets and ConfigMaps of which data was dropped. */
  const trimmedObjects = new Set<string>();
  const activeRereads = new Map<string, () => void>();
  const waitingReferrers = new Map<string, Change>();

  const isReady = (name: string) => !refsByReferrer.get(name)?.some((ref) => activeRereads.has(kindAndKey(ref)));

  function adjustReferenceCounts(counted: readonly DataRef[], step: number): void {
    for (const name of counted.map(kindAndKey)) {
      const sum = (referenceCounts.get(name) ?? 0) + step;
      if (sum === 0) referenceCounts.delete(name);
      else referenceCounts.set(name, sum);
    }
  }

  function handleDataChange(change: Change): readonly Change[] {
    const name = kindAndKey(change);
    if (change.object === undefined) trimmedObjects.delete(name);
    activeRereads.get(name)?.();
    if (!activeRereads.delete(name)) return [change];
    const ready = [...waitingReferrers.values()].filter((referrer) => isReady(kindAndKey(referrer)));
    for (const referrer of ready) waitingReferrers.delete(kindAndKey(referrer));
    return [change, ...ready];
  }

  function handleReferrerChange(change: Change): readonly Change[] {
    const name = kindAndKey(change);
    const newRefs = refsOf(change);
    adjustReferenceCounts(newRefs, 1);
    adjustReferenceCounts(refsByReferrer.get(name) ?? [], -1);
    if (newRefs.length === 0) refsByReferrer.delete(name);
    else refsByReferrer.set(name, newRefs);
    for (const ref of newRefs)
      if (trimmedObjects.delete(kindAndKey(ref))) activeRereads.set(kindAndKey(ref), reread(ref));
    waitingReferrers.delete(name);
    if (isReady(name)) return [change];
    waitingReferrers.set(name, change);
    return [];
  }

  return {
    isReferenced: (object) => referenceCounts.has(kindAndKey(object)),
    note: (object, isPartial) => {
      if (isPartial) trimmedObjects.add(kindAndKey(object));
      else trimmedObjects.delete(kindAndKey(object));
    },
    pass: (change) =>
      change.kind === "Secret" || change.kind === "ConfigMap" ? handleDataChange(change) : handleReferrerChange(change),
    isWaiting: () => waitingReferrers.size > 0,
    holds: (kinds) => waitingReferrers.values().some(({ kind }) => kinds.includes(kind)),
    close: () => {
      for (const stop of activeRereads.values()) stop();
    },
  };
}
