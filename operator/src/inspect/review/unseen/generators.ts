// Finds the generators in the input of `diff` and `exposure`, such as HelmReleases and Argo CD Applications. We render
// none of them, so one whose output the input lacks is reported as a gap in the analysis.
import { dirname, normalize, relative, sep } from "node:path";
import { entriesIn, usesIn } from "@gatewright/crd-types/internal";
import { deepEqual, fieldOf, fieldsOf, listOf, textOf } from "../../../core/lib/index.ts";
import { indexGenerators, isTranslated } from "../../check/index.ts";
import { omit, type Pair } from "../../request-classes/index.ts";
import type { ReviewGap } from "../results.ts";
import type { ReviewVersion } from "../versions.ts";
import {
  comparableContent,
  differingObjects,
  gapForObject,
  type InputObject,
  inputObjects,
  objectTitle,
} from "./entry.ts";

/** The kinds that can generate any object, by their groups. */
const generatorKindsByGroup = new Map(
  Object.entries({
    "helm.toolkit.fluxcd.io": ["HelmRelease"],
    "kustomize.toolkit.fluxcd.io": ["Kustomization"],
    "fluxcd.controlplane.io": ["ResourceSet"],
    "argoproj.io": ["Application", "ApplicationSet"],
    "kustomize.config.k8s.io": ["Kustomization", "Component"],
    "helm.cattle.io": ["HelmChart", "HelmChartConfig"],
    "fleet.cattle.io": ["GitRepo", "HelmOp", "Bundle"],
    "helm.crossplane.io": ["Release"],
    "kappctrl.k14s.io": ["App"],
    "packaging.carvel.dev": ["PackageInstall"],
    "configsync.gke.io": ["RootSync", "RepoSync"],
  }),
);

/** The API groups that refer to our objects, but generate no lasting ones, only such as ACME challenges. */
const isNonGeneratingGroup = (group: string): boolean => /^[^.]*$|(^|\.)((x-)?k8s|cert-manager)\.io$/.test(group);

const routeFieldPattern = /\b(parentRefs?|gatewayRefs)"?:/;
const ourApiVersionPattern = /"apiVersion":"(gateway\.networking|config\.aether)/;

function isGenerator(written: InputObject): boolean {
  const { group, kind, value } = written;
  // If even its kind is encrypted, an object can be anything.
  if (generatorKindsByGroup.get(group)?.includes(kind) || kind.startsWith("${")) return true;
  if (isNonGeneratingGroup(group) || isTranslated(written)) return false;
  const spec = JSON.stringify(value["spec"] ?? {});
  return routeFieldPattern.test(spec) || ourApiVersionPattern.test(spec);
}

/** Whether a kustomization only lists the manifests and folders beside it, so that they are its output. */
function isListOnlyKustomization({ group, value, document: { file } }: InputObject, files: readonly string[]): boolean {
  if (group !== "kustomize.config.k8s.io" || Object.keys(omit(value, "apiVersion kind resources")).length > 0)
    return false;
  const listed = listOf(value["resources"]).map((each) => normalize(`${textOf(each)}${sep}`));
  const siblingFiles = files
    .filter((each) => each !== file)
    .map((each) => relative(dirname(file), each) + sep)
    .filter((each) => !each.startsWith(`..${sep}`));
  return (
    siblingFiles.every((each) => listed.some((entry) => each.startsWith(entry))) &&
    listed.every((entry) => siblingFiles.some((each) => each.startsWith(entry)))
  );
}

/** Returns a function that finds the sources of a generator, and the ConfigMaps and Secrets with its values. */
function createGeneratorInputFinder(
  objects: readonly InputObject[],
): (generator: InputObject) => readonly InputObject[] {
  const byName = Map.groupBy(objects, ({ kind, name }) => `${kind} ${name}`);
  const referencedInputs = ({ namespace, value }: InputObject) => {
    const { chartRef, sourceRef, chart, valuesFrom, inputsFrom, postBuild } = fieldsOf(value["spec"]);
    const ofChart = fieldOf(fieldOf(chart, "spec"), "sourceRef");
    return [chartRef, sourceRef, ofChart, valuesFrom, inputsFrom, fieldOf(postBuild, "substituteFrom")]
      .flat()
      .map(fieldsOf)
      .flatMap((ref) => {
        // Kustomize may still give the generator or its source a namespace.
        const targetNamespace = textOf(ref["namespace"]) || namespace;
        const matchesNamespace = (each: InputObject) =>
          targetNamespace === "" || each.namespace === targetNamespace || !fieldOf(each.value["metadata"], "namespace");
        return byName.get(`${textOf(ref["kind"])} ${textOf(ref["name"])}`)?.filter(matchesNamespace) ?? [];
      });
  };
  return (generator) => referencedInputs(generator).flatMap((input) => [input, ...referencedInputs(input)]);
}

function indexGeneratorOutput(objects: readonly InputObject[]) {
  const all = objects.filter(isGenerator);
  const output = all.length === 0 ? [] : objects;
  const renderedGenerators = new Set(output.flatMap(indexGenerators(all)));
  const files = [...new Set(output.map(({ document }) => document.file))];
  const unrendered = all.filter((each) => !renderedGenerators.has(each) && !isListOnlyKustomization(each, files));
  return { all, rendered: [...renderedGenerators], unrendered, inputsOf: createGeneratorInputFinder(output) };
}

export const unrenderedAmong = (objects: readonly InputObject[]): readonly string[] =>
  indexGeneratorOutput(objects).unrendered.map(objectTitle);

const outputIndexes = new WeakMap<ReviewVersion, ReturnType<typeof indexGeneratorOutput>>();

export function generatorsIn(version: ReviewVersion): ReturnType<typeof indexGeneratorOutput> {
  const known = outputIndexes.get(version) ?? indexGeneratorOutput(inputObjects(version));
  outputIndexes.set(version, known);
  return known;
}

/** All kustomizations have the same title. */
const identityOf = (each: InputObject): string => (each.name === "" ? each.document.file : objectTitle(each));

export const unrenderedGeneratorGaps = (version: ReviewVersion): readonly ReviewGap[] =>
  [...new Map(generatorsIn(version).unrendered.map((each) => [identityOf(each), each])).values()].map((each) =>
    gapForObject(each, "it may generate routes or guards, and its output is not in the input"),
  );

/** The sources that no generator in the input uses. A generator in the cluster may use them. */
function unusedFluxSources(version: ReviewVersion): readonly InputObject[] {
  const { all, inputsOf } = generatorsIn(version);
  const used = new Set(all.flatMap(inputsOf));
  return inputObjects(version).filter((each) => each.group === "source.toolkit.fluxcd.io" && !used.has(each));
}

/** The parts of a generator's values that plainly describe routes. */
const routeValuesOf = (generator: InputObject, version: ReviewVersion): readonly unknown[] =>
  [generator, ...generatorsIn(version).inputsOf(generator)]
    .flatMap(({ value }) => entriesIn(omit(value, "metadata status")))
    .filter(({ key, value }) =>
      typeof value === "string"
        ? routeFieldPattern.test(value)
        : /^(http)?routes?$/i.test(key) ||
          Object.keys(fieldsOf(value)).some((name) => routeFieldPattern.test(`${name}:`)),
    )
    .map(({ value }) => value);

/** The fields of a generator that SOPS has encrypted. A renderer without the key cannot show their effect. */
const encryptedFieldsOf = ({ value }: InputObject) =>
  usesIn({ name: "", object: value["spec"] }).filter(({ name }) => name.startsWith("ENCRYPTED_"));

/** The releases that were rendered without some of their values. Those may add a route, or switch off a guard. */
export function missingValuesGaps(version: ReviewVersion): readonly ReviewGap[] {
  const { rendered, inputsOf } = generatorsIn(version);
  const readsUnknown = (each: InputObject) =>
    each.kind === "HelmRelease" && inputsOf(each).some(({ unknownData }) => unknownData);
  return rendered
    .filter((each) => readsUnknown(each) || encryptedFieldsOf(each).length > 0)
    .map((each) =>
      gapForObject(each, "it was rendered without its encrypted values", `values of ${objectTitle(each)}`),
    );
}

/** The edits of generators whose effect their output does not show. */
export function editedGeneratorGaps(versions: Pair<ReviewVersion>): readonly ReviewGap[] {
  const withInputs = (generator: InputObject, version: ReviewVersion) =>
    [generator, ...generatorsIn(version).inputsOf(generator)].map(comparableContent);
  const routesIn = (version: ReviewVersion, title: string) =>
    generatorsIn(version).all.flatMap((each) => (objectTitle(each) === title ? routeValuesOf(each, version) : []));
  const text = "it differs, and may generate routes or guards: compare the rendered manifests";
  const edited = differingObjects(versions, (version) => generatorsIn(version).unrendered, withInputs).map(
    (each): ReviewGap => {
      const { name = "", ...gap } = gapForObject(each, text);
      // The user who accepted the generator could not know these routes. A version that is read from a cluster has no
      // generators to compare.
      return versions[0].cluster || deepEqual(routesIn(versions[0], name), routesIn(versions[1], name))
        ? { ...gap, name }
        : { ...gap, text: "the routes in its values differ: compare the rendered manifests" };
    },
  );
  const encryptedValues = (version: ReviewVersion) => {
    const { rendered, inputsOf } = generatorsIn(version);
    const inputs = rendered.filter(({ kind }) => kind === "HelmRelease").flatMap(inputsOf);
    return [...new Set(inputs)].filter(({ unknownData }) => unknownData);
  };
  const partlyEncrypted = (version: ReviewVersion) =>
    generatorsIn(version).rendered.filter((each) => encryptedFieldsOf(each).length > 0);
  return [
    ...edited,
    ...differingObjects(versions, partlyEncrypted, encryptedFieldsOf).map((each) =>
      gapForObject(each, "its encrypted values differ"),
    ),
    ...differingObjects(versions, unusedFluxSources).map((each) => gapForObject(each, text)),
    ...differingObjects(versions, encryptedValues).map((each) =>
      gapForObject(each, "its encrypted data differ, and are the values of a release"),
    ),
  ];
}

/** The changed custom resources that are not known to generate anything, although their operators may. */
export function editedCustomResources(versions: Pair<ReviewVersion>): readonly string[] {
  const isCustom = (each: InputObject) =>
    !isNonGeneratingGroup(each.group) &&
    !isTranslated(each) &&
    !isGenerator(each) &&
    !each.group.endsWith(".fluxcd.io");
  return differingObjects(versions, (version) => inputObjects(version).filter(isCustom)).map(objectTitle);
}
