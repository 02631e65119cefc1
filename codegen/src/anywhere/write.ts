// Writes the output folder of `gatewright-codegen`, and tracks its files to skip unneeded runs and remove old files.
import { createHash } from "node:crypto";
import { mkdir, readFile, rename, rm, rmdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { compareText } from "./crd.ts";

/** The state file in the output folder, with a hash of the input and of each written file. */
export const stateFile = ".gatewright-codegen.json";

type OutputState = { readonly inputs: string; readonly files: Readonly<Record<string, string>> };

const hashOf = (text: string | Uint8Array): string => createHash("sha256").update(text).digest("hex");

/** Whether the last run had the same input and its files are unchanged. */
export async function isUpToDate(folder: string, inputs: string): Promise<boolean> {
  const state = await readState(folder);
  if (state === undefined || state.inputs !== inputs) return false;
  for (const [file, hash] of Object.entries(state.files)) {
    const text = await readFile(path.join(folder, file)).catch(() => undefined);
    if (text === undefined || hashOf(text) !== hash) return false;
  }
  return true;
}

/** Compares a folder with the files that would be written; returns a line for each difference. */
export async function diffOutputFolder(folder: string, files: ReadonlyMap<string, string>): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const [file, text] of files) {
    const found = await readFile(path.join(folder, file), "utf8").catch(() => undefined);
    if (found !== text) lines.push(`${path.join(folder, file)}: ${found === undefined ? "is missing" : "differs"}`);
  }
  const state = await readState(folder);
  for (const file of Object.keys(state?.files ?? {})) {
    if (files.has(file)) continue;
    const isThere = await readFile(path.join(folder, file)).then(
      () => true,
      () => false,
    );
    if (isThere) lines.push(`${path.join(folder, file)}: is no longer needed`);
  }
  return lines.toSorted(compareText);
}

/** Writes changed files, removes the last run's unneeded ones, and returns how many files have changed. */
export async function writeOutput(folder: string, files: ReadonlyMap<string, string>, inputs: string): Promise<number> {
  let changed = 0;
  for (const [file, text] of files) {
    const target = path.join(folder, file);
    if ((await readFile(target, "utf8").catch(() => undefined)) === text) continue;
    await replaceAtomically(target, text);
    changed++;
  }
  const state = await readState(folder);
  for (const file of Object.keys(state?.files ?? {})) {
    if (files.has(file) || !isInside(file)) continue;
    await rm(path.join(folder, file), { force: true });
    await removeEmptyFolders(folder, path.dirname(file));
    changed++;
  }
  const hashes = Object.fromEntries([...files].map(([file, text]) => [file, hashOf(text)]));
  const next: OutputState = { inputs, files: hashes };
  await replaceAtomically(path.join(folder, stateFile), `${JSON.stringify(next, undefined, 2)}\n`);
  return changed;
}

async function replaceAtomically(target: string, text: string): Promise<void> {
  await mkdir(path.dirname(target), { recursive: true });
  const temporaryFile = `${target}.${process.pid}.new`;
  await writeFile(temporaryFile, text);
  await rename(temporaryFile, target);
}

async function removeEmptyFolders(folder: string, inner: string): Promise<void> {
  for (let at = inner; at !== "." && at !== ""; at = path.dirname(at)) {
    const isGone = await rmdir(path.join(folder, at)).then(
      () => true,
      () => false,
    );
    if (!isGone) return;
  }
}

/** Whether a path stays inside the output folder. Others are ignored, since anybody may have edited the state file. */
const isInside = (file: string): boolean => !path.isAbsolute(file) && !file.split("/").includes("..");

async function readState(folder: string): Promise<OutputState | undefined> {
  const text = await readFile(path.join(folder, stateFile), "utf8").catch(() => undefined);
  if (text === undefined) return undefined;
  try {
    const state: unknown = JSON.parse(text);
    return isState(state) ? state : undefined;
  } catch {
    return undefined;
  }
}

const isState = (value: unknown): value is OutputState =>
  typeof value === "object" &&
  value !== null &&
  typeof Reflect.get(value, "inputs") === "string" &&
  typeof Reflect.get(value, "files") === "object" &&
  Reflect.get(value, "files") !== null;
