// The inputs that other tools render or act on. `diff` does neither, so it cannot say what their edits do.
import { hash } from "node:crypto";
import { basename, dirname, sep } from "node:path";
import { readForeignPolicy } from "../../cluster/source/index.ts";
import { deepEqual, type Fields, fieldOf, listOf, textOf } from "../../core/lib/index.ts";
import { isStoredKind, storedKinds } from "../../core/store/index.ts";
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
function withValues({ manifests }: Version): readonly Written[] {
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
  return objects.filter(({ kind, name }) => generators.test(kind) || named.has(`${kind} ${name}`));
}

/** The kinds from which operators make a Secret: of Sealed Secrets, External Secrets, Vault, 1Password and cert-manager. */
const secretMakers = /^((Sealed|External|Vault(Static|Dynamic|PKI))Secret|OnePasswordItem|Certificate)$/;

/** The objects that become a Secret which a side refers to, and which is assumed since the files lack it. */
const makersOfSecrets = ({ manifests, assumed }: Version): readonly Written[] =>
  (manifests?.objects ?? []).filter(({ kind, namespace, name, value: { spec } }) => {
    if (!secretMakers.test(kind)) return false;
    const target = fieldOf(spec, "target") ?? fieldOf(spec, "destination");
    const made = textOf(fieldOf(target, "name") ?? fieldOf(spec, "secretName")) || name;
    return assumed.has(`Secret ${namespace || "default"}/${made}`);
  });

const foreignPolicies = ({ manifests }: Version): readonly Written[] =>
  (manifests?.foreignPolicies ? manifests.objects : []).filter(
    ({ kind, group, value }) => !isOurs(kind, group) && readForeignPolicy(value) !== undefined,
  );

const isOurs = (kind: string, group: string): boolean => isStoredKind(kind) && storedKinds[kind].group === group;

/** How often and how patiently a generator runs does not change its manifests. */
const essenceOf = (object: Fields): unknown => [
  omit(object, "metadata status spec"),
  omit(object["spec"], "interval refreshInterval retryInterval timeout"),
];

function ofObjects(versions: Pair<Version>, choose: typeof withValues, text: string): readonly Gap[] {
  const [before, after] = mapPair(versions, (version) => Map.groupBy(choose(version), titleOf));
  return [...new Map([...before, ...after])].flatMap(([object, [written]]) => {
    const [left, right] = [before, after].map((each) => each.get(object)?.map(({ value }) => essenceOf(value)));
    if (written === undefined || deepEqual(left, right)) return [];
    const place = `${written.document.file}:${written.document.locate(written.path).line}`;
    return { object, place, text };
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
    ...ofObjects(versions, withValues, "it differs, and may generate routes or guards: compare the rendered manifests"),
    ...ofObjects(versions, makersOfSecrets, "it differs, so the Secret that it becomes may differ too"),
    // A cluster's side has only the kinds that we translate, so it cannot show whether these differ.
    ...(versions[0].cluster
      ? []
      : ofObjects(versions, foreignPolicies, "it differs, and belongs to another implementation")),
    ...files.flatMap((file) =>
      known.some(({ place }) => place?.startsWith(`${file}:`)) ? [] : { place: `${file}:1`, text },
    ),
  ];
}
