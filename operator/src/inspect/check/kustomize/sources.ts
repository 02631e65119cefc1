// Finds the files that a kustomization reads, and whether kustomize can build it from this disk alone.
import { existsSync, readFileSync, statSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { entriesIn } from "@gatewright/crd-types/internal";
import { maxFileBytes } from "../../../cluster/source/index.ts";
import { fieldOf, type Fields, listOf, textOf } from "../../../core/lib/index.ts";
import { objectsIn } from "../folder.ts";

/** What happens to a resource on its way out: the namespace that it gets, and whether anything else may change. */
export type Treatment = { readonly namespace: string; readonly isAltered: boolean };

export type Sources = {
  readonly kustomizations: string[];
  readonly resources: Map<string, Treatment>;
  /** The other files that are named, such as patches and the data of generators. */
  readonly others: string[];
  /** Why kustomize must not run. */
  readonly obstacles: string[];
  /** Whether the output may differ from the resources as they are written. */
  isRewriting: boolean;
};

const fieldsIn = (names: string): ReadonlySet<string> => new Set(names.split(" "));
const listFields = ["resources", "bases", "components"];
const inertFields = fieldsIn("apiVersion kind metadata sortOptions buildMetadata resources bases components");
const helmFields = fieldsIn("helmCharts helmGlobals helmChartInflationGenerator");
const pluginFields = fieldsIn("generators transformers validators");
/** These add objects, or change only workloads. */
const harmlessFields = fieldsIn("namespace configMapGenerator secretGenerator generatorOptions images replicas").union(
  helmFields,
);
const knownFields = fieldsIn(
  "namePrefix nameSuffix labels commonLabels commonAnnotations patches patchesStrategicMerge patchesJson6902 " +
    "replacements vars crds configurations openapi imageTags",
).union(harmlessFields);
/** The fields that hold texts, not the names of files. */
const textField = /^(metadata|labels|common\w+|images|generatorOptions|helm\w+)\b|\.(literals|options|patch|target)\b/;
const fileField = /\.(path|env)$|^(patchesStrategicMerge|crds|configurations)\[|\.(files|envs)\[/i;
/** kustomize has no flag against downloads, and tries such a name as an address even if a folder has it. */
const remoteName = /:\/\/|^git::|^[\w.-]+@|^github\.com[/:]/i;

export const kustomizationIn = (folder: string): string | undefined =>
  ["kustomization.yaml", "kustomization.yml", "Kustomization"].map((name) => join(folder, name)).find(existsSync);

export function readKustomization(file: string): Fields | undefined {
  try {
    const found = statSync(file);
    return found.isFile() && found.size <= maxFileBytes ? objectsIn(readFileSync(file))[0] : undefined;
  } catch {
    // The caller reports that it cannot be read.
    return undefined;
  }
}

/** `spec` is a kustomization whose paths start at `folder`. */
export function sourcesOf(spec: Fields, folder: string): Sources {
  const sources: Sources = { kustomizations: [], resources: new Map(), others: [], obstacles: [], isRewriting: false };
  addSources(spec, folder, { namespace: "", isAltered: false }, sources);
  return sources;
}

function addSources(spec: Fields, folder: string, outer: Treatment, sources: Sources): void {
  const fields = Object.keys(spec).filter((name) => !inertFields.has(name));
  const treatment = {
    namespace: outer.namespace || textOf(spec["namespace"]),
    // A component changes the resources of the kustomization that lists it.
    isAltered: outer.isAltered || "components" in spec || fields.some((name) => !harmlessFields.has(name)),
  };
  sources.isRewriting ||= fields.length > 0;
  if (fields.some((name) => helmFields.has(name))) sources.obstacles.push("it needs Helm");
  if (fields.some((name) => pluginFields.has(name))) sources.obstacles.push("it may run plugins");
  // kustomize ignores case, so it would read a list such as `Resources` that we have not seen.
  for (const name of fields) if (!knownFields.has(name)) sources.obstacles.push(`it has the unknown field ${name}`);
  for (const { field, value } of entriesIn(spec)) {
    if (typeof value !== "string" || value.includes("\n") || textField.test(field)) continue;
    if (remoteName.test(value.replace(/^[\w.-]+=/, ""))) sources.obstacles.push("it needs remote files");
    else if (fileField.test(field)) {
      const name = field.includes(".files[") ? value.replace(/^[^=]*=/, "") : value;
      sources.others.push(isAbsolute(name) ? name : join(folder, name));
    }
  }
  for (const entry of listFields.flatMap((name) => listOf(fieldOf(spec, name))).map(textOf))
    if (!remoteName.test(entry)) addEntry(join(folder, entry), treatment, sources);
}

function addEntry(path: string, treatment: Treatment, sources: Sources): void {
  const file = kustomizationIn(path);
  if (file === undefined) {
    if (existsSync(path) && statSync(path).isFile()) sources.resources.set(path, treatment);
    else sources.obstacles.push(`${path} is neither a file nor a kustomization`);
    return;
  }
  if (sources.kustomizations.includes(file)) return;
  sources.kustomizations.push(file);
  const spec = readKustomization(file);
  if (spec === undefined) sources.obstacles.push(`${file} cannot be read`);
  else addSources(spec, path, treatment, sources);
}
