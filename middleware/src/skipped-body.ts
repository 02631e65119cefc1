// A stub for a body that Envoy does not send to the ext_proc handler: a read fails, but a copy works. `new
// Request(request)` pipes the body into a new stream and reads one chunk ahead, so a first read proves nothing. So a
// piped stream gives empty chunks: a copy stops after one, and a real reader asks for more.
import { randomUUID } from "node:crypto";
import { onClone } from "./clones.ts";
import type { Failure } from "./failure.ts";

/** More than any sensible number of copies reads ahead. */
const maxEmptyChunks = 32;

/** Stands for a body that the handler has not declared, and that stays in Envoy. */
export class SkippedBody {
  readonly stream = this.#open();
  /** Fails the request, so that it does not help a handler to catch the error. */
  readonly onRead: () => Failure;
  readonly #id = randomUUID();
  #marker: object | undefined;

  constructor(onRead: () => Failure) {
    this.onRead = onRead;
  }

  /**
   * Ends the stream with a last chunk. A stream in which it arrives is a copy. A transformation that looks at it
   * throws.
   */
  endWithMarker(): void {
    const get = (_: unknown, key: PropertyKey) => {
      // Promises look for this in each value.
      if (key !== "then") throw this.onRead();
    };
    const trap = new Proxy({}, { get });
    // The clone of a copy gets its chunks through `structuredClone`, which refuses a proxy and drops a prototype. What
    // is left has no methods, and a length that throws if it is used as a number.
    const length = { __proto__: trap, valueOf: 0, toString: 0 };
    this.#marker = { __proto__: trap, [this.#id]: true, length, byteLength: length };
  }

  isMarker(chunk: unknown): boolean {
    return typeof chunk === "object" && chunk !== null && Object.hasOwn(chunk, this.#id);
  }

  #open(): ReadableStream<Uint8Array> {
    let emptyChunks = 0;
    const pull = (controller: ReadableStreamDefaultController) => {
      if (!this.#marker && emptyChunks-- === 0) throw this.onRead();
      controller.enqueue(this.#marker ?? new Uint8Array());
      if (this.#marker) controller.close();
    };
    const stream = new ReadableStream({ pull }, { highWaterMark: 0 });
    onClone(stream, () => this.#open());
    stream.tee = () => [this.#open(), this.#open()];
    const pipeThrough = stream.pipeThrough.bind(stream);
    stream.pipeThrough = (transform, options) => {
      emptyChunks = maxEmptyChunks;
      return pipeThrough(transform, options);
    };
    return stream;
  }
}
