/** How long work for streams may block the event loop. */
const sliceMs = 5;

/**
 * Gives xDS streams turns to work, in slices of `sliceMs`, so that a thousand clients never block the event loop.
 * Newcomers (new streams) join the queue one at a time, so that the others never wait for a crowd of them.
 */
export class StreamScheduler<T> {
  readonly #work: (item: T) => void;
  readonly #canContinue: () => boolean;
  readonly #waiting = new Set<T>();
  readonly #newcomers = new Set<T>();
  /**
   * The newcomer that has joined the queue last. The next follows when it has had its turn, and the time slice is over.
   */
  #admittedNewcomer: { readonly item: T } | undefined;
  /** Time spent working in this turn of the event loop. */
  #spentMs = 0;
  #isNextSliceScheduled = false;
  #isWorking = false;

  /** Items wait while `canContinue` returns false; the caller calls `resume` when that changes. */
  constructor(work: (item: T) => void, canContinue: () => boolean = () => true) {
    this.#work = work;
    this.#canContinue = canContinue;
  }

  get waiting(): number {
    return this.#waiting.size + this.#newcomers.size;
  }

  take(items: Iterable<T>): void {
    for (const item of items) this.#waiting.add(item);
    this.resume();
  }

  takeNewcomer(item: T): void {
    if (!this.#waiting.has(item)) this.#newcomers.add(item);
    this.resume();
  }

  drop(item: T): void {
    this.#waiting.delete(item);
    this.#newcomers.delete(item);
  }

  resume(): void {
    if (this.#isWorking || this.waiting === 0 || this.#spentMs >= sliceMs || !this.#canContinue()) return;
    this.#scheduleNextSlice();
    this.#admitOneNewcomer();
    this.#isWorking = true;
    const sliceStartMs = performance.now() - this.#spentMs;
    try {
      for (const item of this.#waiting) {
        if (!this.#canContinue()) break;
        this.#waiting.delete(item);
        this.#work(item);
        this.#spentMs = performance.now() - sliceStartMs;
        if (this.#spentMs >= sliceMs) break;
      }
    } finally {
      this.#isWorking = false;
    }
  }

  #admitOneNewcomer(): void {
    const next = this.#newcomers.values().next();
    if (this.#admittedNewcomer !== undefined || next.done) return;
    this.#admittedNewcomer = { item: next.value };
    this.#newcomers.delete(next.value);
    this.#waiting.add(next.value);
  }

  #scheduleNextSlice(): void {
    if (this.#isNextSliceScheduled) return;
    this.#isNextSliceScheduled = true;
    setImmediate(() => {
      this.#isNextSliceScheduled = false;
      this.#spentMs = 0;
      if (this.#admittedNewcomer && !this.#waiting.has(this.#admittedNewcomer.item)) this.#admittedNewcomer = undefined;
      this.resume();
    });
  }
}
