// Pulls the base image for our layers, for machines that cannot download Debian's packages.
import { posix } from "node:path";
import { gunzipSync } from "node:zlib";
import { fieldOf, listOf, parseJson, textOf } from "../../operator/src/core/lib/index.ts";
import { readLimitedBody } from "../../operator/src/modules/http/index.ts";
import {
  createUserClient,
  type Descriptor,
  findImage,
  openRepository,
  parseImageReference,
} from "../../operator/src/modules/oci/index.ts";
import { readTar } from "./archive/tar.ts";
import { cachedDownload, sha256 } from "./download.ts";
import { type Entry, flattenLayers } from "./entry.ts";
import { ImageError, messageOf } from "./image-error.ts";
import { meshPrograms } from "./places.ts";
import type { Architecture } from "./platform.ts";

export type BaseImage = {
  readonly kind: "base";
  readonly name: string;
  /** The digest of its manifest for one architecture. */
  readonly digest: string;
  /** Its variables, as `NAME=value`. */
  readonly environment: readonly string[];
  readonly layers: readonly { readonly compressed: Buffer; readonly diffId: string }[];
};

export type BaseOptions = {
  readonly architecture: Architecture;
  readonly downloads: string;
  readonly needsMesh: boolean;
  /** Its registry may use plain HTTP, or any certificate. */
  readonly isInsecure: boolean;
  readonly env: NodeJS.ProcessEnv;
  readonly report: (line: string) => void;
};

const librariesOfNode = ["libc.so.6", "libstdc++.so.6", "libgcc_s.so.1", "libatomic.so.1"];

export async function pullBase(name: string, options: BaseOptions): Promise<BaseImage> {
  const { architecture, needsMesh, report } = options;
  const unusableBaseError = (why: string) =>
    new ImageError(`cannot build on ${name}: ${why}. Name another image with --base.`);
  report(`pulling ${name} for linux/${architecture}`);
  const { digest, config, layers } = await downloadImage(name, options).catch((error: unknown) => {
    throw unusableBaseError(messageOf(error));
  });
  const platform = `${textOf(fieldOf(config, "os"))}/${textOf(fieldOf(config, "architecture"))}`;
  if (platform !== `linux/${architecture}`)
    throw unusableBaseError(`it is for ${platform}, not for linux/${architecture}`);

  const files = flattenLayers(await Promise.all(layers.map(({ tar }) => readTar(tar))));
  const missingLibraries = missingFileNames(librariesOfNode, files);
  if (missingLibraries !== "") throw unusableBaseError(`it lacks ${missingLibraries}, which Node needs`);
  const missingPrograms = missingFileNames(Object.values(meshPrograms), files);
  if (missingPrograms !== "" && needsMesh) throw unusableBaseError(`it lacks ${missingPrograms}, which the mesh needs`);
  if (missingPrograms !== "") report(`this base lacks ${missingPrograms}, so the image cannot run the optional mesh`);
  return {
    kind: "base",
    name,
    digest,
    environment: listOf(fieldOf(fieldOf(config, "config"), "Env")).map((each) => textOf(each)),
    layers: layers.map(({ compressed, tar }) => ({ compressed, diffId: `sha256:${sha256(tar)}` })),
  };
}

/**
 * Returns the names of the required files that no folder has, joined by commas. Only names are compared, since each
 * distribution has its own folders for them.
 */
function missingFileNames(requiredPaths: readonly string[], files: readonly Entry[]): string {
  const present = new Set(files.filter(({ kind }) => kind !== "folder").map(({ path }) => posix.basename(path)));
  return requiredPaths
    .map((path) => posix.basename(path))
    .filter((name) => !present.has(name))
    .join(", ");
}

async function downloadImage(name: string, { architecture, downloads, isInsecure, env, report }: BaseOptions) {
  const reference = parseImageReference(name);
  const onLoginFailure = (error: unknown): undefined => {
    report(`pulling without credentials, since ${messageOf(error)}`);
  };
  const repository = openRepository(reference, await createUserClient(reference, { env, isInsecure, onLoginFailure }));
  const image = await findImage(repository, reference.digest ?? reference.tag ?? "", { architecture, name });
  const read = (part: Descriptor) =>
    cachedDownload(
      downloads,
      { algorithm: "sha256", hex: part.digest.slice("sha256:".length) },
      "one of its parts",
      () => repository.blob(part, (response) => readLimitedBody(response, part.size, part.digest)),
    );
  const layers = [];
  for (const layer of image.layers) {
    if (!layer.mediaType.endsWith("gzip")) throw new ImageError(`a layer is ${layer.mediaType}, and only gzip is read`);
    const compressed = await read(layer);
    layers.push({ compressed, tar: gunzipSync(compressed) });
  }
  return { digest: image.digests.at(-1) ?? "", config: parseJson(String(await read(image.config))), layers };
}
