import { readFile } from "node:fs/promises";
import path from "node:path";
import { pushImage } from "../../../operator/src/modules/oci/index.ts";
import { defaultOutput } from "../arguments.ts";
import { buildImage } from "../build-image.ts";
import { ImageError, messageOf } from "../image-error.ts";
import { mediaTypes } from "../layout.ts";
import type { Architecture } from "../platform.ts";
import { report } from "../progress.ts";
import { readManifest } from "../project.ts";

/**
 * Returns the image's reference, including its digest: with only the tag, nodes would not pull a new build of the same
 * version.
 */
export async function buildAndPush(
  { repository, isInsecure }: { readonly repository: string; readonly isInsecure: boolean },
  architectures: readonly Architecture[],
): Promise<string> {
  const { digest, platforms } = await buildImage({ output: defaultOutput, architectures, report });
  const target = `${repository}:${(await readManifest()).version}`;
  const layers = platforms.flatMap((platform) => platform.layers);
  const read = (wanted: string) => {
    const { name, descriptor } = layers.find((layer) => layer.descriptor.digest === wanted) ?? {};
    if (descriptor !== undefined) report(`layer ${name}, ${(descriptor.size / 2 ** 20).toFixed(1)} MiB`);
    return readFile(path.join(defaultOutput, "blobs", ...wanted.split(":")));
  };
  report(`pushing ${target}`);
  const root = { mediaType: mediaTypes.index, digest };
  await pushImage(target, { root, read }, { env: process.env, isInsecure }).catch((error: unknown) => {
    throw new ImageError(`cannot push the image: ${messageOf(error)}`);
  });
  return `${target}@${digest}`;
}
