// Loads the manifests that a command's arguments name, fills their placeholders, and adds a default GatewayClass.
import { filled, lookupIn, placeholdersIn, usesIn } from "@gatewright/crd-types/internal";
import { decodeLeniently } from "@gatewright/crd-types/text";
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
  loadFiles,
  maxFileBytes,
  memoryProblem,
  pathsProblem,
  readStream,
} from "../../cluster/source/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import type { Change } from "../../core/store/index.ts";
import {
  classifyFiles,
  collectInputs,
  type Input,
  type PlaceholderValues,
  sortAndDeduplicate,
  valuesAndSamplesFor,
  withRenderedText,
  withValues,
} from "../../inspect/check/index.ts";
import type { Io } from "./io.ts";
import { OptionFileError, readPlaceholderValues } from "./option-files.ts";
import { rootNamespace } from "./options.ts";
import type { Unfilled } from "./unfilled.ts";

type Unreadable = { readonly kind: "unreadable"; readonly message: string };

export type LoadedManifests =
  | Unreadable
  | {
      readonly kind: "read";
      readonly changes: readonly Change[];
      readonly problems: readonly DisplayedProblem[];
      readonly place: RowContext["place"];
      readonly locate: ReturnType<typeof createFieldLocator>;
      /** Set if placeholders without values matter. */
      readonly unfilled?: Unfilled;
    };

export type ManifestOptions = {
  readonly gatewayClass: string;
  readonly controllerName: string;
  /** The file with the values of placeholders. */
  readonly values?: string | undefined;
};

type Text = { readonly name: string; readonly bytes: Uint8Array };
type ReadSources = { readonly kind: "read"; readonly files: readonly Input[]; readonly texts: readonly Text[] };

/** Reads files, folders, standard input for `-`, and process substitutions such as `<(command)`. */
export async function loadManifests(
  paths: readonly string[],
  options: ManifestOptions,
  io: Io,
): Promise<LoadedManifests> {
  const sources = await readSources(paths, io);
  if (sources.kind === "unreadable") return sources;
  let values: PlaceholderValues["values"];
  try {
    values = await readPlaceholderValues(options.values, io);
  } catch (error) {
    if (!(error instanceof OptionFileError)) throw error;
    return { kind: "unreadable", message: error.message };
  }
  const inputs = [...sources.files, ...sources.texts];
  const hasPlaceholders = inputs.some((input) => "bytes" in input && placeholdersIn(decodeLeniently(input.bytes))[0]);
  const documents: unknown[] = [];
  const asWritten = load(sources, options, (document) => {
    if (hasPlaceholders) documents.push(document);
    return withValues(document, values);
  });
  const late = documents.filter((object) => usesIn({ name: "", object }).length > 0);
  if (asWritten.kind === "unreadable" || late.length === 0) return asWritten;
  const { gatewayClass, controllerName } = options;
  const settings = { gatewayClass, controllerName, rootNamespace, isComplete: false, values };
  const chosen = valuesAndSamplesFor([{ name: "", values: late }], settings);
  const { unfilledIn } = await import("./unfilled.ts");
  const unfilled = unfilledIn(documents, chosen.values, chosen.samples);
  if (unfilled === undefined && asWritten.problems.every(({ isWarning }) => isWarning)) return asWritten;
  const fill = (document: unknown) => filled(withValues(document, chosen.values), lookupIn(chosen.samples));
  const isSame = late.every((document) => deepEqual(fill(document), withValues(document, values)));
  const loaded = isSame ? asWritten : load(sources, options, fill);
  return loaded.kind === "read" && unfilled ? { ...loaded, unfilled } : loaded;
}

async function readSources(paths: readonly string[], io: Io): Promise<ReadSources | Unreadable> {
  const message = pathsProblem(paths);
  if (message !== undefined) return { kind: "unreadable", message };
  const files = paths.filter((path) => !isStream(path));
  const read = files.length > 0 ? await collectInputs(files, io.readStdin) : undefined;
  if (read?.kind === "unreadable") return read;
  const texts: Text[] = [];
  for (const path of paths.filter((each) => isStream(each) && !isStdin(each))) {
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
  return { kind: "read", files: read?.inputs ?? [], texts };
}

function load(
  { files, texts }: ReadSources,
  options: ManifestOptions,
  fill: (document: unknown) => unknown,
): LoadedManifests {
  const { manifests, warnings } = classifyFiles(files);
  const inputs = manifests.filter(({ rendered, unrendered }) => rendered ?? !unrendered).map(withRenderedText);
  const parts = [inputs.flatMap((input) => ("values" in input ? [] : input)), ...texts.map((text) => [text])].map(
    (part) => loadFiles(part, fill),
  );
  // What is not rendered may hold a guard, so the result must not look complete.
  const unseen = sortAndDeduplicate(warnings).map(
    ({ file, message }) => ({ severity: "error", file, message }) as const,
  );
  const loadedChanges = parts.flatMap(({ changes }) => changes);
  const limitExceeded = memoryProblem(loadedChanges);
  if (limitExceeded !== undefined) return { kind: "unreadable", message: limitExceeded };
  const fallback = withDefaultClass(options.gatewayClass, options.controllerName);
  const rendered = inputs.flatMap((input) => (input.rendered && "bytes" in input ? input : []));
  return {
    kind: "read",
    changes: [fallback.initial, ...loadedChanges],
    problems: problemsOfFiles([...unseen, ...parts.flatMap(({ problems }) => problems)]),
    locate: createFieldLocator(
      (kind, key) => parts.map((part) => part.place(kind, key)).findLast(Boolean),
      new Map([...rendered, ...texts].map(({ name, bytes }) => [name, bytes])),
    ),
    place: (kind, key) => parts.map((part) => createFileLocator(part)(kind, key)).find((place) => place !== undefined),
  };
}
