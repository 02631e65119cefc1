// Decodes the data of a MaxMind DB: https://maxmind.github.io/MaxMind-DB/
import { ModuleFault } from "../fault.ts";

export const mmdbTypes = {
  pointer: 1,
  text: 2,
  uint16: 5,
  uint32: 6,
  map: 7,
  uint64: 9,
  array: 11,
  boolean: 14,
} as const;

/** Whether a number or a byte string may have this size, by the code of its type. */
const isValidSizeByType: Readonly<Record<number, (size: number) => boolean>> = {
  3: (size) => size === 8,
  4: () => true,
  5: (size) => size <= 2,
  6: (size) => size <= 4,
  8: (size) => size <= 4,
  9: (size) => size <= 8,
  10: (size) => size <= 16,
  15: (size) => size === 4,
};

/**
 * A value whose content begins at `start`. For a map or an array, `size` counts the entries; for a pointer, it is the
 * target.
 */
export type MmdbField = { readonly type: number; readonly size: number; readonly start: number };

/** The deepest nesting that is accepted. Real records are nested four deep. */
const maxDepth = 32;

export const invalidDatabase = (why: string): ModuleFault =>
  new ModuleFault("InvalidModule", `it is not a valid MaxMind database: ${why}`);

/** Reads one section of a file, and throws a `ModuleFault` at whatever is malformed. Its work is linear in the size of the section. */
export class MmdbDecoder {
  readonly #bytes: Buffer;
  /** A bit for each offset whose value has passed `expectValue`. */
  readonly #validatedOffsets: Uint8Array;
  #stepsLeft: number;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
    this.#validatedOffsets = new Uint8Array((bytes.length >>> 3) + 1);
    this.#stepsLeft = 16 * bytes.length + 1_000;
  }

  hasPassed(offset: number): boolean {
    return ((this.#validatedOffsets[offset >>> 3] ?? 0) & (1 << (offset & 7))) !== 0;
  }

  /** Checks the value at this offset, and all that it points to. */
  expectValue(offset: number, depth = 0): void {
    if (this.hasPassed(offset)) return;
    this.#validateAndSkip(offset, depth);
    this.#validatedOffsets[offset >>> 3] = (this.#validatedOffsets[offset >>> 3] ?? 0) | (1 << (offset & 7));
  }

  /** The field at an offset, or the one that it points to. */
  fieldAt(offset: number): MmdbField {
    const field = this.#readFieldHeader(offset);
    const target = field.type === mmdbTypes.pointer ? this.#readFieldHeader(field.size) : field;
    if (target.type === mmdbTypes.pointer) throw invalidDatabase("a pointer leads to a pointer");
    return target;
  }

  /** The entries of an array, or the keys and values of a map in turn. */
  *partsOf({ type, size, start }: MmdbField): Generator<MmdbField, undefined> {
    const count = type === mmdbTypes.map ? 2 * size : type === mmdbTypes.array ? size : 0;
    for (let [index, at] = [0, start]; index < count; index++, at = this.#validateAndSkip(at, 0))
      yield this.fieldAt(at);
  }

  /** The value of a key in a map. Undefined unless the field is a map with this key. */
  memberOf(map: MmdbField | undefined, key: string): MmdbField | undefined {
    if (map?.type !== mmdbTypes.map) return undefined;
    const parts = this.partsOf(map);
    for (let name = parts.next().value; name !== undefined; name = parts.next().value) {
      const { value } = parts.next();
      if (name.size === key.length && this.textOf(name) === key) return value;
    }
    return undefined;
  }

  textOf({ start, size }: MmdbField): string {
    return this.#bytes.toString("utf8", start, start + size);
  }

  numberOf({ start, size }: Pick<MmdbField, "start" | "size">): number {
    if (start + size > this.#bytes.length) throw invalidDatabase("a value lies beyond its section");
    let number = 0;
    for (let at = start; at < start + size; at++) number = number * 256 + (this.#bytes[at] ?? 0);
    return number;
  }

  #readFieldHeader(offset: number): MmdbField {
    if (this.#stepsLeft-- < 0) throw invalidDatabase("its records overlap");
    let start = offset;
    const take = (size: number) => this.numberOf({ start: (start += size) - size, size });
    const control = take(1);
    if (control >>> 5 === mmdbTypes.pointer) {
      const width = ((control >>> 3) & 3) + 1;
      const high = width === 4 ? 0 : (control & 7) * 256 ** width;
      const size = high + take(width) + ([0, 2_048, 526_336, 0][width - 1] ?? 0);
      return { type: mmdbTypes.pointer, size, start };
    }
    const type = control >>> 5 === 0 ? take(1) + 7 : control >>> 5;
    if (control >>> 5 === 0 && type < 8) throw invalidDatabase("a value has an unknown type");
    const short = control & 31;
    const size = short < 29 ? short : take(short - 28) + ([29, 285, 65_821][short - 29] ?? 0);
    return { type, size, start };
  }

  #validateAndSkip(offset: number, depth: number): number {
    if (depth > maxDepth) throw invalidDatabase(`its values are nested more than ${maxDepth} deep`);
    const { type, size, start } = this.#readFieldHeader(offset);
    if (type === mmdbTypes.pointer) {
      this.fieldAt(offset);
      this.expectValue(size, depth + 1);
      return start;
    }
    if (type === mmdbTypes.map || type === mmdbTypes.array) {
      let at = start;
      for (let index = 0; index < size; index++) {
        if (type === mmdbTypes.map && this.fieldAt(at).type !== mmdbTypes.text)
          throw invalidDatabase("a key is not a string");
        if (type === mmdbTypes.map) at = this.#validateAndSkip(at, depth + 1);
        at = this.#validateAndSkip(at, depth + 1);
      }
      return at;
    }
    if (type === mmdbTypes.boolean && size <= 1) return start;
    if (type !== mmdbTypes.text && isValidSizeByType[type]?.(size) !== true)
      throw invalidDatabase("a value has a wrong type or size");
    if (start + size > this.#bytes.length) throw invalidDatabase("a value lies beyond its section");
    return start + size;
  }
}
