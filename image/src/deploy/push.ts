import { pushImage, requirePushAccess } from "../../../operator/src/modules/oci/index.ts";
import type { BuiltImage } from "../assemble.ts";
import { ImageError, messageOf } from "../image-error.ts";
import { mediaTypes, readBlob } from "../layout.ts";
import { report } from "../progress.ts";
import { readManifest } from "../project.ts";

/**
 * Checks the right to push. Returns a function that pushes an image, and returns its reference. That includes the
 * digest: with only the tag, nodes would not pull a new build of the same version.
 */
export async function prepareImagePusher(repository: string, isInsecure: boolean) {
  const user = { env: process.env, isInsecure };
  await requirePushAccess(repository, user).catch(throwPushError);
  return async (layout: string, { digest, platforms }: BuiltImage): Promise<string> => {
    const target = `${repository}:${(await readManifest()).version}`;
    const layers = platforms.flatMap((platform) => platform.layers);
    const read = (blobDigest: string) => {
      const { name, descriptor } = layers.find((layer) => layer.descriptor.digest === blobDigest) ?? {};
      if (descriptor !== undefined) report(`layer ${name}, ${(descriptor.size / 2 ** 20).toFixed(1)} MiB`);
      return readBlob(layout, { digest: blobDigest });
    };
    report(`pushing ${target}`);
    const root = { mediaType: mediaTypes.index, digest };
    await pushImage(target, { root, read }, user).catch(throwPushError);
    return `${target}@${digest}`;
  };
}

function throwPushError(error: unknown): never {
  throw new ImageError(`cannot push the image: ${messageOf(error)}`);
}
