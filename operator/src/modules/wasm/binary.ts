// Reads and writes the primitives of wasm's binary format: https://webassembly.github.io/spec/core/binary/
import { ModuleFault } from "../fault.ts";

export const unreadableWasm = (why: string) =>
  new ModuleFault("InvalidModule", `the calls of the wasm plugin cannot be restricted: ${why}`);

export const unsupportedWasm = (what: string, code: number) =>
  unreadableWasm(`${what} 0x${code.toString(16)} is not supported`);

/** The codes of the value types that we support: numbers, vectors, and untyped references. */
const valueTypes = new Set([0x7f, 0x7e, 0x7d, 0x7c, 0x7b, 0x70, 0x6f, 0x69]);

/** Reads a part of a module, and makes a copy in which some indices are replaced. */
export class WasmCursor {
  readonly #bytes: Buffer;
  readonly #copied: Buffer[] = [];
  #copiedTo = 0;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get isAtEnd(): boolean {
    return this.#at === this.#bytes.length;
  }

  peek(): number {
    const byte = this.#bytes[this.#at];
    if (byte === undefined) throw unreadableWasm("it is truncated");
    return byte;
  }

  byte(): number {
    const byte = this.peek();
    this.#at++;
    return byte;
  }

  /** Reads an unsigned LEB128 number. It can also be used to skip a signed one. */
  integer(): number {
    let value = 0;
    for (let weight = 1; weight < 2 ** 70; weight *= 128) {
      const byte = this.byte();
      value += (byte & 0x7f) * weight;
      if (byte < 0x80) return value;
    }
    throw unreadableWasm("an integer is too long");
  }

  /** Reads bytes. Without a `length`, it first reads that from the input. */
  bytes(length = this.integer()): Buffer {
    if (this.#at + length > this.#bytes.length) throw unreadableWasm("it is truncated");
    return this.#bytes.subarray(this.#at, (this.#at += length));
  }

  list<T>(read: () => T): T[] {
    const items = [];
    for (let left = this.integer(); left > 0; left--) items.push(read());
    return items;
  }

  /** Returns the bytes that `skip` reads. */
  span(skip: (cursor: WasmCursor) => void): Buffer {
    const start = this.#at;
    skip(this);
    return this.#bytes.subarray(start, this.#at);
  }

  valueType(): void {
    const type = this.byte();
    if (!valueTypes.has(type)) throw unsupportedWasm("type", type);
  }

  replaceIndex(replacements: ReadonlyMap<number, number>): void {
    const start = this.#at;
    const index = replacements.get(this.integer());
    if (index === undefined) return;
    this.#copied.push(this.#bytes.subarray(this.#copiedTo, start), encodeInteger(index));
    this.#copiedTo = this.#at;
  }

  /** Returns the copy with the replaced indices. Throws unless everything has been read. */
  copy(): Buffer {
    if (!this.isAtEnd) throw unreadableWasm("a section is longer than its content");
    return this.#copiedTo === 0 ? this.#bytes : Buffer.concat([...this.#copied, this.#bytes.subarray(this.#copiedTo)]);
  }
}

/** LEB128 of a natural number, in a form that is valid both signed and unsigned. */
export function encodeInteger(value: number): Buffer {
  const bytes = [];
  let rest = value;
  for (; rest >= 0x40; rest = Math.floor(rest / 128)) bytes.push((rest % 128) | 0x80);
  return Buffer.from([...bytes, rest]);
}

export const encodeBytes = (bytes: Buffer): Buffer => Buffer.concat([encodeInteger(bytes.length), bytes]);

export const encodeList = (items: readonly Buffer[]): Buffer => Buffer.concat([encodeInteger(items.length), ...items]);
