// Writes a database in MaxMind's format, with an IPv6 tree: https://maxmind.github.io/MaxMind-DB/
import { parseCidr } from "../../../core/lib/index.ts";

export type Value = string | number | Buffer | readonly Value[] | { readonly [key: string]: Value };

/** A control byte with its type, for sizes below 29. */
const head = (type: number, size: number): Buffer => Buffer.from(type < 8 ? [(type << 5) | size] : [size, type - 7]);

const unsigned = (type: number, bytes: number, value: number): Buffer =>
  Buffer.concat([head(type, bytes), Buffer.from(value.toString(16).padStart(2 * bytes, "0"), "hex")]);

/** Encodes a value. A number gets 32 bits, and a buffer is taken as encoded already. */
export function encodeValue(value: Value): Buffer {
  if (Buffer.isBuffer(value)) return value;
  if (typeof value === "number") return unsigned(6, 4, value);
  if (typeof value === "string") return Buffer.concat([head(2, Buffer.byteLength(value)), Buffer.from(value)]);
  if (Array.isArray(value)) return Buffer.concat([head(11, value.length), ...value.map(encodeValue)]);
  const entries = Object.entries(value);
  return Buffer.concat([head(7, entries.length), ...entries.flat().map(encodeValue)]);
}

/** Encodes a pointer. The offset must be below 2,048. */
export const pointerTo = (offset: number): Buffer => Buffer.from([0x20 | (offset >>> 8), offset & 255]);

/** The bits of a range's prefix in the tree, where IPv4 lies in `::/96`. */
function bitsOf(range: string): string {
  const { address, prefixLength } = parseCidr(range);
  const binary = (parts: readonly string[], radix: number, width: number) =>
    parts.map((part) => Number.parseInt(part, radix).toString(2).padStart(width, "0")).join("");
  if (address.includes(".")) return "0".repeat(96) + binary(address.split("."), 10, 8).slice(0, prefixLength);
  const [left = "", right = ""] = address.split("::").map((half) => binary(half.split(":").filter(Boolean), 16, 16));
  return (left.padEnd(128 - right.length, "0") + right).slice(0, prefixLength);
}

/** Builds a database from records by address range. The ranges must not overlap. */
export function writeDatabase(
  records: Readonly<Record<string, Value>>,
  { recordBits = 24, metadata = {} }: { readonly recordBits?: number; readonly metadata?: Record<string, Value> } = {},
): Buffer {
  const nodes: ({ node: number } | { offset: number } | undefined)[][] = [[]];
  const data: Buffer[] = [];
  let offset = 0;
  for (const [range, record] of Object.entries(records)) {
    const bits = Array.from(bitsOf(range), Number);
    let node = nodes[0] ?? [];
    for (const bit of bits.slice(0, -1)) {
      const next = (node[bit] ??= { node: nodes.push([]) - 1 });
      node = ("node" in next && nodes[next.node]) || [];
    }
    node[bits.at(-1) ?? 0] = { offset };
    const bytes = encodeValue(record);
    data.push(bytes);
    offset += bytes.length;
  }
  const tree = nodes.map((node) => {
    const [left = "", right = ""] = [node[0], node[1]].map((next) => {
      const value = next === undefined ? nodes.length : "node" in next ? next.node : nodes.length + 16 + next.offset;
      return value.toString(16).padStart(recordBits / 4, "0");
    });
    return Buffer.from(recordBits === 28 ? left.slice(1) + left.charAt(0) + right : left + right, "hex");
  });
  const description = encodeValue({
    binary_format_major_version: unsigned(5, 2, 2),
    binary_format_minor_version: unsigned(5, 2, 0),
    build_epoch: unsigned(9, 8, 1_700_000_000),
    database_type: "Test",
    description: { en: "for tests" },
    ip_version: unsigned(5, 2, 6),
    languages: ["en"],
    node_count: nodes.length,
    record_size: unsigned(5, 2, recordBits),
    ...metadata,
  });
  const mark = Buffer.from("\xab\xcd\xefMaxMind.com", "latin1");
  return Buffer.concat([Buffer.concat(tree), Buffer.alloc(16), Buffer.concat(data), mark, description]);
}

const mapValues = <T>(values: Readonly<Record<string, T>>, record: (value: T) => Value) =>
  Object.fromEntries(Object.entries(values).map(([range, value]) => [range, record(value)]));

export const countryDatabase = (codes: Readonly<Record<string, string>>, recordBits = 24): Buffer =>
  writeDatabase(
    mapValues(codes, (code) => ({ country: { iso_code: code } })),
    { recordBits },
  );

export const asnDatabase = (numbers: Readonly<Record<string, number>>): Buffer =>
  writeDatabase(
    mapValues(numbers, (number) => ({ autonomous_system_number: number })),
    { recordBits: 28 },
  );
