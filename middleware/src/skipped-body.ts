// A stub for a body that Envoy does not send to the ext_proc handler: a read fails, but a copy works. `new
// Request(request)` pipes the body into a new stream and reads one chunk ahead, so a first read proves nothing. So a
// piped stream gives empty chunks: a copy stops after one, and a real reader asks for more.
import type { Failure } from "./failure.ts";

/** More than any sensible number of copies reads ahead. */
const maxEmptyChunks = 32;

/** Stands for a body that the handler has not declared, and that stays in Envoy. */
export class SkippedBody {
  readonly stream = this.#open();
  /** Fails the request, so that it does not help a handler to catch the error. */
  readonly onRead: () => Failure;
  #marker: Uint8Array | undefined;

  constructor(onRead: () => Failure) {
    this.onRead = onRead;
  }

  /**
   * Ends the stream with a last chunk, and returns that. A stream in which it arrives is a copy. A transformation that
   * looks at it throws.
   */
  endWithMarker(): Uint8Array {
    const get = (_: unknown, key: PropertyKey) => {
      // Promises look for this in each value.
      if (key !== "then") throw this.onRead();
    };
    return (this.#marker = new Proxy<Uint8Array>(new Uint8Array(), { get }));
  }

  #open(): ReadableStream<Uint8Array> {
    let emptyChunks = 0;
    const pull = (controller: ReadableStreamDefaultController<Uint8Array>) => {
      if (!this.#marker && emptyChunks-- === 0) throw this.onRead();
      controller.enqueue(this.#marker ?? new Uint8Array());
      if (this.#marker) controller.close();
    };
    const stream = new ReadableStream({ pull }, { highWaterMark: 0 });
    // `clone()` calls this.
    stream.tee = () => [this.#open(), this.#open()];
    const pipeThrough = stream.pipeThrough.bind(stream);
    stream.pipeThrough = (transform, options) => {
      emptyChunks = maxEmptyChunks;
      return pipeThrough(transform, options);
    };
    return stream;
  }
}
