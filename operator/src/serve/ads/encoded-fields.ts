// Reads single fields of an encoded message, which is much cheaper than decoding it.
import { BinaryReader, WireType } from "@bufbuild/protobuf/wire";

/** The encoded values at a path of field numbers. */
export function* fieldsAt(message: Uint8Array, ...[wanted, ...rest]: readonly number[]): Generator<Uint8Array, void> {
  if (wanted === undefined) return yield message;
  for (const reader = new BinaryReader(message); reader.pos < reader.len;) {
    const [number, type] = reader.tag();
    if (number === wanted && type === WireType.LengthDelimited) yield* fieldsAt(reader.bytes(), ...rest);
    else reader.skip(type, number);
  }
}

const decoder = new TextDecoder();

/** The first value at a path of field numbers, as text. Empty if there is none. */
export function stringFieldAt(message: Uint8Array, ...path: readonly number[]): string {
  const [first] = fieldsAt(message, ...path);
  return decoder.decode(first);
}
