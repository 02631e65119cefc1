// Finds what is applied from a folder: each kustomization that no other one lists, and each path that Flux applies.
import { dirname, join, sep } from "node:path";
import { type Fields, fieldsOf, textOf } from "../../../core/lib/index.ts";
import type { AppliedFolder } from "../input.ts";
import { readKustomization, type Sources, sourcesOf } from "./sources.ts";

export type Installation = AppliedFolder & {
  /** A kustomization that gives its objects. The paths start at `folder`. */
  readonly spec: Fields;
  readonly sources: Sources;
  /** The values that Flux fills in. */
  readonly variables?: Fields;
};

function installationOf(file: string, folder: string, settings: Fields = {}): Installation {
  const spec = { ...settings, resources: ["."] };
  return { file, folder, spec, sources: sourcesOf(spec, folder) };
}

/** A component is no installation, since it only changes one. */
export function rootsAmong(kustomizations: readonly string[]): readonly Installation[] {
  const all = kustomizations.map((file) => installationOf(file, dirname(file)));
  const listed = new Set(all.flatMap(({ file, sources }) => sources.kustomizations.filter((each) => each !== file)));
  return all.filter(({ file }) => !listed.has(file) && readKustomization(file)?.["kind"] !== "Component");
}

/** The installation of a Kustomization of Flux in `file`, if its path has some of the `files`. */
export function fluxInstallationOf(object: Fields, file: string, files: readonly string[]): Installation | undefined {
  if (!textOf(object["apiVersion"]).startsWith("kustomize.toolkit.fluxcd.io/")) return undefined;
  const spec = fieldsOf(object["spec"]);
  const path = join(textOf(spec["path"]), ".");
  // The path starts at the top of the repository, which may be any folder above the file.
  const above = dirname(file).split(sep);
  const folder = [...above.keys(), above.length]
    .map((count) => join(above.slice(0, above.length - count).join(sep), path).replace(/\/$/, ""))
    .find((each) => files.some((name) => name.startsWith(each + sep)));
  if (folder === undefined) return undefined;
  const { targetNamespace: namespace, components, patches, namePrefix, nameSuffix, commonMetadata, postBuild } = spec;
  const { labels, annotations: commonAnnotations } = fieldsOf(commonMetadata);
  const stated = { namespace, components, patches, namePrefix, nameSuffix, commonAnnotations };
  const settings = Object.entries({ ...stated, labels: labels && [{ pairs: labels }] }).filter(([, value]) => value);
  const installation = installationOf(file, folder, Object.fromEntries(settings));
  return { ...installation, variables: fieldsOf(fieldsOf(postBuild)["substitute"]) };
}
