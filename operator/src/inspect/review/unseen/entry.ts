// Helpers to report gaps: objects in the input of `diff` or `exposure` whose effect on requests is unknown.
import { basename } from "node:path";
import { deepEqual, type Fields } from "../../../core/lib/index.ts";
import type { Manifests } from "../../check/index.ts";
import { mapPair, omit, type Pair } from "../../request-classes/index.ts";
import type { ReviewGap } from "../results.ts";
import type { ReviewSource, ReviewVersion } from "../versions.ts";

export type InputObject = Manifests["objects"][number];

export const inputObjects = ({ manifests }: ReviewSource): readonly InputObject[] => manifests?.objects ?? [];

export const objectTitle = ({ kind, namespace, name, document }: InputObject): string =>
  `${kind} ${[namespace, name || basename(document.file)].filter(Boolean).join("/")}`;

export function gapForObject(object: InputObject, text: string, name = objectTitle(object)): ReviewGap {
  const { document, path } = object;
  const { line, lineText } = document.locate(path);
  // An object in memory has no lines.
  return { object: objectTitle(object), place: lineText ? `${document.file}:${line}` : document.file, text, name };
}

/** The reconcile intervals and timeouts of a GitOps object, such as Flux's, do not change what it deploys. */
export const comparableContent = ({ value, unknownData }: InputObject): readonly (Fields | undefined)[] => [
  omit(value, "metadata status spec"),
  omit(value["spec"], "interval refreshInterval retryInterval timeout dependsOn"),
  unknownData,
];

/** Returns those of the objects from `choose` that only one version has, or whose content differs. */
export function differingObjects(
  versions: Pair<ReviewVersion>,
  choose: (version: ReviewVersion) => readonly InputObject[],
  content: (object: InputObject, version: ReviewVersion) => unknown = comparableContent,
): readonly InputObject[] {
  const sides = mapPair(versions, (version) => Map.groupBy(choose(version), objectTitle));
  return [...new Map([...sides[0], ...sides[1]])].flatMap(([title, [object]]) => {
    const contents = mapPair(versions, (version, side) =>
      sides[side].get(title)?.map((each) => content(each, version)),
    );
    return object === undefined || deepEqual(...contents) ? [] : object;
  });
}
