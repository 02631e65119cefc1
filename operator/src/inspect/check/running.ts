// Runs the checks of `gatewright check --complete` on the objects that a running operator serves.
import { appendUnprotectedRoutes, type DisplayedProblem, invalidObjects, problemsOfFiles } from "../overview/index.ts";
import { createFieldLocator, type FileSource } from "../../cluster/source/index.ts";
import { isStoredKind, storedKinds } from "../../core/store/index.ts";
import { inMemoryDocument, type ManifestDocument } from "./documents.ts";
import { type Finding, isUnacknowledged, type ObjectIdentity, sortAndDeduplicate } from "./finding.ts";
import { reportTranslation } from "./conditions.ts";
import { reportDanglingProblems } from "./dangling-references.ts";
import { stripFieldPrefix } from "./read.ts";
import { createFindingReporter } from "./reporter.ts";
import { createFindingCollector } from "./collector.ts";
import type { Translated } from "./translate.ts";

/** The files that are being served. */
export type ServedFiles = Pick<FileSource, "place" | "problems">;

/** Without `files`, findings have no file. */
export function checkRunning(
  translated: Translated,
  dangling: readonly DisplayedProblem[],
  files: ServedFiles | undefined,
): readonly Finding[] {
  const fileProblems = files?.problems() ?? [];
  const invalid = invalidObjects(problemsOfFiles(fileProblems));
  const findDocument = files && createDocumentFinder(files);
  const isWritten = (kind: string, key: string) =>
    isStoredKind(kind) && translated.store.objects[kind].get(key) !== undefined;
  // In a cluster all findings are kept: a limit would let one namespace hide those of the others.
  const collector = createFindingCollector(files === undefined ? Number.POSITIVE_INFINITY : undefined);
  const reporter = createFindingReporter({
    collector,
    isComplete: true,
    mayAllowMore: false,
    written: {
      values: () => [],
      has: (name) => invalid.has(name),
      get: (name) => {
        const [kind = "", key = ""] = name.split(" ");
        if (!isWritten(kind, key)) return undefined;
        return { ...parseObjectName(name), document: findDocument?.(kind, key) ?? inMemoryDocument(""), path: [] };
      },
    },
  });
  for (const { object = "", line = 1, column = 1, field = "", message, policy, ...rest } of fileProblems)
    collector.add({
      ...rest,
      ...parseObjectName(object),
      line,
      column,
      field,
      rule: "file",
      message: appendUnprotectedRoutes(stripFieldPrefix(message, field), policy, translated),
    });
  reportTranslation(translated, { reporter, assumed: new Set(), isWritten, isComplete: true });
  reportDanglingProblems(dangling, reporter);
  const objectOf = ({ kind, namespace, name }: ObjectIdentity) =>
    isStoredKind(kind)
      ? translated.store.objects[kind].get(namespace === "" ? name : `${namespace}/${name}`)
      : undefined;
  return sortAndDeduplicate(collector.findings().filter((each) => isUnacknowledged(each, objectOf(each))));
}

function parseObjectName(object: string): ObjectIdentity {
  const [kind = "", key = ""] = object.split(" ");
  const slash = key.indexOf("/");
  const group = isStoredKind(kind) ? storedKinds[kind].group : "";
  return { group, kind, namespace: key.slice(0, Math.max(slash, 0)), name: key.slice(slash + 1) };
}

/**
 * Finds the lines of fields. `place` knows only where each object starts, so the object's file is read again to locate
 * a field.
 */
function createDocumentFinder({ place }: ServedFiles): (kind: string, key: string) => ManifestDocument | undefined {
  const locationOf = createFieldLocator(place);
  return (kind, key) => {
    const file = place(kind, key)?.file;
    if (file === undefined) return undefined;
    const lineOf = (field: string) => Number(locationOf(kind, key, field)?.slice(file.length + 1));
    return { file, locate: (path) => ({ line: lineOf(path.join(".")), column: 1, lineText: "" }) };
  };
}
