import { halves } from "../../core/lib/index.ts";

/**
 * Finds the objects that make Envoy reject a resource, by publishing it with some of the suspects left out.
 *
 * At first all suspects are held back, so that everything else is served at once. Then groups of them are released and
 * tried; a group that fails is held back again and split in half. With n suspects and k bad ones this takes about
 * 2·k·log₂(n) attempts; a single suspect needs none.
 */
export type Search = {
  /** The suspects that are currently held back. */
  readonly held: ReadonlySet<string>;
  /** Whether an attempt is running or due. */
  readonly active: () => boolean;
  /** The current attempt passed: its group is good. Returns the group. */
  readonly passed: () => readonly string[];
  /**
   * The current attempt failed: its group is held back again and split. Returns the suspect if the group had only one.
   */
  readonly failed: () => string | undefined;
};

export function createSearch(suspects: readonly string[]): Search {
  const held = new Set(suspects);
  // Groups to try after `current`. The first attempt is the one with everything held back.
  const queue: (readonly string[])[] = suspects.length > 1 ? halves(suspects) : [];
  let current: readonly string[] = [];
  let open = true;

  function next(): void {
    const group = queue.shift();
    current = group ?? [];
    open = group !== undefined;
    for (const suspect of current) held.delete(suspect);
  }

  return {
    held,
    active: () => open,
    passed: () => {
      const acquitted = current;
      next();
      return acquitted;
    },
    failed: () => {
      const group = current;
      for (const suspect of group) held.add(suspect);
      if (group.length > 1) queue.unshift(...halves(group));
      next();
      return group.length === 1 ? group[0] : undefined;
    },
  };
}
