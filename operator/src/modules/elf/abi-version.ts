import type { FileHandle } from "node:fs/promises";

const chunkBytes = 1024 * 1024;
/** How far the chunks that we search overlap. It must be longer than the version string. */
const overlap = 32;

/** Searches a dynamic module's file for its Envoy ABI version, such as `v0.2.0`. Undefined unless there is just one. */
export async function findAbiVersion(file: FileHandle): Promise<string | undefined> {
  const { size } = await file.stat();
  const found = new Set<string>();
  const chunk = Buffer.alloc(chunkBytes + overlap);
  for (let at = 0; at < size; at += chunkBytes) {
    const { bytesRead } = await file.read(chunk, 0, chunk.length, at);
    // C strings end with a null byte.
    for (const [, version = ""] of chunk
      .toString("latin1", 0, bytesRead)
      .matchAll(/(?<![\w.@/-])(v0\.\d{1,4}\.\d{1,4})\0/g))
      found.add(version);
  }
  const [only, ...others] = found;
  return others.length === 0 ? only : undefined;
}
