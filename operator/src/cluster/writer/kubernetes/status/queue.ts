/** A queue in which each key waits only once. */
export type StatusQueue = {
  /** Adds a key. Urgent keys come first, the latest of them before others; the rest keeps its order. */
  readonly add: (key: string, urgent: boolean) => void;
  readonly take: () => string | undefined;
  readonly clear: () => void;
  readonly size: () => number;
};

export function createStatusQueue(): StatusQueue {
  /** The urgent keys in order of arrival. The last one is taken next. */
  let urgent: string[] = [];
  const normal = new Set<string>();
  /**
   * This iterator sees later additions, and is never run to its end. A new iterator for each key would have to skip all
   * deleted entries each time.
   */
  let oldest = normal.values();
  const urgentKeys = new Set<string>();

  return {
    add: (key, isUrgent) => {
      if (!isUrgent) {
        if (!urgentKeys.has(key)) normal.add(key);
        return;
      }
      normal.delete(key);
      urgentKeys.add(key);
      urgent.push(key);
      // Remove the earlier entries of keys that were added repeatedly.
      if (urgent.length > 2 * urgentKeys.size + 64) urgent = [...new Set(urgent.toReversed())].toReversed();
    },
    take: () => {
      for (;;) {
        const key = urgent.pop();
        if (key === undefined) break;
        if (urgentKeys.delete(key)) return key;
      }
      const first = normal.size === 0 ? undefined : oldest.next().value;
      if (first !== undefined) normal.delete(first);
      // The iterator is renewed, because an unused one keeps the set's earlier hash tables alive.
      if (normal.size === 0) oldest = normal.values();
      return first;
    },
    clear: () => {
      urgent = [];
      urgentKeys.clear();
      normal.clear();
    },
    size: () => urgentKeys.size + normal.size,
  };
}
