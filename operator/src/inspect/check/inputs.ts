import { statSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { normalize } from "node:path";
import {
  isBlank,
  isStdin,
  isStream,
  pathsProblem,
  readStream,
  listFolder,
  maxFileBytes,
} from "../../cluster/source/index.ts";
import { messageOf } from "../../core/lib/index.ts";
import type { Input } from "./read.ts";

export type CollectedInputs =
  | { readonly kind: "inputs"; readonly inputs: readonly Input[] }
  /** Nothing can be checked: there is no such file. */
  | { readonly kind: "unreadable"; readonly message: string };

/** Reads the paths of a command, and builds the kustomizations in its folders. */
export async function collectInputs(
  paths: readonly string[],
  readStdin: () => Promise<Uint8Array>,
): Promise<CollectedInputs> {
  const collected = await readPaths(paths, readStdin);
  if (collected.kind === "unreadable" || !collected.inputs.some(({ isFound }) => isFound)) return collected;
  const { withKustomizations } = await import("./kustomize/index.ts");
  return { kind: "inputs", inputs: await withKustomizations(collected.inputs, readFound) };
}

/** Reads files, folders (recursively), standard input for `-`, and process substitutions such as `<(command)`. */
export async function readPaths(
  paths: readonly string[],
  readStdin: () => Promise<Uint8Array>,
): Promise<CollectedInputs> {
  const message = pathsProblem(paths);
  if (message !== undefined) return { kind: "unreadable", message };
  const inputs = new Map<string, Input>();
  for (const path of paths) {
    if (isStdin(path)) inputs.set("-", await readInput("standard input", readStdin));
    else if (isStream(path)) inputs.set(path, await readInput(path, readStream));
    else
      for (const input of await readPath(normalize(path)))
        if (!input.isFound || !inputs.has(input.name)) inputs.set(input.name, input);
  }
  const streamInputs = paths.filter(isStream).map((path) => inputs.get(isStdin(path) ? "-" : path));
  const [blankStream] = streamInputs.filter((input) => input !== undefined && "bytes" in input && isBlank(input.bytes));
  return blankStream === undefined
    ? { kind: "inputs", inputs: [...inputs.values()] }
    : { kind: "unreadable", message: `no input from ${blankStream.name}` };
}

async function readPath(path: string): Promise<readonly Input[]> {
  if (statSync(path).isFile()) return [await readInput(path, readFileWithinLimit)];
  const { files, failures } = await listFolder(path);
  const inputs: Input[] = failures.map(({ path: name, message }) => ({ name, message }));
  for (const file of files) inputs.push(await readFound(file));
  return inputs;
}

const readFound = async (file: string): Promise<Input> => ({
  ...(await readInput(file, readFileWithinLimit)),
  isFound: true,
});

async function readInput(name: string, read: (path: string) => Promise<Uint8Array | undefined>): Promise<Input> {
  try {
    const content = await read(name);
    // Reading a stream stops once it exceeds the limit, so a result above the limit is incomplete.
    return content === undefined || content.length > maxFileBytes
      ? { name, message: tooLargeMessage }
      : { name, bytes: content };
  } catch (error) {
    return { name, message: messageOf(error) };
  }
}

const tooLargeMessage = `the file is larger than ${maxFileBytes / 1024 / 1024} MiB`;

const readFileWithinLimit = async (path: string): Promise<Uint8Array | undefined> =>
  statSync(path).size > maxFileBytes ? undefined : readFile(path);
