import { fieldOf, fieldsOf, textOf } from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";
import { readBody } from "../http/index.ts";
import { chooseManifest } from "./choose-manifest.ts";
import { type Annotations, parseJson, parseManifest } from "./manifest.ts";
import { type Descriptor, digestOf, type Repository } from "./registry.ts";

export type Image = {
  /** The digests of the index, if any, and of the manifest. Each was verified against the one before. */
  readonly digests: readonly string[];
  /** The annotations of the manifest, then those of its entry in the index. */
  readonly annotations: readonly Annotations[];
  readonly config: Descriptor;
  readonly layers: readonly Descriptor[];
};

const maxNesting = 3;

/** Finds the image for an architecture. Pass undefined for a module that runs on any, such as wasm. */
export async function findImage(
  repository: Repository,
  tagOrDigest: string,
  { architecture, name }: { readonly architecture: string | undefined; readonly name: string },
): Promise<Image> {
  const digests: string[] = [];
  let ofEntry: readonly Annotations[] = [];
  for (let next = tagOrDigest; digests.length < maxNesting; ) {
    const { bytes, digest } = await repository.manifest(next);
    digests.push(digest);
    const manifest = parseManifest(bytes, name);
    if (manifest.kind === "image") {
      const { annotations, config, layers } = manifest;
      return { digests, annotations: [annotations, ...ofEntry], config, layers };
    }
    const entry = chooseManifest(manifest.manifests, architecture, name);
    ofEntry = [entry.annotations, manifest.annotations];
    next = entry.digest;
  }
  throw new ModuleFault("InvalidModule", `${name} is an index of an index of an index`);
}

export type ImageConfig = { readonly architecture: string | undefined; readonly labels: Annotations };

const maxConfigBytes = 4 * 1024 * 1024;

/** The image's configuration. Undefined for an artifact without one. */
export async function readConfig(
  repository: Repository,
  config: Descriptor,
  name: string,
): Promise<ImageConfig | undefined> {
  if (!/image\.(config\.)?v1\+json$/.test(config.mediaType)) return undefined;
  const what = `the configuration of ${name}`;
  const bytes = await repository.blob(config, (response) => readBody(response, maxConfigBytes, what));
  if (digestOf(bytes) !== config.digest)
    throw new ModuleFault("ChecksumMismatch", `${what} does not have the digest that its manifest states`);
  const parsed = parseJson(bytes, name);
  const labels = Object.entries(fieldsOf(fieldOf(fieldOf(parsed, "config"), "Labels")));
  return {
    architecture: textOf(fieldOf(parsed, "architecture")) || undefined,
    labels: Object.fromEntries(labels.filter((label): label is [string, string] => typeof label[1] === "string")),
  };
}
