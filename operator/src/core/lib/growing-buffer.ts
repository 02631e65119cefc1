/** Joins chunks in linear time and memory, however small they are. */
export class GrowingBuffer {
  #room = Buffer.alloc(0);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  append(bytes: Buffer): void {
    const length = this.#length + bytes.length;
    if (length > this.#room.length) {
      const room = Buffer.allocUnsafe(Math.max(length, 2 * this.#room.length));
      this.#room.copy(room, 0, 0, this.#length);
      this.#room = room;
    }
    bytes.copy(this.#room, this.#length);
    this.#length = length;
  }

  /** All bytes so far. Later changes of the buffer do not affect the result. */
  bytes(): Buffer {
    return this.#room.subarray(0, this.#length);
  }

  /** Empties the buffer without changing what `bytes` has returned. */
  clear(): void {
    this.#room = Buffer.alloc(0);
    this.#length = 0;
  }
}
