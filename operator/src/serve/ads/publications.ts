import type { AppliedChange } from "./resource.ts";

type Publication = { readonly changes: readonly AppliedChange[]; left: number };

/**
 * A queue of the snapshot changes that some xDS streams have not processed yet. Each stream reads it when its turn
 * comes, because applying a thousand changes to a thousand streams at once would block the process.
 */
export class PublicationQueue {
  readonly #entries: Publication[] = [];
  /** The number of the first entry that is kept. */
  #first = 0;
  #readers = 0;

  /** The number of entries that are kept. Only tests read it. */
  get size(): number {
    return this.#entries.length;
  }

  add(changes: readonly AppliedChange[]): void {
    if (this.#readers > 0 && changes.length > 0) this.#entries.push({ changes, left: this.#readers });
  }

  /** Opens a reader for a stream that starts with the current snapshot. */
  open(): PublicationReader {
    this.#readers++;
    let next = this.#first + this.#entries.length;
    let isOpen = true;
    const take = (): readonly (readonly AppliedChange[])[] => {
      const entries = this.#entries.slice(next - this.#first);
      if (entries.length === 0 || !isOpen) return [];
      next += entries.length;
      for (const entry of entries) entry.left--;
      while (this.#entries[0]?.left === 0) {
        this.#entries.shift();
        this.#first++;
      }
      return entries.map(({ changes }) => changes);
    };
    return {
      take,
      hasUnread: () => isOpen && next < this.#first + this.#entries.length,
      close: () => {
        take();
        if (isOpen) this.#readers--;
        isOpen = false;
      },
    };
  }
}

export type PublicationReader = {
  /** Returns what was published since the last call. */
  readonly take: () => readonly (readonly AppliedChange[])[];
  /** Whether `take` would return anything. */
  readonly hasUnread: () => boolean;
  readonly close: () => void;
};
