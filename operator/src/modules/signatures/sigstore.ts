// Everything that we use of Sigstore's libraries. `operator/bundle.ts` bundles them into the compiled form of this
// file.
//
// They work on our oldest Node but ask for a newer one, so as dependencies they would fail with `engine-strict`. Their
// older versions lack checks.
import seeds from "@sigstore/tuf/seeds.json" with { type: "json" };

export {
  type Bundle,
  BUNDLE_V01_MEDIA_TYPE,
  BUNDLE_V03_MEDIA_TYPE,
  bundleFromJSON,
  bundleToJSON,
  toDSSEBundle,
} from "@sigstore/bundle";
export { crypto, dsse } from "@sigstore/core";
export { TrustedRoot } from "@sigstore/protobuf-specs";
export { toSignedEntity, toTrustMaterial, Verifier } from "@sigstore/verify";

/** The `trusted_root.json` of Sigstore's public instance. */
export const publicRoot = (): string =>
  Buffer.from(seeds["https://tuf-repo-cdn.sigstore.dev"].targets["trusted_root.json"], "base64").toString();
