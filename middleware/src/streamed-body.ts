// Gives the handler a body that Envoy's ext_proc sends in chunks as a `ReadableStream`, with backpressure.
import { onClone } from "./clones.ts";

/** Stops and restarts the messages of a call. Envoy then stops reading from the client or the backend. */
export type Flow = { readonly pause: () => void; readonly resume: () => void };

const maxQueuedBytes = 64 * 1024;

/** A body that the handler has declared, and that Envoy sends in chunks. */
export class StreamedBody {
  readonly stream: ReadableStream<Uint8Array>;
  /** Known once the body has ended. */
  hasTrailers = false;
  /** Whether chunks go back to Envoy. Until then, whatever the handler reads stays in memory. */
  isPassedOn = false;
  readonly #flow: Flow;
  readonly #end = Promise.withResolvers<void>();
  #chunks: Uint8Array[] = [];
  #queuedBytes = 0;
  #hasEnded = false;
  #isWanted = true;
  #error: Error | undefined;
  #wake: (() => void) | undefined;

  /** `onTooLarge` must call `abort`. */
  constructor(flow: Flow, maxBytes: number, onTooLarge: () => void) {
    this.#flow = flow;
    let readBytes = 0;
    let isCloned = false;
    const pull = async (controller: ReadableStreamDefaultController<Uint8Array>) => {
      const chunk = await this.#take();
      readBytes += chunk?.length ?? 0;
      if (readBytes > maxBytes && (isCloned || !this.isPassedOn)) onTooLarge();
      if (this.#error) throw this.#error;
      if (chunk) controller.enqueue(chunk);
      else controller.close();
    };
    this.stream = new ReadableStream({ pull, cancel: () => void this.discard() }, { highWaterMark: 0 });
    // A clone keeps each chunk that it has not read yet.
    onClone(this.stream, () => void (isCloned = true));
    this.stream.tee = () => {
      isCloned = true;
      return ReadableStream.prototype.tee.call(this.stream);
    };
  }

  push(chunk: Uint8Array): void {
    if (!this.#isWanted || chunk.length === 0) return;
    this.#chunks.push(chunk);
    this.#queuedBytes += chunk.length;
    if (this.#queuedBytes > maxQueuedBytes) this.#flow.pause();
    this.#wake?.();
  }

  end(hasTrailers: boolean): void {
    this.hasTrailers = hasTrailers;
    this.#hasEnded = true;
    this.#end.resolve();
    this.#wake?.();
  }

  abort(error: Error): void {
    this.#error = error;
    this.end(false);
  }

  /** Drops the rest of the body. Resolves at its end. */
  discard(): Promise<void> {
    this.#isWanted = false;
    this.#chunks = [];
    this.#flow.resume();
    return this.#end.promise;
  }

  async #take(): Promise<Uint8Array | undefined> {
    while (this.#chunks.length === 0 && !this.#hasEnded) await new Promise<void>((resolve) => (this.#wake = resolve));
    const chunk = this.#chunks.shift();
    this.#queuedBytes -= chunk?.length ?? 0;
    if (this.#chunks.length === 0) this.#flow.resume();
    return chunk;
  }
}
