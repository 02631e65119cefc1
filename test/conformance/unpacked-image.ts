// The operator's image of these sources, built and unpacked once for all labs.
import { existsSync } from "node:fs";
import { mkdir, readdir, rename, rm, stat, utimes } from "node:fs/promises";
import path from "node:path";
import { hashFiles } from "../../codegen/src/run/hash.ts";
import { withLock } from "../../codegen/src/run/lock.ts";
import { buildImage } from "../../image/src/build-image.ts";
import { buildOwnPackages } from "../../image/src/own-packages.ts";
import { ownArchitecture } from "../../image/src/platform.ts";
import { type Unpacked, unpackImage } from "../../image/src/unpack.ts";
import { textOncePerRun } from "../support/make-once.ts";

const root = path.resolve(import.meta.dirname, "../..");
const images = path.join(root, ".cache/lab-images");

/** A lab that was left up still runs pods from an earlier image. */
const keptImages = 3;

/** `id` changes with the sources. */
export async function unpackedImage(report: (line: string) => void): Promise<Unpacked & { readonly id: string }> {
  const id = await textOncePerRun("image", () => buildUnlessKept(report));
  return { id, root: path.join(images, id, "root"), config: path.join(images, id, "config.json") };
}

async function buildUnlessKept(report: (line: string) => void): Promise<string> {
  const builder = await hashFiles(root, ["image/src", "image/gatewright"]);
  const id = `${(await buildOwnPackages()).slice(0, 8)}${builder.slice(0, 5)}`;
  const folder = path.join(images, id);
  const waiting = (pid: number) => report(`waiting for process ${pid}, which builds the image`);
  await withLock(`${images}.lock`, waiting, async () => {
    if (!existsSync(folder)) await build(folder, report);
    await utimes(folder, new Date(), new Date());
  });
  return id;
}

async function build(folder: string, report: (line: string) => void): Promise<void> {
  const work = `${images}.new`;
  const layout = path.join(work, "layout");
  await rm(work, { recursive: true, force: true });
  await buildImage({ output: layout, architectures: [ownArchitecture], needsMesh: true, report });
  await unpackImage(layout, ownArchitecture, work);
  await rm(layout, { recursive: true });
  await removeOldImages();
  await rename(work, folder);
}

async function removeOldImages(): Promise<void> {
  await mkdir(images, { recursive: true });
  const folders = (await readdir(images)).map((name) => path.join(images, name));
  const dated = await Promise.all(folders.map(async (folder) => ({ folder, usedMs: (await stat(folder)).mtimeMs })));
  for (const { folder } of dated.toSorted((a, b) => b.usedMs - a.usedMs).slice(keptImages - 1))
    await rm(folder, { recursive: true });
}
