// Reads every node and record of a GeoIP (MaxMind) database before any Envoy gets the file. Envoy rejects a route table
// whose database it cannot open. Worse, it treats addresses in a damaged part as unknown, so a list of denied countries
// would let them through.
//
// We use no library, because the check must demand the field types of Envoy's reader, in bounded time, and libraries
// for lookups hide the encoding.
import { readFile } from "node:fs/promises";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { DatabaseKind } from "../../core/envoy-facts/index.ts";
import type { CachedModule } from "../cache/module-cache.ts";
import { ModuleFault } from "../fault.ts";
import { invalidDatabase, MmdbDecoder, type MmdbField, mmdbTypes } from "./decoder.ts";

const metadataMarker = Buffer.from("\xab\xcd\xefMaxMind.com", "latin1");
const maxMetadataBytes = 128 * 1024;
const separatorBytes = 16;
/** How long the work may block the event loop. */
const sliceMs = 8;

/** For each kind of database: the path of the value that Envoy reads, and whether that fits into a header. */
const lookupFieldByKind: {
  readonly [kind in DatabaseKind]: {
    readonly path: readonly string[];
    readonly isValid: (data: MmdbDecoder, field: MmdbField) => boolean;
  };
} = {
  country: {
    path: ["country", "iso_code"],
    isValid: (data, field) =>
      field.type === mmdbTypes.text && field.size === 2 && /^[A-Z0-9]+$/.test(data.textOf(field)),
  },
  asn: { path: ["autonomous_system_number"], isValid: (_, { type }) => type === mmdbTypes.uint32 },
};

/** The files that have passed. Each fetch checks its file several times, and a large one takes seconds. */
const verified = new Set<string>();

export async function assertDatabase(
  { path, sha256 }: Pick<CachedModule, "path" | "sha256">,
  kind: DatabaseKind,
): Promise<void> {
  if (!verified.has(`${kind} ${sha256}`)) await verifyDatabase(await readFile(path), kind);
  verified.add(`${kind} ${sha256}`);
}

/** Throws a `ModuleFault` unless the file is a whole database of this kind. */
export async function verifyDatabase(file: Buffer, kind: DatabaseKind): Promise<void> {
  const { nodeCount, recordBits, end } = readMetadata(file);
  const treeBytes = (nodeCount * recordBits) / 4;
  // Envoy's library also rejects a data section of fewer than three bytes.
  if (treeBytes + separatorBytes + 3 > end) throw invalidDatabase("it is shorter than its metadata says");
  const data = new MmdbDecoder(file.subarray(treeBytes + separatorBytes, end));
  const { path, isValid } = lookupFieldByKind[kind];
  const seen = new Uint8Array((end >>> 3) + 1);
  let hasResult = false;
  let dueMs = performance.now() + sliceMs;
  for (let index = 0; index < 2 * nodeCount; index++) {
    if (index % 256 === 0 && performance.now() > dueMs) {
      await nextTurn();
      dueMs = performance.now() + sliceMs;
    }
    const record = readTreeRecord(file, recordBits, index);
    if (record > 0 && record <= nodeCount) continue;
    const offset = record - nodeCount - separatorBytes;
    if (offset < 0 || offset >= end) throw invalidDatabase(`node ${index >>> 1} leads nowhere`);
    const [seenBits = 0, offsetBit] = [seen[offset >>> 3], 1 << (offset & 7)];
    if ((seenBits & offsetBit) !== 0) continue;
    seen[offset >>> 3] = seenBits | offsetBit;
    data.expectValue(offset);
    const result = path.reduce<MmdbField | undefined>((map, key) => data.memberOf(map, key), data.fieldAt(offset));
    if (result !== undefined && !isValid(data, result)) throw invalidDatabase(`a record has a wrong ${path.join(".")}`);
    hasResult ||= result !== undefined;
  }
  if (!hasResult)
    throw new ModuleFault(
      "InvalidModule",
      `it is not a database of the kind ${kind}: none of its records has ${path.join(".")}`,
    );
}

/**
 * Reads one record of the search tree, in which each node has two. With 28 bits, the node's middle byte has the high
 * bits of both.
 */
function readTreeRecord(file: Buffer, bits: number, index: number): number {
  if (bits !== 28) return file.readUIntBE((index * bits) / 8, bits / 8);
  const node = (index >>> 1) * 7;
  const middle = file.readUInt8(node + 3);
  return index % 2 === 0
    ? (middle >>> 4) * 2 ** 24 + file.readUIntBE(node, 3)
    : (middle & 15) * 2 ** 24 + file.readUIntBE(node + 4, 3);
}

/** Reads a database's metadata, and demands of it what libmaxminddb demands when it opens a file. */
function readMetadata(file: Buffer) {
  const end = file.lastIndexOf(metadataMarker);
  if (end === -1 || file.length - end > maxMetadataBytes) throw invalidDatabase("it has no metadata at its end");
  const metadata = new MmdbDecoder(file.subarray(end + metadataMarker.length));
  metadata.expectValue(0);
  const root = metadata.fieldAt(0);
  function requireField(key: string, type: number, isValid: (field: MmdbField) => boolean = () => true): MmdbField {
    const field = metadata.memberOf(root, key);
    if (field?.type !== type || !isValid(field)) throw invalidDatabase(`its metadata has no valid ${key}`);
    return field;
  }
  const requireNumber = (key: string, type: number, isValid: (value: number) => boolean): number =>
    metadata.numberOf(requireField(key, type, (field) => isValid(metadata.numberOf(field))));
  const hasOnlyText = (field: MmdbField) => metadata.partsOf(field).every(({ type }) => type === mmdbTypes.text);
  requireNumber("binary_format_major_version", mmdbTypes.uint16, (version) => version === 2);
  requireNumber("ip_version", mmdbTypes.uint16, (version) => version === 4 || version === 6);
  requireNumber("build_epoch", mmdbTypes.uint64, (seconds) => seconds > 0);
  requireField("binary_format_minor_version", mmdbTypes.uint16);
  requireField("database_type", mmdbTypes.text);
  requireField("languages", mmdbTypes.array, hasOnlyText);
  requireField("description", mmdbTypes.map, hasOnlyText);
  return {
    end,
    nodeCount: requireNumber("node_count", mmdbTypes.uint32, (count) => count > 0),
    recordBits: requireNumber("record_size", mmdbTypes.uint16, (bits) => [24, 28, 32].includes(bits)),
  };
}
