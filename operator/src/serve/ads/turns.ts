/** How long work for streams may block the event loop. */
const sliceMs = 5;

/**
 * Lets many streams work one after the other, in slices of `sliceMs`, so that neither a change for a thousand clients
 * nor their requests block the process.
 */
export class Turns<T> {
  readonly #work: (item: T) => void;
  readonly #mayGoOn: () => boolean;
  readonly #waiting = new Set<T>();
  /** Time spent working in this turn of the event loop. */
  #spentMs = 0;
  #isRoundOpen = false;
  #isWorking = false;

  /** Items wait while `mayGoOn` returns false; the caller calls `resume` when that changes. */
  constructor(work: (item: T) => void, mayGoOn: () => boolean = () => true) {
    this.#work = work;
    this.#mayGoOn = mayGoOn;
  }

  get waiting(): number {
    return this.#waiting.size;
  }

  take(items: Iterable<T>): void {
    for (const item of items) this.#waiting.add(item);
    this.resume();
  }

  drop(item: T): void {
    this.#waiting.delete(item);
  }

  resume(): void {
    if (this.#isWorking || this.#waiting.size === 0 || this.#spentMs >= sliceMs) return;
    this.#openRound();
    this.#isWorking = true;
    const began = performance.now() - this.#spentMs;
    try {
      for (const item of this.#waiting) {
        if (!this.#mayGoOn()) break;
        this.#waiting.delete(item);
        this.#work(item);
        this.#spentMs = performance.now() - began;
        if (this.#spentMs >= sliceMs) break;
      }
    } finally {
      this.#isWorking = false;
    }
  }

  #openRound(): void {
    if (this.#isRoundOpen) return;
    this.#isRoundOpen = true;
    setImmediate(() => {
      this.#isRoundOpen = false;
      this.#spentMs = 0;
      this.resume();
    });
  }
}
