import { basename } from "node:path";
import { deepEqual, type Fields } from "../../../core/lib/index.ts";
import { isStoredKind, storedKinds } from "../../../core/store/index.ts";
import type { Manifests } from "../../check/index.ts";
import { mapPair, omit, type Pair } from "../../request-classes/index.ts";
import type { Gap } from "../results.ts";
import type { Source, Version } from "../versions.ts";

export type Written = Manifests["objects"][number];

export const objectsOf = ({ manifests }: Source): readonly Written[] => manifests?.objects ?? [];

export const isTranslated = ({ kind, group }: Written): boolean =>
  isStoredKind(kind) && storedKinds[kind].group === group;

export const titleOf = ({ kind, namespace, name, document }: Written): string =>
  `${kind} ${[namespace, name || basename(document.file)].filter(Boolean).join("/")}`;

/** An entry of the list of what was not seen. */
export function entryFor(written: Written, text: string, name = titleOf(written)): Gap {
  const { document, path } = written;
  const { line, lineText } = document.locate(path);
  // An object in memory has no lines.
  return { object: titleOf(written), place: lineText ? `${document.file}:${line}` : document.file, text, name };
}

/** A tool's intervals and timeouts do not change its output. */
export const essenceOf = ({ value, unknownData }: Written): readonly (Fields | undefined)[] => [
  omit(value, "metadata status spec"),
  omit(value["spec"], "interval refreshInterval retryInterval timeout dependsOn"),
  unknownData,
];

/** Those of the chosen objects that only one version has, or whose essence differs. */
export function differing(
  versions: Pair<Version>,
  choose: (version: Version) => readonly Written[],
  essence: (written: Written, version: Version) => unknown = essenceOf,
): readonly Written[] {
  const sides = mapPair(versions, (version) => Map.groupBy(choose(version), titleOf));
  return [...new Map([...sides[0], ...sides[1]])].flatMap(([title, [written]]) => {
    const essences = mapPair(versions, (version, side) =>
      sides[side].get(title)?.map((each) => essence(each, version)),
    );
    return written === undefined || deepEqual(...essences) ? [] : written;
  });
}
