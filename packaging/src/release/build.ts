// Builds everything that a release publishes. It needs no credentials, and writes to no registry.
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import {
  checksumsFile,
  checksumsOf,
  imageRepository,
  ociLayoutPath,
  readImageBlob,
  type Release,
  releaseAssetPath,
  releaseFile,
} from "./release-folder.ts";
import { ReleaseError, report, run } from "./run.ts";

const root = path.resolve(import.meta.dirname, "../../..");
const npmRun = (...args: readonly string[]) => run(["npm", "run", "--silent", ...args], root);

export type BuildOptions = { readonly folder: string; readonly version: string; readonly registry: string };

/** Returns the version, if the tag is that of the packages. */
export function versionOfTag(tag: string): string {
  const { version } = JSON.parse(readFileSync(path.join(root, "package.json"), "utf8"));
  if (tag !== `v${version}`)
    throw new ReleaseError(`the tag is ${tag}, but the packages have the version ${version}; set it in .projenrc.ts`);
  return version;
}

export async function buildRelease(options: BuildOptions): Promise<void> {
  const { folder, version } = options;
  releaseNotesOf(version);
  if (existsSync(folder) && readdirSync(folder).length > 0 && !existsSync(releaseAssetPath(folder)))
    throw new ReleaseError(`${folder} is neither empty nor a release; choose another folder`);
  for (const part of [releaseAssetPath(folder), ociLayoutPath(folder)]) rmSync(part, { recursive: true, force: true });
  mkdirSync(releaseAssetPath(folder), { recursive: true });
  report("building the image");
  await npmRun("image", "--", "--mesh", `--output=${ociLayoutPath(folder)}`);
  report("packing the npm packages");
  await npmRun("pack", "--", releaseAssetPath(folder));
  await completeRelease(options);
}

/** Adds the chart, the manifests, the SBOMs and the checksums to a folder that has the image and the npm packages. */
export async function completeRelease({ folder, version, registry }: BuildOptions): Promise<void> {
  const write = (name: string, content: string | Buffer) => writeFileSync(releaseAssetPath(folder, name), content);
  const { digest, sboms } = readLayout(folder);
  for (const { sbom, content } of sboms) write(sbom, content);

  report("writing the chart and the manifests");
  const chartsFolder = path.join(folder, "charts");
  const image = `${imageRepository(registry)}:${version}@${digest}`;
  await npmRun("charts", "--", "release", `--image=${image}`, `--version=${version}`, `--output=${chartsFolder}`);
  await run([
    "helm",
    "package",
    path.join(chartsFolder, "gatewright-chart"),
    `--destination=${releaseAssetPath(folder)}`,
  ]);
  for (const name of readdirSync(chartsFolder))
    if (name.endsWith(".yaml")) renameSync(path.join(chartsFolder, name), releaseAssetPath(folder, name));
  rmSync(chartsFolder, { recursive: true });

  write("npm.spdx.json", await run(["npm", "sbom", "--sbom-format=spdx", "--omit=dev", "--package-lock-only"], root));
  write("notes.md", releaseNotesOf(version));
  const { workspaces }: { workspaces: string[] } = JSON.parse(readFileSync(path.join(root, "package.json"), "utf8"));
  const release: Release = {
    version,
    registry,
    digest,
    platforms: sboms.map(({ subject, sbom }) => ({ digest: subject, sbom })),
    chart: `gatewright-${version}.tgz`,
    packages: workspaces
      .map((name) => ({ name: `@gatewright/${name}`, file: `gatewright-${name}-${version}.tgz` }))
      .filter(({ file }) => existsSync(releaseAssetPath(folder, file))),
  };
  write(releaseFile, `${JSON.stringify(release, undefined, 2)}\n`);
  write(checksumsFile, checksumsOf(folder));
}

type Descriptor = { readonly digest: string; readonly platform?: { readonly architecture: string } };
type Manifest = {
  readonly manifests?: readonly Descriptor[];
  readonly layers?: readonly Descriptor[];
  readonly subject?: Descriptor;
};

/** Reads the image's OCI layout, which lists the image's index, and then an SBOM for each platform. */
function readLayout(folder: string) {
  const manifestOf = ({ digest }: Descriptor): Manifest => JSON.parse(readImageBlob(folder, digest).toString());
  const layout: Manifest = JSON.parse(readFileSync(path.join(ociLayoutPath(folder), "index.json"), "utf8"));
  const [index, ...referrers] = layout.manifests ?? [];
  if (index === undefined) throw new ReleaseError(`${ociLayoutPath(folder)} has no image`);
  const sboms = (manifestOf(index).manifests ?? []).map(({ digest, platform }) => {
    const layer = referrers.map(manifestOf).find(({ subject }) => subject?.digest === digest)?.layers?.[0];
    if (layer === undefined) throw new ReleaseError(`the image for ${platform?.architecture} has no SBOM`);
    return {
      subject: digest,
      sbom: `image-${platform?.architecture}.spdx.json`,
      content: readImageBlob(folder, layer.digest),
    };
  });
  return { digest: index.digest, sboms };
}

function releaseNotesOf(version: string): string {
  const sections = readFileSync(path.join(root, "CHANGELOG.md"), "utf8").split(/^## /m);
  const versionSection = sections.find((section) => section.startsWith(`${version}\n`));
  if (versionSection === undefined) throw new ReleaseError(`CHANGELOG.md has no section "## ${version}"`);
  return `${versionSection.slice(version.length).trim()}\n`;
}
