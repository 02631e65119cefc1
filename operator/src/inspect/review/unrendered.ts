// The inputs from which other tools make manifests. `diff` cannot render them, so it cannot say what their edits do.
import { hash } from "node:crypto";
import { basename, dirname, sep } from "node:path";
import { deepEqual, type Fields, fieldOf, listOf, textOf } from "../../core/lib/index.ts";
import type { Manifests } from "../check/index.ts";
import { mapPair, omit, type Pair } from "../request-classes/index.ts";
import type { Gap } from "./results.ts";
import type { Version } from "./versions.ts";

type Written = Manifests["objects"][number];

/** The kinds of Flux, Argo CD, Kustomize, k3s and Fleet that generate manifests, or that say where these come from. */
const generators =
  /^(Application(Set)?|Helm(Release|Chart|ChartConfig|Repository)|Kustomization|Component|ResourceSet|(Git|OCI)Repository|GitRepo)$/;

const titleOf = ({ kind, namespace, name, document }: Written): string =>
  `${kind} ${[namespace, name || basename(document.file)].filter(Boolean).join("/")}`;

/** The generators of a version, each in the form `kind key`. */
export const generatorsIn = ({ manifests }: Version): readonly string[] =>
  (manifests?.objects ?? []).filter(({ kind }) => generators.test(kind)).map(titleOf);

/** The generators, and the ConfigMaps and Secrets from which they take values. */
function withValues({ manifests }: Version): ReadonlyMap<string, readonly Written[]> {
  const objects = manifests?.objects ?? [];
  const named = new Set(
    objects
      .filter(({ kind }) => generators.test(kind))
      .flatMap(({ value: { spec } }) => [
        fieldOf(spec, "valuesFrom"),
        fieldOf(fieldOf(spec, "postBuild"), "substituteFrom"),
      ])
      .flatMap(listOf)
      .map((ref) => `${textOf(fieldOf(ref, "kind"))} ${textOf(fieldOf(ref, "name"))}`),
  );
  return Map.groupBy(
    objects.filter(({ kind, name }) => generators.test(kind) || named.has(`${kind} ${name}`)),
    titleOf,
  );
}

/** How often and how patiently a generator runs does not change its manifests. */
const essenceOf = (object: Fields): unknown => [
  omit(object, "metadata status spec"),
  omit(object["spec"], "interval retryInterval timeout"),
];

function ofObjects(versions: Pair<Version>): readonly Gap[] {
  // A cluster's side has only the kinds that we translate, and its other side has these too.
  const [before, after] = mapPair(versions, withValues);
  return [...new Map([...before, ...after])].flatMap(([object, [written]]) => {
    const [left, right] = [before, after].map((each) => each.get(object)?.map(({ value }) => essenceOf(value)));
    if (written === undefined || deepEqual(left, right)) return [];
    const place = `${written.document.file}:${written.document.locate(written.path).line}`;
    return { object, place, text: "it differs, and may generate routes or guards: compare the rendered manifests" };
  });
}

/** The files of folders with a chart or a kustomization that gave no object, such as values and patches, by their content. */
function sourcesOf({ manifests }: Version): ReadonlyMap<string, string> {
  const { inputs = [], objects = [] } = manifests ?? {};
  const roots = inputs.flatMap(({ name }) =>
    /^(Chart|kustomization)\.ya?ml$/.test(basename(name)) ? dirname(name) + sep : [],
  );
  const read = new Set(objects.map(({ document }) => document.file));
  const isSource = (name: string) =>
    !read.has(name) && roots.some((root) => root === `.${sep}` || name.startsWith(root));
  return new Map(
    inputs.flatMap((input) =>
      "bytes" in input && isSource(input.name) ? [[hash("sha256", input.bytes), input.name] as const] : [],
    ),
  );
}

/** `known` are the gaps that may already name a file. */
export function unrenderedEdits(versions: Pair<Version>, known: readonly Gap[]): readonly Gap[] {
  const [before, after] = mapPair(versions, sourcesOf);
  const onlyIn = (own: typeof before, other: typeof before) =>
    [...own].flatMap(([content, name]) => (other.has(content) ? [] : name));
  const added = onlyIn(after, before);
  const files = [
    ...added,
    ...onlyIn(before, after).filter((name) => !added.some((each) => basename(each) === basename(name))),
  ];
  const text = "this file of a chart or kustomization differs: compare the rendered manifests";
  return [
    ...ofObjects(versions),
    ...files.flatMap((file) =>
      known.some(({ place }) => place?.startsWith(`${file}:`)) ? [] : { place: `${file}:1`, text },
    ),
  ];
}
