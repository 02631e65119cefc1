// Reports edits of what other tools decrypt, render or act on, as gaps: `diff` cannot say what they do.
import { hash } from "node:crypto";
import { basename, dirname, sep } from "node:path";
import { readForeignPolicy } from "../../../cluster/source/index.ts";
import { textOf } from "../../../core/lib/index.ts";
import { secretGeneratedBy, isTranslated } from "../../check/index.ts";
import { findReferences } from "../../overview/index.ts";
import { mapPair, type Pair } from "../../request-classes/index.ts";
import { kindAndKey } from "../assumptions.ts";
import type { ReviewGap } from "../results.ts";
import { locateObject } from "../reported-outcome.ts";
import { dataRefsOfInvalidFilters } from "../unusable-data.ts";
import type { ReviewVersion } from "../versions.ts";
import { differingObjects, gapForObject, type InputObject, inputObjects, objectTitle } from "./entry.ts";

/** The objects from which an operator generates a Secret that a version refers to, but that the files lack. */
const secretGenerators = ({ manifests, assumed }: ReviewVersion): readonly InputObject[] =>
  (manifests?.objects ?? []).filter((each) => assumed.has(secretGeneratedBy(each) ?? ""));

const foreignPolicies = ({ manifests }: ReviewVersion): readonly InputObject[] =>
  (manifests?.foreignPolicies ? manifests.objects : []).filter(
    (each) => !isTranslated(each) && readForeignPolicy(each.value) !== undefined,
  );

/** The Secrets and ConfigMaps whose unknown data differ in an entry that both versions read. */
function unknownData(versions: Pair<ReviewVersion>): readonly InputObject[] {
  const unknownIn = (version: ReviewVersion) => inputObjects(version).filter((each) => each.unknownData);
  if (versions.flatMap(unknownIn).length === 0) return [];
  const [earlier, later] = mapPair(versions, ({ changes }) =>
    Map.groupBy(
      changes.flatMap((change) => findReferences(change, change.object)),
      ({ to }) => kindAndKey(to),
    ),
  );
  const entriesRead = (each: InputObject) =>
    later.get(objectTitle(each))?.map(({ fields }) => each.unknownData?.[textOf(fields["key"])] ?? each.unknownData);
  return differingObjects(versions, unknownIn, entriesRead).filter(
    (each) => earlier.has(objectTitle(each)) && later.has(objectTitle(each)),
  );
}

/** The HTTPFilters that are invalid with made-up values. With the real ones, their rules may be served. */
export const filterWithoutValuesGaps = (version: ReviewVersion): readonly ReviewGap[] =>
  dataRefsOfInvalidFilters(version)
    .filter(({ from, to }) => from.field?.startsWith("spec.valuesFrom") && version.assumed.has(kindAndKey(to)))
    .map(({ from, to }) => ({
      ...locateObject(version, from),
      text: `it is invalid without the data of ${kindAndKey(to)}`,
      name: kindAndKey(from),
    }));

/** The files of a chart or kustomization that gave no object, such as values and patches, by their content. */
function templateFilesByHash({ manifests }: ReviewVersion): ReadonlyMap<string, string> {
  const { inputs = [], objects = [] } = manifests ?? {};
  const roots = inputs.flatMap(({ name }) =>
    /^(Chart|kustomization)\.ya?ml$/.test(basename(name)) ? dirname(name) + sep : [],
  );
  const read = new Set(objects.map(({ document }) => document.file));
  const isSource = (name: string) =>
    !read.has(name) && roots.some((root) => root === `.${sep}` || name.startsWith(root));
  return new Map(
    inputs.flatMap((input) =>
      "bytes" in input && !input.rendered && isSource(input.name)
        ? [[hash("sha256", input.bytes), input.name] as const]
        : [],
    ),
  );
}

/** Returns the gaps for edits that only other tools can evaluate. `known` are the gaps that may already name a file. */
export function otherToolEditGaps(versions: Pair<ReviewVersion>, known: readonly ReviewGap[]): readonly ReviewGap[] {
  const [before, after] = mapPair(versions, templateFilesByHash);
  const onlyIn = (own: typeof before, other: typeof before) =>
    [...own].flatMap(([content, name]) => (other.has(content) ? [] : name));
  const added = onlyIn(after, before);
  const files = [
    ...added,
    ...onlyIn(before, after).filter((name) => !added.some((each) => basename(each) === basename(name))),
  ];
  const text = "this file of a chart or kustomization differs: compare the rendered manifests";
  const toGaps = (objects: readonly InputObject[], why: string) => objects.map((each) => gapForObject(each, why));
  // A version from a cluster has only the kinds that we translate, and so no policies of other implementations.
  const policies = versions[0].cluster ? [] : differingObjects(versions, foreignPolicies);
  return [
    ...toGaps(unknownData(versions), "its data differ, and are encrypted, filled in later or invalid"),
    ...toGaps(
      differingObjects(versions, secretGenerators),
      "it differs, so the Secret that is generated from it may differ too",
    ),
    ...toGaps(
      differingObjects(versions, (version) => inputObjects(version).filter(({ isUnrendered }) => isUnrendered)),
      "it differs, and is not rendered: compare the rendered manifests",
    ),
    ...toGaps(policies, "it differs, and belongs to another implementation"),
    ...files.flatMap((file) =>
      known.some(({ place }) => place?.startsWith(`${file}:`)) ? [] : { place: `${file}:1`, text, name: file },
    ),
  ];
}
