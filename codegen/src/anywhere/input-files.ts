import { readdir, readFile, realpath, stat } from "node:fs/promises";
import path from "node:path";
import { buffer } from "node:stream/consumers";
import { CannotRunError } from "./cannot-run.ts";
import { compareText } from "./crd.ts";
import { stateFile } from "./write.ts";

export type InputFile = { readonly name: string; readonly bytes: Uint8Array };

/** Reads files, folders and standard input. It reads each file once, since it may be a pipe. */
export async function readInputFiles(paths: readonly string[], out: string): Promise<readonly InputFile[]> {
  const output = await realpath(out).catch(() => out);
  const names = await Promise.all(
    paths.map(async (entryPath) => (isStandardInput(entryPath) ? entryPath : filesBelow(entryPath, output))),
  );
  const files: InputFile[] = [];
  for (const name of new Set(names.flat()))
    files.push(
      isStandardInput(name)
        ? { name: "standard input", bytes: await buffer(process.stdin) }
        : { name, bytes: await readFile(name) },
    );
  return files;
}

/** `/dev/stdin` cannot be opened if it is a socket, as it is when Node.js starts the command. */
const isStandardInput = (entryPath: string): boolean => entryPath === "-" || entryPath === "/dev/stdin";

/** Returns the file itself, or all YAML and JSON files below a folder in order, following links. */
async function filesBelow(entryPath: string, output: string): Promise<readonly string[]> {
  const found = await stat(entryPath).catch(() => undefined);
  if (found === undefined) throw new CannotRunError(`${entryPath}: no such file or folder`);
  return found.isDirectory() ? await filesIn(entryPath, output, new Set()) : [entryPath];
}

async function filesIn(
  folder: string,
  output: string,
  ancestorFolders: ReadonlySet<string>,
): Promise<readonly string[]> {
  const realFolder = await realpath(folder);
  // A link to a parent folder is skipped, because following it would never end.
  if (ancestorFolders.has(realFolder)) return [];
  const names = (await readdir(folder)).toSorted(compareText);
  // Our own output and installed packages have copies of CRDs. They are read only if an argument names them.
  const hasCopies = realFolder === output || names.includes(stateFile) || path.basename(folder) === "node_modules";
  if (hasCopies && ancestorFolders.size > 0) return [];
  const files: string[] = [];
  for (const name of names) {
    const entryPath = path.join(folder, name);
    const isManifest = /\.(?:ya?ml|json)$/i.test(name);
    const found = await stat(entryPath).catch(() => undefined);
    if (found === undefined && isManifest) throw new CannotRunError(`${entryPath}: this link is broken`);
    if (found?.isDirectory())
      files.push(...(await filesIn(entryPath, output, new Set([...ancestorFolders, realFolder]))));
    else if (found?.isFile() && isManifest) files.push(entryPath);
  }
  return files;
}
