// Converts between an image's entries and tar archives.
import { packTar, type ParsedTarEntryWithData, type TarEntry, unpackTar } from "modern-tar";
import type { Entry } from "../entry.ts";
import { ImageError, messageOf } from "../image-error.ts";

/** An archive of entries, in their order. It has no owners or times, so the same entries give the same bytes. */
export async function writeTar(entries: readonly Entry[]): Promise<Buffer> {
  const { buffer, byteOffset, byteLength } = await packTar(entries.map(toTarEntry));
  return Buffer.from(buffer, byteOffset, byteLength);
}

function toTarEntry(entry: Entry): TarEntry {
  const header = { name: entry.path, mode: entry.mode & 0o7777, size: 0, mtime: new Date(0) };
  if (entry.kind === "folder") return { header: { ...header, type: "directory", name: `${entry.path}/` } };
  if (entry.kind === "link") return { header: { ...header, type: "symlink", linkname: entry.target } };
  return { header: { ...header, size: entry.content.length }, body: entry.content };
}

/** Reads an archive. Skips everything but files, folders and links. */
export async function readTar(archive: Uint8Array): Promise<Entry[]> {
  // The library's strict mode would refuse layers without the closing empty blocks, which container runtimes accept.
  const all = await unpackTar(archive).catch((error: unknown) => {
    throw new ImageError(`an archive cannot be read: ${messageOf(error)}`);
  });
  const entries: Entry[] = [];
  for (const each of all) {
    const entry = fromTarEntry(each, entries);
    if (entry !== undefined) entries.push(entry);
  }
  return entries;
}

const relative = (name: string): string => name.replace(/^(\.?\/)+/, "").replace(/\/+$/, "");

function fromTarEntry({ header, data }: ParsedTarEntryWithData, before: readonly Entry[]): Entry | undefined {
  const { name, type, size, linkname: target = "" } = header;
  const [path, mode, content] = [relative(name), (header.mode ?? 0) & 0o7777, data ?? new Uint8Array()];
  if (content.length < size) throw new ImageError("an archive ends in the middle of a file");
  if (path.split("/").includes(".."))
    throw new ImageError(`an archive holds ${name}, which points outside of the archive`);
  if (path === "" || path === ".") return undefined;
  if (type === "file") return { kind: "file", path, mode, content };
  if (type === "directory") return { kind: "folder", path, mode };
  if (type === "symlink") return { kind: "link", path, mode: 0o777, target };
  // A hard link names an earlier file.
  const same = type === "link" ? before.find((entry) => entry.path === relative(target)) : undefined;
  return same?.kind === "file" ? { ...same, path } : undefined;
}
