/** How long work for streams may block the event loop. */
const sliceMs = 5;

/**
 * Gives xDS streams turns to work, in slices of `sliceMs`, so that a thousand clients never block the event loop.
 * Newcomers (new streams) join the queue one at a time, so that the others never wait for a crowd of them.
 */
export class StreamScheduler<T> {
  readonly #work: (item: T) => void;
  readonly #mayGoOn: () => boolean;
  readonly #waiting = new Set<T>();
  readonly #newcomers = new Set<T>();
  /** The newcomer that has joined the queue last. The next follows when it has had its turn, and the round is over. */
  #joined: { readonly item: T } | undefined;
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
    if (this.#isWorking || this.waiting === 0 || this.#spentMs >= sliceMs || !this.#mayGoOn()) return;
    this.#openRound();
    this.#letNewcomerJoin();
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

  #letNewcomerJoin(): void {
    const next = this.#newcomers.values().next();
    if (this.#joined !== undefined || next.done) return;
    this.#joined = { item: next.value };
    this.#newcomers.delete(next.value);
    this.#waiting.add(next.value);
  }

  #openRound(): void {
    if (this.#isRoundOpen) return;
    this.#isRoundOpen = true;
    setImmediate(() => {
      this.#isRoundOpen = false;
      this.#spentMs = 0;
      if (this.#joined && !this.#waiting.has(this.#joined.item)) this.#joined = undefined;
      this.resume();
    });
  }
}
