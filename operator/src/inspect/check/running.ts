import { invalidObjects, type Problem, problemsOfFiles, withOpenRoutes } from "../overview/index.ts";
import { createFieldLocator, type FileSource } from "../../cluster/source/index.ts";
import { isStoredKind, storedKinds } from "../../core/store/index.ts";
import { type Document, unwritten } from "./documents.ts";
import { arrange, type Finding, type Identity, isOpen } from "./finding.ts";
import { tellDangling } from "./dangling.ts";
import { withoutField } from "./read.ts";
import { createReporter } from "./reporter.ts";
import { createTally } from "./tally.ts";
import { tellTranslated } from "./tell.ts";
import type { Translated } from "./translate.ts";

/** The files that are being served. */
export type ServedFiles = Pick<FileSource, "place" | "problems">;

/** What `check --complete` reports, for objects that are being served. Without `files`, findings have no file. */
export function checkRunning(
  translated: Translated,
  dangling: readonly Problem[],
  files: ServedFiles | undefined,
): readonly Finding[] {
  const ofFiles = files?.problems() ?? [];
  const invalid = invalidObjects(problemsOfFiles(ofFiles));
  const find = files && createFinder(files);
  const isWritten = (kind: string, key: string) =>
    isStoredKind(kind) && translated.store.objects[kind].get(key) !== undefined;
  // In a cluster all findings are kept: a limit would let one namespace hide those of the others.
  const tally = createTally(files === undefined ? Number.POSITIVE_INFINITY : undefined);
  const reporter = createReporter({
    tally,
    isComplete: true,
    mayAllowMore: false,
    written: {
      values: () => [],
      has: (name) => invalid.has(name),
      get: (name) => {
        const [kind = "", key = ""] = name.split(" ");
        if (!isWritten(kind, key)) return undefined;
        return { ...identityOf(name), document: find?.(kind, key) ?? unwritten(""), path: [] };
      },
    },
  });
  for (const { object = "", line = 1, column = 1, field = "", message, policy, ...rest } of ofFiles)
    tally.add({
      ...rest,
      ...identityOf(object),
      line,
      column,
      field,
      rule: "file",
      message: withOpenRoutes(withoutField(message, field), policy, translated),
    });
  tellTranslated(translated, { reporter, assumed: new Set(), isWritten, isComplete: true });
  tellDangling(dangling, reporter);
  const objectOf = ({ kind, namespace, name }: Identity) =>
    isStoredKind(kind)
      ? translated.store.objects[kind].get(namespace === "" ? name : `${namespace}/${name}`)
      : undefined;
  return arrange(tally.findings().filter((each) => isOpen(each, objectOf(each))));
}

function identityOf(object: string): Identity {
  const [kind = "", key = ""] = object.split(" ");
  const slash = key.indexOf("/");
  const group = isStoredKind(kind) ? storedKinds[kind].group : "";
  return { group, kind, namespace: key.slice(0, Math.max(slash, 0)), name: key.slice(slash + 1) };
}

/**
 * Finds the lines of fields. `place` knows only where each object starts, so the object's file is read again to locate
 * a field.
 */
function createFinder({ place }: ServedFiles): (kind: string, key: string) => Document | undefined {
  const placeOf = createFieldLocator(place);
  return (kind, key) => {
    const file = place(kind, key)?.file;
    if (file === undefined) return undefined;
    const lineOf = (field: string) => Number(placeOf(kind, key, field)?.slice(file.length + 1));
    return { file, locate: (path) => ({ line: lineOf(path.join(".")), column: 1, lineText: "" }) };
  };
}
