// Updates the output folder of `gatewright import`. An index of hashes keeps it from overwriting the user's edits.
import { hash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { decodeLeniently } from "@gatewright/crd-types/text";
import { compareText, fieldOf, listOf, messageOf, textOf } from "../../core/lib/index.ts";
import { ImportError } from "./import-error.ts";
import { stringMapOf } from "./input/objects.ts";
import type { FileChange } from "./report/report.ts";

const indexFile = ".gatewright-import";
const generatedFileName = /^(?:[a-z0-9-]+\/)?\w[\w.-]*\.(?:yaml|sh)$/;

export type ImportIndex = { readonly hosts: readonly string[]; readonly hashes: ReadonlyMap<string, string> };

/** Reads a file in any encoding. It normalizes line ends, since Git on Windows changes them without an edit. */
export function readIfPresent(file: string): string | undefined {
  try {
    return existsSync(file) ? decodeLeniently(readFileSync(file)).replaceAll("\r\n", "\n") : undefined;
  } catch (error) {
    throw new ImportError(`cannot read ${file}: ${messageOf(error)}`);
  }
}

export function readImportIndex(folder: string): ImportIndex {
  const file = join(folder, indexFile);
  const text = readIfPresent(file) ?? "{}";
  try {
    const index: unknown = JSON.parse(text);
    const hashes = [...stringMapOf(fieldOf(index, "files"))].filter(([name]) => generatedFileName.test(name));
    return { hosts: listOf(fieldOf(index, "hosts")).map(textOf), hashes: new Map(hashes) };
  } catch {
    throw new ImportError(`${file} is damaged: restore it, or import into a new folder`);
  }
}

/** Replaces a file in one step, so that readers see the old content or the new, never a part. */
export function replaceFile(file: string, text: string): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(`${file}.tmp`, text, { mode: file.endsWith("_secrets.yaml") ? 0o600 : 0o666 });
  renameSync(`${file}.tmp`, file);
}

export type FolderUpdate = {
  readonly files: ReadonlyMap<string, string>;
  readonly hosts: readonly string[];
  /** `check` changes nothing. `add` only adds files: it is for input that was not read completely. */
  readonly mode: "update" | "add" | "check";
};

export function updateFolder(folder: string, { files, hosts, mode }: FolderUpdate): readonly FileChange[] {
  const previousIndex = readImportIndex(folder);
  const hashes = new Map<string, string | undefined>();
  const changes: FileChange[] = [];
  for (const name of [...new Set([...files.keys(), ...previousIndex.hashes.keys()])].toSorted(compareText)) {
    const file = join(folder, name);
    const text = files.get(name);
    const [desiredHash, currentHash] = [text, readIfPresent(file)].map((each) =>
      each === undefined ? undefined : hash("sha256", each),
    );
    const recordedHash = previousIndex.hashes.get(name);
    const isEdited = currentHash !== undefined && currentHash !== recordedHash;
    const isKept = isEdited || mode === "check" || (mode === "add" && currentHash !== undefined);
    hashes.set(name, isKept && currentHash !== desiredHash ? recordedHash : desiredHash);
    if (currentHash === desiredHash) continue;
    if (isEdited) changes.push({ file, change: "edited" });
    // An edited file is out of date if its Ingress has changed since.
    if (isKept && !(isEdited && desiredHash === recordedHash)) changes.push({ file, change: "outdated" });
    if (isKept) continue;
    if (text === undefined) rmSync(file);
    else replaceFile(file, text);
    changes.push({ file, change: text === undefined ? "removed" : "written" });
  }
  const all = [...new Set([...hosts, ...(mode === "add" ? previousIndex.hosts : [])])].toSorted(compareText);
  if (mode !== "check")
    replaceFile(
      join(folder, indexFile),
      `${JSON.stringify({ hosts: all, files: Object.fromEntries(hashes) }, undefined, 1)}\n`,
    );
  return changes;
}
