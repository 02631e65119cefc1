// The third-party packages that the operator's bundle imports at run time, the same for all architectures.
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";
import { type Entry, file } from "./entry.ts";
import { ImageError } from "./image-error.ts";
import { appFolder } from "./places.ts";
import { type LockFile, projectRoot, readManifest } from "./project.ts";

/** The files of the packages that the operator imports by `names`, and of their dependencies, from this checkout. */
export async function dependencyEntries(names: readonly string[], lock: LockFile): Promise<readonly Entry[]> {
  const folders = new Set(names.map((name) => resolvePackage(name, "operator", lock)));
  const entries: Entry[] = [];
  for (const folder of folders) {
    const { version, dependencies = {} } = lock.packages[folder] ?? {};
    if ((await readManifest(folder)).version !== version)
      throw new ImageError(`${folder} is not version ${version}, which package-lock.json names: run npm ci`);
    for (const name of Object.keys(dependencies))
      if (!name.startsWith("@types/")) folders.add(resolvePackage(name, folder, lock));
    for (const name of (await filesIn(path.join(projectRoot, folder))).filter(isRuntimeFile))
      entries.push(file(`${appFolder}/${folder}/${name}`, await readFile(path.join(projectRoot, folder, name))));
  }
  assertNoNativeCode(entries);
  return entries;
}

/** The folder in which Node finds the package `name` for a module of the folder `from`. */
function resolvePackage(name: string, from: string, lock: LockFile): string {
  const folder = path.posix.join(from, "node_modules", name);
  if (Object.hasOwn(lock.packages, folder)) return folder;
  if (from === ".") throw new ImageError(`the operator needs ${name}, which package-lock.json lacks`);
  return resolvePackage(name, path.posix.dirname(from), lock);
}

/** The files below a folder, by their paths from there. */
export async function filesIn(folder: string): Promise<readonly string[]> {
  return (await readdir(folder, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map((entry) => path.relative(folder, path.join(entry.parentPath, entry.name)))
    .toSorted();
}

/** Omits nested packages, and files that are only for compilers, debuggers or readers. Keeps licences. */
function isRuntimeFile(name: string): boolean {
  if (name.startsWith("node_modules/")) return false;
  return /(^|\/)(licen[cs]e|notice|copying)[^/]*$/i.test(name) || !/\.([cm]?ts|map|md|markdown)$/.test(name);
}

/** Checks that the dependencies contain no native code, since all architectures share them. */
function assertNoNativeCode(entries: readonly Entry[]): void {
  const isElfBinary = ({ content }: { readonly content: Uint8Array }) =>
    Buffer.from(content.buffer, content.byteOffset, 4).equals(Buffer.from("\x7fELF"));
  const native = entries.filter(
    (entry) =>
      entry.kind === "file" && entry.content.length > 4 && (entry.path.endsWith(".node") || isElfBinary(entry)),
  );
  if (native.length > 0)
    throw new ImageError(
      `these dependencies are built for one CPU architecture only:\n${native.map(({ path: name }) => name).join("\n")}`,
    );
}
