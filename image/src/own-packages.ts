// Builds this repository's own packages, and collects the operator's bundle and the files that it reads for the image.
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { buildPackages } from "../../packaging/src/build-packages.ts";
import { type BundleContents, contentsFile } from "../../packaging/src/bundle-contents.ts";
import { filesIn } from "./dependencies.ts";
import { type Entry, file, link } from "./entry.ts";
import { appFolder, launcherPath } from "./places.ts";
import { projectRoot, readJson } from "./project.ts";

/**
 * Builds our packages for the image, and returns a hash of their sources. The operator is compiled against the others.
 */
export const buildOwnPackages = (): Promise<string> => buildPackages(["crd-types", "check", "constructs", "operator"]);

export const readBundleContents = (): Promise<BundleContents> => readJson("operator/dist", contentsFile);

export async function operatorLayerEntries({ outputs }: BundleContents): Promise<readonly Entry[]> {
  const needed = new Set(["operator/dist/main.js", ...outputs.map((name) => `operator/${name}`)]);
  const names = [
    "LICENSE",
    "NOTICE",
    "operator/package.json",
    ...(await pathsIn("operator/dist")).filter((name) => needed.has(name) || isAssetFile(name)),
    // The bundle finds these through the exports of `crd-types`.
    "crd-types/package.json",
    "crd-types/src/generated/proto/descriptors.binpb",
    ...(await pathsIn("crd-types/src/generated/crds/standard")),
    ...(await pathsIn("crd-types/src/generated/crds/experimental")),
  ];
  const entries = [
    file(launcherPath, await readFile(path.join(projectRoot, "image", "gatewright")), 0o755),
    link(`${appFolder}/node_modules/@gatewright/crd-types`, "../../crd-types"),
  ];
  for (const name of names) entries.push(file(`${appFolder}/${name}`, await readFile(path.join(projectRoot, name))));
  return entries;
}

const pathsIn = async (folder: string) =>
  (await filesIn(path.join(projectRoot, folder))).map((name) => `${folder}/${name}`);

/** Whether a file of `dist` is not the compiler's output: Lua scripts, templates, the dashboard's page, licences. */
function isAssetFile(name: string): boolean {
  const source = name.replace("/dist/", "/src/").replace(/\.(js|d\.ts)$/, ".ts");
  return !source.endsWith(".ts") || !existsSync(path.join(projectRoot, source));
}
