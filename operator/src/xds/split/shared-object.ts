// Writes the smallest shared object that a dynamic linker loads: https://refspecs.linuxfoundation.org/elf/gabi4+/contents.html

export type ElfMachine = {
  /** ELF's `e_machine`. */
  readonly machine: number;
  /** The type of the relocation `GLOB_DAT`, which stores the address of a symbol. */
  readonly globalData: number;
};

export type ElfProgram = {
  /** Position-independent code and constants, of at most `codeBytes`. */
  readonly code: Uint8Array;
  /** The offset in `code` of each function that others can call, by its name. */
  readonly exports: ReadonlyMap<string, number>;
  /** The functions that the code calls. It finds their addresses in this order, `importsOffset` after its start. */
  readonly imports: readonly string[];
};

export const codeBytes = 0x400;

/**
 * The largest page size of our CPU architectures. The writable segment lies one such page above its offset in the file.
 */
const pageBytes = 0x10000;

export const importsOffset = pageBytes + codeBytes;

type ElfField = readonly [bytes: 1 | 2 | 4 | 8, value: number];

/** Numbers in little-endian order. */
const pack = (...fields: readonly ElfField[]): Buffer =>
  Buffer.concat(
    fields.map(([bytes, value]) => {
      const buffer = Buffer.alloc(8);
      buffer.writeBigUInt64LE(BigInt(value));
      return buffer.subarray(0, bytes);
    }),
  );

const packNumbers = (bytes: ElfField[0], values: readonly number[]): Buffer =>
  pack(...values.map((value): ElfField => [bytes, value]));

const segment = { load: 1, dynamic: 2, stack: 0x6474e551 } as const;
const access = { readAndRun: 5, readAndWrite: 6 } as const;
const tag = {
  end: 0,
  hash: 4,
  strings: 5,
  symbols: 6,
  rela: 7,
  relaBytes: 8,
  relaEntry: 9,
  stringBytes: 10,
  symbolEntry: 11,
};
const bytesOf = { header: 64, segment: 56, symbol: 24, relocation: 24 } as const;
const segmentCount = 4;
const globalFunction = 0x12;

/** The file has its headers, the code, the writable part (imports and dynamic section), and then the linker's tables. */
export function buildSharedObject({ machine, globalData }: ElfMachine, { code, exports, imports }: ElfProgram): Buffer {
  const codeAt = 0x200;
  const importsAt = codeAt + codeBytes;
  const dynamicAt = importsAt + 8 * imports.length;
  const dynamicBytes = 16 * Object.keys(tag).length;

  const names = [...imports, ...exports.keys()];
  const strings = Buffer.from(["", ...names, ""].join("\0"));
  const symbols = Buffer.concat([
    Buffer.alloc(bytesOf.symbol),
    ...names.map((name) => {
      const offset = exports.get(name);
      // Section 0 marks an import. Any other number marks a definition.
      const [section, address] = offset === undefined ? [0, 0] : [1, codeAt + offset];
      const nameAt = strings.indexOf(`\0${name}\0`) + 1;
      return pack([4, nameAt], [1, globalFunction], [1, 0], [2, section], [8, address], [8, 0]);
    }),
  ]);
  const relocations = Buffer.concat(
    imports.map((_, index) => pack([8, pageBytes + importsAt + 8 * index], [4, globalData], [4, index + 1], [8, 0])),
  );
  // A hash table with one bucket, whose chain leads from the last symbol to the first.
  const hash = packNumbers(4, [1, names.length + 1, names.length, 0, ...names.keys()]);

  const symbolsAt = dynamicAt + dynamicBytes;
  const relocationsAt = symbolsAt + symbols.length;
  const hashAt = relocationsAt + relocations.length;
  const stringsAt = hashAt + hash.length;
  const dynamic = [
    [tag.hash, hashAt],
    [tag.strings, stringsAt],
    [tag.stringBytes, strings.length],
    [tag.symbols, symbolsAt],
    [tag.symbolEntry, bytesOf.symbol],
    [tag.rela, relocationsAt],
    [tag.relaBytes, relocations.length],
    [tag.relaEntry, bytesOf.relocation],
    [tag.end, 0],
  ];
  const programHeader = (type: number, flags: number, at: number, address: number, bytes: number, alignment: number) =>
    Buffer.concat([packNumbers(4, [type, flags]), packNumbers(8, [at, address, address, bytes, bytes, alignment])]);
  const head = Buffer.concat([
    // 64 bits, little-endian, version 1, a shared object without an entry point or sections.
    Buffer.from("\x7fELF\x02\x01\x01".padEnd(16, "\0")),
    pack([2, 3], [2, machine], [4, 1], [8, 0], [8, bytesOf.header], [8, 0], [4, 0]),
    packNumbers(2, [bytesOf.header, bytesOf.segment, segmentCount, 0, 0, 0]),
    programHeader(segment.load, access.readAndRun, 0, 0, stringsAt + strings.length, pageBytes),
    programHeader(
      segment.load,
      access.readAndWrite,
      importsAt,
      pageBytes + importsAt,
      symbolsAt - importsAt,
      pageBytes,
    ),
    programHeader(segment.dynamic, access.readAndWrite, dynamicAt, pageBytes + dynamicAt, dynamicBytes, 8),
    // Without this segment, the linker would make the stacks of the process executable.
    programHeader(segment.stack, access.readAndWrite, 0, 0, 0, 16),
  ]);
  return Buffer.concat([
    Buffer.concat([head], codeAt),
    Buffer.concat([code], dynamicAt - codeAt),
    packNumbers(8, dynamic.flat()),
    symbols,
    relocations,
    hash,
    strings,
  ]);
}
