import type { DesiredStatus } from "../../gatewayapi/index.ts";
import type { Board, RowChange } from "./board.ts";

export type BoardFeed = {
  /** Adds keys of statuses that may have changed. */
  readonly push: (keys: Iterable<string>) => void;
  /** Resolves when all added statuses are on the board. */
  readonly settled: () => Promise<void>;
};

export type BoardFeedOptions = {
  readonly board: Board;
  readonly statusOf: (key: string) => DesiredStatus | undefined;
  /** Called once for all statuses that were added together. */
  readonly show: (changes: readonly RowChange[]) => void;
  /** How many rows are updated before the event loop runs other work. Default: 400, which takes a few milliseconds. */
  readonly sliceSize?: number;
};

/**
 * Updates the board (the rows of the status table) with changed statuses. It works in slices, because at the start
 * there may be ten thousand, and serving Envoys must not wait for them.
 */
export function createBoardFeed({ board, statusOf, show, sliceSize = 400 }: BoardFeedOptions): BoardFeed {
  const pending = new Set<string>();
  let working = Promise.resolve();
  let isWorking = false;

  async function work(): Promise<void> {
    isWorking = true;
    const changes: RowChange[] = [];
    while (pending.size > 0) {
      const slice = pending.values().take(sliceSize).toArray();
      for (const key of slice) pending.delete(key);
      changes.push(...board.update(slice.map((key) => [key, statusOf(key)] as const)));
      if (pending.size > 0) await new Promise((resolve) => setImmediate(resolve));
    }
    isWorking = false;
    show(changes);
  }

  return {
    push: (keys) => {
      for (const key of keys) pending.add(key);
      if (!isWorking) working = work();
    },
    settled: () => working,
  };
}
