// Unpacks an image into a folder, to run it without a container runtime.
import { existsSync } from "node:fs";
import { chmod, mkdir, rm, symlink, writeFile } from "node:fs/promises";
import path from "node:path";
import { gunzipSync } from "node:zlib";
import { readTar } from "./archive/tar.ts";
import { type Entry, flattenLayers } from "./entry.ts";
import { ImageError } from "./image-error.ts";
import { readBlob, readImage } from "./layout.ts";
import type { Architecture } from "./platform.ts";

export type Unpacked = {
  /** The root file system. */
  readonly root: string;
  /** The image's configuration. */
  readonly config: string;
};

/**
 * Reads the image from the OCI image layout in the folder `layout`. Writes its root file system to `folder/root`, and
 * its configuration to `folder/config.json`.
 */
export async function unpackImage(layout: string, architecture: Architecture, folder: string): Promise<Unpacked> {
  const image = await readImage(layout, architecture);
  const root = path.join(folder, "root");
  const config = path.join(folder, "config.json");
  if (existsSync(root) && !existsSync(config)) throw new ImageError(`${root} exists and is not an unpacked image`);
  await rm(root, { recursive: true, force: true });
  await mkdir(root, { recursive: true });
  await writeFile(config, await readBlob(layout, image.config));
  const layers = await Promise.all(image.layers.map((layer) => readBlob(layout, layer)));
  await writeEntries(root, flattenLayers(await Promise.all(layers.map((layer) => readTar(gunzipSync(layer))))));
  return { root, config };
}

/** Writes entries below a folder. Parents must precede their children. */
export async function writeEntries(root: string, entries: readonly Entry[]): Promise<void> {
  // Links come last, so that nothing is written through one, even where the file system ignores case.
  const { links = [], others = [] } = Object.groupBy(entries, ({ kind }) => (kind === "link" ? "links" : "others"));
  for (const entry of [...others, ...links]) await writeEntry(root, entry);
}

async function writeEntry(root: string, entry: Entry): Promise<void> {
  const target = path.join(root, entry.path);
  if (entry.kind === "link") await symlink(entry.target, target);
  else if (entry.kind === "file") await writeFile(target, entry.content);
  else await mkdir(target, { recursive: true });
  // The mode is set after creation, because the umask would apply to one that is given at creation.
  // A base image may have read-only folders, which only root could fill, and programs that would run as our user.
  if (entry.kind !== "link") await chmod(target, entry.kind === "folder" ? entry.mode | 0o700 : entry.mode & 0o777);
}
