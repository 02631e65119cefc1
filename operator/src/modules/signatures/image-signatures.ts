// Finds the signatures of an image in its registry:
// https://github.com/opencontainers/distribution-spec/blob/v1.1.1/spec.md#listing-referrers
import { parseJson } from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";
import { readLimitedBody } from "../http/index.ts";
import { type Descriptor, parseOciManifest, referrersTag, type Repository, sha256Digest } from "../oci/index.ts";
import type { SignaturePolicy } from "../types.ts";
import { readBundle, readSignedLayer, type SignatureOrProblem } from "./signature.ts";
import { type SignedArtifact, verifySignature } from "./verify.ts";

const maxSignatureBytes = 1024 * 1024;
/** The most downloads for each location of signatures, so that a registry cannot keep the operator busy. */
const maxDownloads = 200;

const bundleType = /^application\/vnd\.dev\.sigstore\.bundle/;
const signedLayerType = "application/vnd.dev.cosign.simplesigning.v1+json";
/**
 * Whether a referrer may be a signature, judged by its type. Some clients and registries list a referrer under the type
 * of its empty configuration, or under none.
 */
const mayBeSignature = ({ artifactType = "" }: { readonly artifactType?: string }): boolean =>
  /^$|sigstore\.bundle|cosign\.artifact\.sig|oci\.empty|image\.config/.test(artifactType);

/**
 * Describes where the signatures of an image can be. `digests` are those of the index, if any, and of the image in it.
 * A signature of either covers the module.
 */
export function signedImage(repository: Repository, digests: readonly string[], name: string): SignedArtifact {
  const what = `a signature of ${name}`;

  async function read(layer: Descriptor): Promise<SignatureOrProblem> {
    const bytes = await repository.blob(layer, (response) => readLimitedBody(response, maxSignatureBytes, what));
    if (sha256Digest(bytes) !== layer.digest) return { problem: "a signature is damaged" };
    return layer.mediaType === signedLayerType
      ? readSignedLayer(bytes, layer.annotations)
      : readBundle(parseJson(bytes.toString()));
  }

  /** Yields the signatures in a manifest, or in an index of such manifests, the latest first. */
  async function* signaturesIn(
    bytes: Buffer | undefined,
    budget: { left: number },
    isEntry = false,
  ): AsyncIterable<SignatureOrProblem> {
    const manifest = bytes && parseOciManifest(bytes, what);
    if (manifest === undefined || (manifest.kind === "index" && isEntry)) return;
    const parts =
      manifest.kind === "index"
        ? manifest.manifests.filter(mayBeSignature)
        : manifest.layers.filter(({ mediaType }) => mediaType === signedLayerType || bundleType.test(mediaType));
    for (const part of parts.toReversed()) {
      if (budget.left-- <= 0) throw new ModuleFault("TooLarge", "it has too many signatures to read them all");
      try {
        if (manifest.kind === "image") yield await read(part);
        else yield* signaturesIn(await repository.findManifest(part.digest), budget, true);
      } catch (error) {
        // One broken entry must not hide the others.
        if (!(error instanceof ModuleFault) || error.isPassing || budget.left < 0) throw error;
        yield { problem: error.message };
      }
    }
  }

  const signaturesAtTag = (tag: string) =>
    async function* () {
      yield* signaturesIn(await repository.findManifest(tag), { left: maxDownloads });
    };

  const signaturesOfReferrers = (digest: string) =>
    async function* () {
      const budget = { left: maxDownloads };
      for await (const page of repository.referrers(digest)) yield* signaturesIn(page, budget);
    };

  const withVerification = (location: () => AsyncIterable<SignatureOrProblem>) =>
    async function* (policy: SignaturePolicy) {
      for await (const found of location()) yield verifySignature(found, digests, policy);
    };

  return {
    name: name.includes("@") ? name : `${name} (${digests[0]})`,
    locations: digests
      .flatMap((each) => [
        signaturesAtTag(`${referrersTag(each)}.sig`),
        signaturesAtTag(referrersTag(each)),
        signaturesOfReferrers(each),
      ])
      .map(withVerification),
    advice: "sign it with cosign sign, or with gatewright module push --key",
  };
}
