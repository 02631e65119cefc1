// Loads the manifests that a command's arguments name, and adds a default GatewayClass.
import {
  createFileLocator,
  type DisplayedProblem,
  problemsOfFiles,
  type RowContext,
  withDefaultClass,
} from "../../inspect/overview/index.ts";
import {
  createFieldLocator,
  isBlank,
  isStdin,
  isStream,
  type LoadedFiles,
  loadFiles,
  loadText,
  maxFileBytes,
  memoryProblem,
  pathsProblem,
  readStream,
} from "../../cluster/source/index.ts";
import type { Change } from "../../core/store/index.ts";
import { classifyFiles, collectInputs, sortAndDeduplicate, withRenderedText } from "../../inspect/check/index.ts";
import type { Io } from "./io.ts";

export type LoadedManifests =
  | { readonly kind: "unreadable"; readonly message: string }
  | {
      readonly kind: "read";
      readonly changes: readonly Change[];
      readonly problems: readonly DisplayedProblem[];
      readonly place: RowContext["place"];
      readonly locate: ReturnType<typeof createFieldLocator>;
    };

export type ManifestOptions = { readonly gatewayClass: string; readonly controllerName: string };

/** Reads files, folders, standard input for `-`, and process substitutions such as `<(command)`. */
export async function loadManifests(
  paths: readonly string[],
  options: ManifestOptions,
  io: Io,
): Promise<LoadedManifests> {
  const streams = paths.filter((path) => isStream(path) && !isStdin(path));
  const files = paths.filter((path) => !isStream(path));
  const message = pathsProblem(paths);
  if (message !== undefined) return { kind: "unreadable", message };
  const parts: LoadedFiles[] = [];
  const renderedTexts = new Map<string, Uint8Array>();
  const texts: { readonly name: string; readonly bytes: Uint8Array }[] = [];
  if (files.length > 0) {
    const read = await collectInputs(files, io.readStdin);
    if (read.kind === "unreadable") return read;
    const { manifests, warnings } = classifyFiles(read.inputs);
    const inputs = manifests.filter(({ rendered, unrendered }) => rendered ?? !unrendered).map(withRenderedText);
    const loaded = loadFiles(inputs.flatMap((input) => ("values" in input ? [] : input)));
    // What is not rendered may hold a guard, so the result must not look complete.
    const unseen = sortAndDeduplicate(warnings).map(
      (each) => ({ severity: "error", file: each.file, message: each.message }) as const,
    );
    parts.push({ ...loaded, problems: [...unseen, ...loaded.problems] });
    for (const input of inputs) if (input.rendered && "bytes" in input) renderedTexts.set(input.name, input.bytes);
  }
  for (const path of streams) {
    const bytes = await readStream(path).catch((error: unknown) => error);
    if (!Buffer.isBuffer(bytes)) return { kind: "unreadable", message: `${path} cannot be read: ${String(bytes)}` };
    texts.push({ name: path, bytes });
  }
  if (paths.some(isStdin)) texts.push({ name: "standard input", bytes: await io.readStdin() });
  const oversized = texts.find(({ bytes }) => bytes.length > maxFileBytes);
  if (oversized !== undefined)
    return { kind: "unreadable", message: `${oversized.name}: the file is larger than ${maxFileBytes / 2 ** 20} MiB` };
  const empty = texts.find(({ bytes }) => isBlank(bytes));
  if (empty !== undefined) return { kind: "unreadable", message: `no input from ${empty.name}` };
  parts.push(...texts.map(({ name, bytes }) => loadText(name, bytes)));
  const loadedChanges = parts.flatMap(({ changes }) => changes);
  const limitExceeded = memoryProblem(loadedChanges);
  if (limitExceeded !== undefined) return { kind: "unreadable", message: limitExceeded };
  const fallback = withDefaultClass(options.gatewayClass, options.controllerName);
  return {
    kind: "read",
    changes: [fallback.initial, ...loadedChanges],
    problems: parts.flatMap(({ problems }) => problemsOfFiles(problems)),
    locate: createFieldLocator(
      (kind, key) => parts.map((part) => part.place(kind, key)).findLast(Boolean),
      new Map([...renderedTexts, ...texts.map(({ name, bytes }) => [name, bytes] as const)]),
    ),
    place: (kind, key) => parts.map((part) => createFileLocator(part)(kind, key)).find((place) => place !== undefined),
  };
}
