import type { FilePosition, SourceProblem } from "../../cluster/source/index.ts";
import { isStoredKind, storedKinds } from "../../core/store/index.ts";
import type { DisplayedProblem, RowContext } from "./rows.ts";

/** Converts the problems of files to the common form for display. */
export const problemsOfFiles = (problems: readonly SourceProblem[]): readonly DisplayedProblem[] =>
  problems.map(({ severity, file, line, column, object, message }) => ({
    place: [file, line, column].filter((part) => part !== undefined).join(":"),
    ...(object === undefined ? {} : { object }),
    message,
    ...(severity === "warning" ? { isWarning: true } : {}),
  }));

/** Invalid objects in files, as `HTTPFilter team-a/x`. */
export const invalidObjects = (problems: readonly DisplayedProblem[]): ReadonlySet<string> =>
  new Set(
    problems.flatMap(({ object, isWarning }) => (object === undefined || isWarning ? [] : withNamespace(object))),
  );

/** Adds the namespace `default` to `Kind name` for a namespaced kind. Problems omit it if the manifest does. */
function withNamespace(object: string): string {
  const [kind = "", key = ""] = object.split(" ");
  return key.includes("/") || !isStoredKind(kind) || !storedKinds[kind].namespaced ? object : `${kind} default/${key}`;
}

/** Returns a function that gives an object's `file:line`. */
export const createFileLocator =
  (source: { readonly place: (kind: string, key: string) => FilePosition | undefined }): RowContext["place"] =>
  (kind, key) => {
    const place = source.place(kind, key);
    return place && `${place.file}:${place.line}`;
  };
