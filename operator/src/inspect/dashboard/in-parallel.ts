const maxConcurrency = 16;

/** Calls `work` for each item, a few at a time. */
export async function inParallel<T>(items: Iterable<T>, work: (item: T) => Promise<unknown>): Promise<void> {
  const queue = [...items].values();
  const worker = async () => {
    for (const item of queue) await work(item);
  };
  await Promise.all(Array.from({ length: maxConcurrency }, worker));
}
