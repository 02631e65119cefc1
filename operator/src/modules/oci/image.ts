import { fieldOf, fieldsOf, textOf } from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";
import { readLimitedBody } from "../http/index.ts";
import { type Annotations, type IndexEntry, parseImageDocument, parseOciManifest } from "./manifest.ts";
import { type Descriptor, type Repository, sha256Digest } from "./registry.ts";

export type ResolvedImage = {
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
): Promise<ResolvedImage> {
  const digests: string[] = [];
  let indexAnnotations: readonly Annotations[] = [];
  for (let next = tagOrDigest; digests.length < maxNesting;) {
    const { bytes, digest } = await repository.manifest(next);
    digests.push(digest);
    const manifest = parseOciManifest(bytes, name);
    if (manifest.kind === "image") {
      const { annotations, config, layers } = manifest;
      return { digests, annotations: [annotations, ...indexAnnotations], config, layers };
    }
    const entry = chooseManifest(manifest.manifests, architecture, name);
    indexAnnotations = [entry.annotations, manifest.annotations];
    next = entry.digest;
  }
  throw new ModuleFault("InvalidModule", `${name} is an index of an index of an index`);
}

export type ImageConfig = { readonly architecture: string | undefined; readonly labels: Annotations };

const maxConfigBytes = 4 * 1024 * 1024;

/** The image's configuration. Undefined for an artifact without one. */
export async function readImageConfig(
  repository: Repository,
  config: Descriptor,
  name: string,
): Promise<ImageConfig | undefined> {
  if (!/image\.(config\.)?v1\+json$/.test(config.mediaType)) return undefined;
  const what = `the configuration of ${name}`;
  const bytes = await repository.blob(config, (response) => readLimitedBody(response, maxConfigBytes, what));
  if (sha256Digest(bytes) !== config.digest)
    throw new ModuleFault("ChecksumMismatch", `${what} does not have the digest that its manifest states`);
  const parsed = parseImageDocument(bytes, name);
  const labels = Object.entries(fieldsOf(fieldOf(fieldOf(parsed, "config"), "Labels")));
  return {
    architecture: textOf(fieldOf(parsed, "architecture")) || undefined,
    labels: Object.fromEntries(labels.filter((label): label is [string, string] => typeof label[1] === "string")),
  };
}

/**
 * Chooses the image for a processor architecture from an index. Skips the attestations that builders also list there:
 * https://docs.docker.com/build/metadata/attestations/attestation-storage/
 */
function chooseManifest(manifests: readonly IndexEntry[], architecture: string | undefined, name: string): IndexEntry {
  const images = manifests.filter(
    ({ annotations, platform }) =>
      annotations["vnd.docker.reference.type"] === undefined && platform?.architecture !== "unknown",
  );
  const wanted = architecture ?? "amd64";
  const matching = images.filter(({ platform }) => platform?.os === "linux" && platform.architecture === wanted);
  // Prefer the baseline variant of the architecture: none, `v8` for arm64, or `v1` for amd64.
  const baselineVariant = matching.find(({ platform }) => ["", "v8", "v1"].includes(platform?.variant ?? ""));
  const found = baselineVariant ?? matching[0] ?? images.find(({ platform }) => platform === undefined);
  // If the module needs no particular architecture, as with wasm, any image will do.
  const chosen = found ?? (architecture === undefined ? images[0] : undefined);
  if (chosen !== undefined) return chosen;
  const offered = images.map(({ platform }) => `${platform?.os}/${platform?.architecture}`);
  throw new ModuleFault(
    "IncompatiblePlatform",
    `${name} has no build for linux/${wanted}, only for ${[...new Set(offered)].slice(0, 8).join(", ") || "no platform"}`,
  );
}
