import type { FileHandle } from "node:fs/promises";
import { ModuleFault } from "../fault.ts";

/** What can be known of a shared library without loading it, which would run its constructors. */
export type SharedLibrary = {
  /** The OCI architecture name, or `unknown processor N`. */
  readonly architecture: string;
  /** Exported functions and data. */
  readonly exports: ReadonlySet<string>;
  /** The symbols that the library needs from others. */
  readonly imports: ReadonlySet<string>;
  /** The other libraries that it links, such as `libc.so.6`. */
  readonly libraries: readonly string[];
  /** The minor version of the oldest glibc 2 that has all it needs, or 0. */
  readonly glibcMinor: number;
};

/** https://refspecs.linuxfoundation.org/elf/gabi4+/ch4.eheader.html */
const architectures: Readonly<Record<number, string>> = { 62: "amd64", 183: "arm64", 243: "riscv64", 21: "ppc64le" };

const headerBytes = 64;
const segmentBytes = 56;
const symbolBytes = 24;
const maxSegments = 1_024;
const maxSymbols = 1_000_000;
const maxLibraries = 1_024;
const maxFileNameBytes = 255;
const maxNamesBytes = 64 * 1024 * 1024;

const segment = { load: 1, dynamic: 2 } as const;
const tags = { needed: 1, hash: 4, strings: 5, symbols: 6, stringsSize: 10, gnuHash: 0x6ffffef5 } as const;

const invalid = (why: string) => new ModuleFault("InvalidModule", `it is not a shared library for Linux: ${why}`);

/** Reads the headers and the dynamic symbols, as the dynamic linker would. */
export async function readSharedLibrary(file: FileHandle): Promise<SharedLibrary> {
  const { size } = await file.stat();
  /** Reads exactly this many bytes at the offset. */
  async function read(at: number, bytes: number, what: string): Promise<Buffer> {
    if (!Number.isSafeInteger(at) || bytes < 0 || at + bytes > size) throw invalid(`${what} lies outside of the file`);
    const buffer = Buffer.alloc(bytes);
    const { bytesRead } = await file.read(buffer, 0, bytes, at);
    if (bytesRead !== bytes) throw invalid(`${what} cannot be read`);
    return buffer;
  }

  const header = await read(0, headerBytes, "its header");
  if (header.toString("latin1", 0, 4) !== "\x7fELF") throw invalid("it is not an ELF file");
  if (header[4] !== 2 || header[5] !== 1) throw invalid("it is not for a 64-bit little-endian processor");
  if (header.readUInt16LE(16) !== 3) throw invalid("it is a program or an object file");
  const machine = header.readUInt16LE(18);
  const architecture = architectures[machine] ?? `unknown processor ${machine}`;

  const count = header.readUInt16LE(56);
  if (header.readUInt16LE(54) !== segmentBytes || count > maxSegments)
    throw invalid("its segments are of another form");
  const segments = parseSegments(await read(numberAt(header, 32), count * segmentBytes, "the list of segments"));
  const dynamic = segments.find(({ type }) => type === segment.dynamic);
  if (dynamic === undefined || dynamic.bytes > maxNamesBytes) throw invalid("it has no dynamic section");
  const entries = parseDynamic(await read(dynamic.offset, dynamic.bytes, "the dynamic section"));
  const valuesByTag = new Map(entries);

  /** Converts a virtual address to a file offset. */
  function offsetOf(tag: number, what: string): number {
    const address = valuesByTag.get(tag);
    const found =
      address === undefined
        ? undefined
        : segments.find(
            ({ type, address: start, bytes }) => type === segment.load && address >= start && address < start + bytes,
          );
    if (address === undefined || found === undefined) throw invalid(`it has no ${what}`);
    return found.offset + address - found.address;
  }

  async function countSymbols(): Promise<number> {
    if (!valuesByTag.has(tags.gnuHash)) {
      const table = await read(offsetOf(tags.hash, "symbol hashes"), 8, "the symbol hashes");
      return table.readUInt32LE(4);
    }
    const at = offsetOf(tags.gnuHash, "symbol hashes");
    const table = await read(at, 16, "the symbol hashes");
    const [buckets, first, filters] = [table.readUInt32LE(0), table.readUInt32LE(4), table.readUInt32LE(8)];
    if (buckets > maxSymbols || filters > maxSymbols) throw invalid("it has too many symbols");
    const bucketsAt = at + 16 + filters * 8;
    const heads = await read(bucketsAt, buckets * 4, "the symbol hashes");
    let last = 0;
    for (let index = 0; index < buckets; index++) last = Math.max(last, heads.readUInt32LE(index * 4));
    if (last < first) return first;
    // The last chain ends with a hash whose lowest bit is set.
    const chainAt = bucketsAt + buckets * 4 + (last - first) * 4;
    const chain = await read(chainAt, Math.min(size - chainAt, maxSymbols * 4) & ~3, "the symbol hashes");
    for (let index = 0; index < chain.length; index += 4)
      if ((chain.readUInt32LE(index) & 1) === 1) return last + index / 4 + 1;
    throw invalid("its symbol hashes have no end");
  }

  const symbolCount = await countSymbols();
  const namesBytes = valuesByTag.get(tags.stringsSize) ?? 0;
  if (symbolCount > maxSymbols || namesBytes > maxNamesBytes) throw invalid("it has too many symbols");
  const symbols = await read(offsetOf(tags.symbols, "symbols"), symbolCount * symbolBytes, "the list of symbols");
  const names = await read(offsetOf(tags.strings, "names of symbols"), namesBytes, "the list of names");
  const needed = entries.filter(([tag]) => tag === tags.needed).slice(0, maxLibraries);
  const libraries = needed.map(([, at]) => names.toString("latin1", at, at + maxFileNameBytes).replace(/\0.*/s, ""));
  // The needed glibc versions, such as `GLIBC_2.34`, are in the same string table as the symbols' names.
  const versions = names.toString("latin1").matchAll(/\0GLIBC_2\.(\d{1,3})/g);
  const glibcMinor = versions.reduce((newest, [, minor]) => Math.max(newest, Number(minor)), 0);
  return { architecture, libraries, glibcMinor, ...parseSymbols(symbols, names) };
}

type ElfSegment = { readonly type: number; readonly offset: number; readonly address: number; readonly bytes: number };

/** Reads a 64-bit number. An offset beyond JavaScript's safe integers is outside any file anyway. */
const numberAt = (buffer: Buffer, at: number): number => Number(buffer.readBigUInt64LE(at));

function parseSegments(list: Buffer): readonly ElfSegment[] {
  const segments: ElfSegment[] = [];
  for (let at = 0; at < list.length; at += segmentBytes)
    segments.push({
      type: list.readUInt32LE(at),
      offset: numberAt(list, at + 8),
      address: numberAt(list, at + 16),
      bytes: numberAt(list, at + 32),
    });
  return segments;
}

function parseDynamic(section: Buffer): readonly (readonly [tag: number, value: number])[] {
  const entries: [number, number][] = [];
  for (let at = 0; at + 16 <= section.length; at += 16) {
    const tag = numberAt(section, at);
    if (tag === 0) break;
    entries.push([tag, numberAt(section, at + 8)]);
  }
  return entries;
}

function parseSymbols(symbols: Buffer, names: Buffer): Pick<SharedLibrary, "exports" | "imports"> {
  const [exports, imports] = [new Set<string>(), new Set<string>()];
  for (let at = 0; at < symbols.length; at += symbolBytes) {
    const binding = (symbols[at + 4] ?? 0) >> 4;
    const isDefined = symbols.readUInt16LE(at + 6) !== 0;
    // Local symbols are not exported.
    if (binding === 0) continue;
    const start = symbols.readUInt32LE(at);
    const end = names.indexOf(0, start);
    if (start >= names.length || end < 0) throw invalid("a symbol has no name");
    (isDefined ? exports : imports).add(names.toString("latin1", start, end));
  }
  return { exports, imports };
}
