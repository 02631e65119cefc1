// A built release: `release:build` writes it, and the later steps read it. They build nothing, so exactly what was
// tested is published.
import { hash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { ReleaseError } from "./run.ts";

export type Release = {
  readonly version: string;
  /** Host and path, below which the image and the chart are published. */
  readonly registry: string;
  /** The digest of the image's index. */
  readonly digest: string;
  readonly platforms: readonly { readonly digest: string; readonly sbom: string }[];
  readonly chart: string;
  /** The npm packages, each after those that it depends on. */
  readonly packages: readonly { readonly name: string; readonly file: string }[];
};

export const checksumsFile = "SHA256SUMS";
export const releaseFile = "release.json";

export const ociLayoutPath = (folder: string): string => path.join(folder, "image");
/** The path of a file that is attached to the release on GitHub, or without a name, of their folder. */
export const releaseAssetPath = (folder: string, name = ""): string => path.join(folder, "files", name);
export const readImageBlob = (folder: string, digest: string): Buffer =>
  readFileSync(path.join(ociLayoutPath(folder), "blobs", ...digest.split(":")));

export const imageRepository = (registry: string): string => `${registry}/operator`;
export const chartsRepository = (registry: string): string => `${registry}/charts`;
export const isLoopback = (registry: string): boolean => /^(localhost|127\.0\.0\.1)(:\d+)?(\/|$)/.test(registry);

/** The checksums of the folder's files, as `sha256sum` prints them. The files that sign the list are not in it. */
export const checksumsOf = (folder: string): string =>
  readdirSync(releaseAssetPath(folder))
    .filter((name) => !name.startsWith(checksumsFile))
    .toSorted()
    .map((name) => `${hash("sha256", readFileSync(releaseAssetPath(folder, name)))}  ${name}\n`)
    .join("");

/** Reads a built release. Throws if a file has changed since the build. */
export function readRelease(folder: string): Release {
  let listed: string;
  try {
    listed = readFileSync(releaseAssetPath(folder, checksumsFile), "utf8");
  } catch (cause) {
    throw new ReleaseError(`${folder} has no release; run npm run release:build first`, { cause });
  }
  const changed = new Set(listed.split("\n")).symmetricDifference(new Set(checksumsOf(folder).split("\n")));
  const names = new Set([...changed].map((line) => line.replace(/^\w+ +/, "")));
  if (names.size > 0) throw new ReleaseError(`these files have changed since the build: ${[...names].join(", ")}`);
  return JSON.parse(readFileSync(releaseAssetPath(folder, releaseFile), "utf8"));
}
