// Writes the files of a release: YAML for kubectl, the Helm chart, and health checks for Argo CD and Flux.
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { App, type Chart, Yaml } from "cdk8s";
import { ExtensionCrds, GatewayApiCrds } from "./crds.ts";
import { healthChecks } from "./health-checks.ts";
import { chartFolder, helmChart, subcharts } from "./helm/helm-chart.ts";
import { Installation } from "./installation.ts";

export type ReleaseOptions = { readonly version: string; readonly image: string };

/** Kinds that remain after an uninstall: deleting them would delete users' objects. */
const keptKinds: ReadonlySet<string> = new Set(["Namespace", "CustomResourceDefinition"]);

const objectsOf = (charts: readonly Chart[]): readonly { readonly kind: string }[] =>
  charts.flatMap((chart) => chart.toJson());

export const toYaml = (charts: readonly Chart[]): string => Yaml.stringify(...objectsOf(charts));

/** The files of a release, by path. Deleting the objects of install.yaml uninstalls Gatewright and keeps users' objects. */
export function buildReleaseFiles({ version, image }: ReleaseOptions): ReadonlyMap<string, string> {
  const objects = objectsOf([new Installation(new App(), "gatewright", { image, channel: "none" })]);
  return new Map([
    ["gateway-api-crds.yaml", toYaml([new GatewayApiCrds(new App(), "crds", "standard")])],
    ["gateway-api-experimental-crds.yaml", toYaml([new GatewayApiCrds(new App(), "crds", "experimental")])],
    ["extension-crds.yaml", toYaml([new ExtensionCrds(new App(), "crds")])],
    ["base.yaml", Yaml.stringify(...objects.filter(({ kind }) => keptKinds.has(kind)))],
    ["install.yaml", Yaml.stringify(...objects.filter(({ kind }) => !keptKinds.has(kind)))],
    ...healthChecks(),
    ...helmChart({ version, image }),
  ]);
}

/** Replaces the release in a folder. Throws if the chart's folder exists but holds no Helm chart. */
export function writeRelease(folder: string, files: ReadonlyMap<string, string>): void {
  const chart = path.join(folder, chartFolder);
  if (existsSync(chart) && !existsSync(path.join(chart, "Chart.yaml")))
    throw new Error(`${chart} exists and is not a Helm chart; choose another folder`);
  // Remove the old files first, or Helm would install those that the new chart lacks.
  for (const part of [...subcharts.map((name) => `charts/${name}`), "templates"])
    rmSync(path.join(chart, part), { recursive: true, force: true });
  writeFiles(folder, files);
}

export function writeFiles(folder: string, files: ReadonlyMap<string, string>): void {
  for (const [name, text] of files) {
    const file = path.join(folder, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
}
