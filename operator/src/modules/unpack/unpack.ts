import { createReadStream } from "node:fs";
import { pipeline, Readable, type Transform } from "node:stream";
import { createGunzip, createZstdDecompress } from "node:zlib";
import { createTarDecoder } from "modern-tar";
import { messageOf } from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";
import type { UnpackBudget } from "./budget.ts";

/** A regular file, which must be read to its end before the next one. */
export type FoundFile = {
  /** The file's path in its archive. Undefined outside an archive. */
  readonly path: string | undefined;
  /** Outside an archive: its first four bytes. */
  readonly magic?: string;
  readonly bytes: AsyncIterable<Uint8Array>;
};

export type FileSink = {
  /** Whether to call `take` for this path. Other files are discarded. */
  readonly wants: (path: string) => boolean;
  readonly take: (file: FoundFile) => Promise<void>;
};

/**
 * How many layers of compression and archives are opened. An image's layer is a compressed archive; over HTTP people
 * also serve compressed archives of archives.
 */
const maxDepth = 4;

/** Unpacks a file by its content, ignoring name and media type: any nesting of gzip, zstd and tar, or a plain file. */
export async function unpackFile(file: string, sink: FileSink, budget: UnpackBudget): Promise<void> {
  try {
    await unpackStream(createReadStream(file), sink, budget, 0);
  } catch (error) {
    if (error instanceof ModuleFault) throw error;
    throw new ModuleFault("InvalidModule", `it cannot be unpacked: ${messageOf(error)}`);
  }
}

/**
 * Unpacks a stream and gives its files to `sink`. The budget counts only unpacked bytes; the download has its own
 * limit.
 */
async function unpackStream(source: Readable, sink: FileSink, budget: UnpackBudget, depth: number): Promise<void> {
  const { head, whole } = await peek(depth === 0 ? source : metered(source, budget));
  const decompress = decompressorFor(head);
  const isArchive = head.toString("latin1", 257, 262) === "ustar";
  if (depth === maxDepth && (decompress !== undefined || isArchive))
    throw new ModuleFault("InvalidModule", `it is packed more than ${maxDepth} times`);
  if (decompress !== undefined) await unpackStream(through(whole, decompress), sink, budget, depth + 1);
  else if (isArchive) await openArchive(whole, sink, budget);
  else await sink.take({ path: undefined, magic: head.toString("latin1", 0, 4), bytes: whole });
}

async function openArchive(archive: Readable, sink: FileSink, budget: UnpackBudget): Promise<void> {
  const decoder = createTarDecoder({ strict: true });
  for await (const { header, body } of ReadableStream.from(archive).pipeThrough(decoder)) {
    // Skip links, devices and directories.
    const isFile = header.type === "file";
    if (isFile) budget.expect(header.size);
    if (isFile && sink.wants(header.name)) await sink.take({ path: header.name, bytes: body });
    // Read an unwanted body to its end. Cancelling one that modern-tar has already read would cut off the next body,
    // and reading that would hang.
    else await body.pipeTo(new WritableStream());
  }
}

function decompressorFor(head: Buffer): Transform | undefined {
  const magic = head.toString("hex", 0, 4);
  if (magic.startsWith("1f8b")) return createGunzip();
  // zstd may begin with a skippable frame.
  return /^(28b52ffd|5.2a4d18)$/.test(magic) ? createZstdDecompress() : undefined;
}

/** Pipes a stream through a transform, so that the reader gets the errors of both. */
const through = (source: Readable, transform: Transform): Readable => pipeline(source, transform, () => undefined);

async function* metered(source: AsyncIterable<Uint8Array>, budget: UnpackBudget): AsyncGenerator<Uint8Array> {
  for await (const chunk of source) {
    budget.spend(chunk.length);
    yield chunk;
  }
}

/** How much of a file we read to recognize its type: enough to include tar's magic bytes. */
const headBytes = 512;

async function peek(source: AsyncIterable<Uint8Array>): Promise<{ readonly head: Buffer; readonly whole: Readable }> {
  const iterator = source[Symbol.asyncIterator]();
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  while (bytes < headBytes) {
    const next = await iterator.next();
    if (next.done === true) break;
    chunks.push(next.value);
    bytes += next.value.length;
  }
  const head = Buffer.concat(chunks);
  async function* all(): AsyncGenerator<Uint8Array> {
    try {
      yield head;
      for (let next = await iterator.next(); next.done !== true; next = await iterator.next()) yield next.value;
    } finally {
      await iterator.return?.();
    }
  }
  return { head, whole: Readable.from(all(), { objectMode: false }) };
}
