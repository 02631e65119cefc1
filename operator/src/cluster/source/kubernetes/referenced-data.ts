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
  const refs = new Map<string, readonly DataRef[]>();
  const referrers = new Map<string, number>();
  /** Secrets and ConfigMaps of which data was dropped. */
  const partial = new Set<string>();
  const rereads = new Map<string, () => void>();
  const waiting = new Map<string, Change>();

  const isReady = (name: string) => !refs.get(name)?.some((ref) => rereads.has(kindAndKey(ref)));

  function count(counted: readonly DataRef[], step: number): void {
    for (const name of counted.map(kindAndKey)) {
      const sum = (referrers.get(name) ?? 0) + step;
      if (sum === 0) referrers.delete(name);
      else referrers.set(name, sum);
    }
  }

  function passData(change: Change): readonly Change[] {
    const name = kindAndKey(change);
    if (change.object === undefined) partial.delete(name);
    rereads.get(name)?.();
    if (!rereads.delete(name)) return [change];
    const ready = [...waiting.values()].filter((referrer) => isReady(kindAndKey(referrer)));
    for (const referrer of ready) waiting.delete(kindAndKey(referrer));
    return [change, ...ready];
  }

  function passReferrer(change: Change): readonly Change[] {
    const name = kindAndKey(change);
    const wanted = refsOf(change);
    count(wanted, 1);
    count(refs.get(name) ?? [], -1);
    if (wanted.length === 0) refs.delete(name);
    else refs.set(name, wanted);
    for (const ref of wanted) if (partial.delete(kindAndKey(ref))) rereads.set(kindAndKey(ref), reread(ref));
    waiting.delete(name);
    if (isReady(name)) return [change];
    waiting.set(name, change);
    return [];
  }

  return {
    isReferenced: (object) => referrers.has(kindAndKey(object)),
    note: (object, isPartial) => {
      if (isPartial) partial.add(kindAndKey(object));
      else partial.delete(kindAndKey(object));
    },
    pass: (change) =>
      change.kind === "Secret" || change.kind === "ConfigMap" ? passData(change) : passReferrer(change),
    isWaiting: () => waiting.size > 0,
    holds: (kinds) => waiting.values().some(({ kind }) => kinds.includes(kind)),
    close: () => {
      for (const stop of rereads.values()) stop();
    },
  };
}
