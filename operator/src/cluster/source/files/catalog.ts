// Tracks which objects of the manifest files are in effect.
import { deepEqual, more } from "../../../core/lib/index.ts";
import { type Change, isStoredKind, storedKinds } from "../../../core/store/index.ts";
import { type FileContent, type FilePosition, formatObjectName, maxDetailedProblems } from "./file-content.ts";
import { isGuardKind } from "./invalid-guard.ts";
import type { SourceProblem } from "./problem.ts";
import type { ReadObject } from "./read-object.ts";

/**
 * If two objects have the same name, the first one by path and line wins, and the other is reported. Invalid input
 * removes nothing: an object that became invalid keeps its last valid version, and so do the objects of a file with a
 * syntax error. An invalid guard without such a version takes effect all the same, and makes its targets fail closed.
 */
export type FileCatalog = {
  /** Sets the content of a file. */
  readonly put: (file: string, content: FileContent) => void;
  readonly remove: (file: string) => void;
  readonly hasObjects: (file: string) => boolean;
  /** Whether each object of a file has appeared in another file, as after a rename, and was no duplicate before. */
  readonly isSuperseded: (file: string) => boolean;
  /** Whether the next `take` removes an object. */
  readonly hasRemovals: () => boolean;
  /** Returns the changes since the last call. */
  readonly take: () => readonly Change[];
  /** Whether an unchanged object has moved to another line or file since the last call. */
  readonly hasMoved: () => boolean;
  readonly problems: () => readonly SourceProblem[];
  /** The position of an object, by kind and key. */
  readonly place: (kind: string, key: string) => FilePosition | undefined;
};

type CatalogEntry = { readonly object: ReadObject; readonly place: FilePosition; readonly isInvalid: boolean };
type CatalogFile = {
  readonly content: FileContent;
  /** Keyed by object name; a name has several entries if the file repeats it. */
  readonly entries: ReadonlyMap<string, readonly CatalogEntry[]>;
};
type EffectiveObject = { readonly object: ReadObject; readonly place: FilePosition; readonly change: Change };

const isValid = ({ isInvalid }: CatalogEntry): boolean => !isInvalid;

/** Whoever empties a bundle intends to stop trusting its CAs, and GEP-5075 forbids falling back to earlier ones. */
const isTrustBundle = (name: string): boolean => name.startsWith("ClusterTrustBundle ");

export function createFileCatalog(): FileCatalog {
  const files = new Map<string, CatalogFile>();
  /** Files that contain an object, by object name. */
  const filesByObject = new Map<string, Set<string>>();
  const effective = new Map<string, EffectiveObject>();
  const generations = new Map<string, number>();
  const dirtyObjectNames = new Set<string>();
  let moved = false;
  const duplicates = new Map<string, SourceProblem>();
  /** Only files with problems have an entry, because the problems are collected after every change. */
  const fileProblems = new Map<string, readonly SourceProblem[]>();

  function put(file: string, content: FileContent): void {
    const before = files.get(file);
    const fileEntries = new Map<string, CatalogEntry[]>();
    // Objects whose new version in this file is invalid.
    const invalid = new Set<string>();
    for (const { linesBefore, content: parsed } of content.documents) {
      for (const { line, isInvalid = false, ...object } of parsed.objects) {
        const name = formatObjectName(object.kind, object.key);
        const entries = fileEntries.get(name) ?? [];
        entries.push({ object, place: { file, line: linesBefore + line }, isInvalid });
        fileEntries.set(name, entries);
      }
      for (const { object, severity } of parsed.problems)
        if (severity === "error" && object !== undefined && !isTrustBundle(object))
          invalid.add(withDefaultNamespace(object));
    }
    // Keep objects that may be missing only because something in the file is invalid.
    for (const [name, entries] of before?.entries ?? []) {
      const newEntries = fileEntries.get(name);
      const isKept =
        newEntries === undefined
          ? content.isBroken || invalid.has(name)
          : !newEntries.some(isValid) && entries.some(isValid);
      if (isKept) fileEntries.set(name, [...entries]);
    }
    replaceFileEntries(file, before, { content, entries: fileEntries });
  }

  function replaceFileEntries(file: string, before: CatalogFile | undefined, after: CatalogFile | undefined): void {
    for (const [name, entries] of before?.entries ?? []) {
      const newEntries = after?.entries.get(name);
      if (newEntries === undefined) {
        const remainingFiles = filesByObject.get(name);
        remainingFiles?.delete(file);
        if (remainingFiles?.size === 0) filesByObject.delete(name);
      } else if (
        newEntries.length === entries.length &&
        newEntries.every(
          ({ object, place }, i) => object.object === entries[i]?.object.object && place.line === entries[i].place.line,
        )
      )
        continue;
      dirtyObjectNames.add(name);
    }
    for (const name of after?.entries.keys() ?? []) {
      if (before?.entries.has(name)) continue;
      const found = filesByObject.get(name) ?? new Set();
      filesByObject.set(name, found.add(file));
      dirtyObjectNames.add(name);
    }
    if (after === undefined) files.delete(file);
    else files.set(file, after);
    const problems = after === undefined ? [] : problemsOf(file, after);
    if (problems.length === 0) fileProblems.delete(file);
    else fileProblems.set(file, problems);
  }

  function resolveObject(name: string): Change | undefined {
    const candidates = [...(filesByObject.get(name) ?? [])]
      .sort()
      .flatMap((file) => files.get(file)?.entries.get(name) ?? []);
    const [chosen = candidates[0], ...others] = candidates.filter(isValid);
    noteDuplicates(name, chosen, others);
    const before = effective.get(name);
    if (chosen === undefined) {
      effective.delete(name);
      return before === undefined ? undefined : { ...before.change, object: undefined };
    }
    if (before?.object.object === chosen.object.object) {
      moved ||= before.place.line !== chosen.place.line || before.place.file !== chosen.place.file;
      effective.set(name, { ...before, place: chosen.place });
      return undefined;
    }
    const generation = generationOf(name, before, chosen.object);
    const change = withGeneration(chosen.object, generation);
    effective.set(name, { object: chosen.object, place: chosen.place, change });
    return before !== undefined && deepEqual(before.change.object, change.object) ? undefined : change;
  }

  /**
   * The `metadata.generation` of an object. As in the API server, it increases when anything but metadata changes. It
   * continues after a removal, so that a new object does not match the status of an old one.
   */
  function generationOf(name: string, before: EffectiveObject | undefined, { object }: ReadObject): number {
    const last = generations.get(name) ?? 0;
    const { metadata: _, ...content } = object;
    const { metadata: __, ...contentBefore } = before?.change.object ?? { metadata: {} };
    const generation = before !== undefined && deepEqual(content, contentBefore) ? last : last + 1;
    generations.set(name, generation);
    return generation;
  }

  function noteDuplicates(name: string, chosen: CatalogEntry | undefined, others: readonly CatalogEntry[]): void {
    duplicates.delete(name);
    const [other] = others;
    if (chosen === undefined || other === undefined) return;
    const { file, line } = chosen.place;
    duplicates.set(name, {
      severity: "error",
      ...other.place,
      object: name,
      message: `duplicate of the object in ${file}:${line}, which takes precedence${others.length > 1 ? ` (and in ${more(others.length - 1, "place")})` : ""}`,
    });
  }

  return {
    put,
    remove: (file) => replaceFileEntries(file, files.get(file), undefined),
    hasObjects: (file) => (files.get(file)?.entries.size ?? 0) > 0,
    isSuperseded: (file) =>
      [...(files.get(file)?.entries.keys() ?? [])].every(
        (name) => !duplicates.has(name) && (filesByObject.get(name)?.size ?? 0) > 1,
      ),
    hasRemovals: () => dirtyObjectNames.values().some((name) => effective.has(name) && !filesByObject.has(name)),
    take: () => {
      const changes = [...dirtyObjectNames].flatMap((name) => resolveObject(name) ?? []);
      dirtyObjectNames.clear();
      return changes;
    },
    hasMoved: () => {
      const result = moved;
      moved = false;
      return result;
    },
    problems: () => [...[...fileProblems.values()].flat(), ...duplicates.values()],
    place: (kind, key) => effective.get(`${kind} ${key}`)?.place,
  };
}

function problemsOf(file: string, { content, entries }: CatalogFile): readonly SourceProblem[] {
  const all = content.documents.flatMap(({ linesBefore, content: parsed }) =>
    parsed.problems.map((problem) => ({ linesBefore, problem })),
  );
  const reported = all.slice(0, maxDetailedProblems).map(({ linesBefore, problem: { line, ...problem } }) => ({
    ...problem,
    file,
    line: linesBefore + line,
    message: problemMessage(problem, entries),
  }));
  const others = all.slice(maxDetailedProblems);
  const severity = others.some(({ problem }) => problem.severity === "error") ? "error" : "warning";
  const them = others.length === 1 ? "it" : "them";
  const message = `… and ${more(others.length, "problem")} in this file: fix some of these to see ${them}, or run \`gatewright check\``;
  const hidesGuard = others.some(({ problem }) => problem.hidesGuard);
  const rest: readonly SourceProblem[] =
    others.length === 0 ? [] : [{ severity, file, message, ...(hidesGuard && { hidesGuard }) }];
  return [...content.problems, ...reported, ...rest];
}

/** For an error, adds that the last valid version stays in effect, or that a guard now protects nothing. */
function problemMessage(
  { object, severity, message }: Omit<SourceProblem, "file">,
  entries: CatalogFile["entries"],
): string {
  if (severity !== "error" || object === undefined) return message;
  const effective = entries.get(withDefaultNamespace(object));
  if (effective?.some(isValid)) return `${message} (its last valid version stays in effect)`;
  const leavesTargetsUnprotected = effective === undefined && isGuardKind(object.split(" ")[0] ?? "");
  return leavesTargetsUnprotected ? `${message} (it protects no target until this is fixed)` : message;
}

/** Adds the default namespace to an object's name, since problems name objects as they are written. */
function withDefaultNamespace(name: string): string {
  const [kind = "", key = ""] = name.split(" ");
  const isNamespaced = !isStoredKind(kind) || storedKinds[kind].namespaced;
  return key.includes("/") || !isNamespaced ? name : `${kind} default/${key}`;
}

function withGeneration({ kind, key, object }: ReadObject, generation: number): Change {
  // `kind` and `object` come from the same document, so they match.
  return { kind, key, object: { ...object, metadata: { ...object.metadata, generation } } } as Change;
}
