// Writes to and reads from the OCI registry and the npm registry.
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { pushImage } from "../../../operator/src/modules/oci/index.ts";
import {
  chartsRepository,
  imageRepository,
  isLoopback,
  readImageBlob,
  type Release,
  releaseAssetPath,
} from "./release-folder.ts";
import { ReleaseError, report, run } from "./run.ts";

/** Pushes the image, and returns its reference with tag and digest. */
export async function pushReleasedImage(
  folder: string,
  { version, digest }: Release,
  registry: string,
): Promise<string> {
  const target = `${imageRepository(registry)}:${version}`;
  const root = { mediaType: "application/vnd.oci.image.index.v1+json", digest };
  await pushImage(target, { root, read: (part) => readImageBlob(folder, part) }, { env: process.env }).catch(
    (cause: Error) => {
      throw new ReleaseError(`cannot push the image: ${cause.message}`, { cause });
    },
  );
  return `${target}@${digest}`;
}

/** Pushes or pulls the chart, and returns its reference by digest. */
export async function transferChart({ registry }: Release, args: readonly string[]): Promise<string> {
  // Some versions of Helm print the digest to standard error.
  const helm = ["sh", "-c", 'exec helm "$@" 2>&1', "helm"];
  const output = await run([...helm, ...args, ...(isLoopback(registry) ? ["--plain-http"] : [])]);
  const digest = /^Digest: (sha256:\w+)/m.exec(output)?.[1];
  if (digest === undefined) throw new ReleaseError(`helm ${args[0]} names no digest:\n${output}`);
  return `${chartsRepository(registry)}/gatewright@${digest}`;
}

/**
 * The options for npm. They also set the registry of our scope, since a user's setting for it would override
 * `--registry`, and the log level, since `npm run --silent` would hide why npm fails.
 */
export const npmOptions = (url: string): readonly string[] => [
  `--registry=${url}`,
  `--@gatewright:registry=${url}`,
  "--loglevel=error",
];

/** Whether the registry has this package. Throws if it has other content under its version. */
export async function isPublished(
  folder: string,
  version: string,
  { name, file }: Release["packages"][number],
  url: string,
): Promise<boolean> {
  // A user's setting `prefer-offline` would override `--prefer-online`.
  const fresh = ["--prefer-online", "--no-prefer-offline"];
  const view = ["npm", "view", `${name}@${version}`, "dist.integrity", ...fresh, ...npmOptions(url)];
  const published = await run(view, folder).catch((error: Error) => {
    if (error.message.includes("E404")) return "";
    throw error;
  });
  if (published.trim() === "") return false;
  if (published.trim() === `sha512-${hash("sha512", readFileSync(releaseAssetPath(folder, file)), "base64")}`)
    return true;
  throw new ReleaseError(`${name}@${version} is published with other content; release a new version`);
}

/**
 * Publishes a package. Returns false if npm already has the version but hides it during its malware scan.
 * `untilPublished` then finds out whether that is the same package.
 */
export async function publishPackage(folder: string, file: string, options: readonly string[]): Promise<boolean> {
  try {
    await run(["npm", "publish", releaseAssetPath(folder, file), ...options], folder);
    return true;
  } catch (error) {
    if (error instanceof ReleaseError && /cannot publish over (the )?previously/i.test(error.message)) return false;
    throw error;
  }
}

/** Waits until the registry shows the packages. npm hides a new version while it scans it, often for 15 minutes. */
export async function untilPublished(
  folder: string,
  { version, packages }: Pick<Release, "version" | "packages">,
  url: string,
  { waitMs, pauseMs = 30_000 }: { readonly waitMs: number; readonly pauseMs?: number },
): Promise<void> {
  const endMs = performance.now() + waitMs;
  for (const each of packages)
    while (!(await isPublished(folder, version, each, url))) {
      const name = `${each.name}@${version}`;
      if (performance.now() >= endMs)
        throw new ReleaseError(`${url} does not have ${name}; if npm is still scanning it, repeat this step later`);
      report(`waiting for ${name}`);
      await setTimeout(pauseMs);
    }
}
