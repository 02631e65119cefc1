// Signs an image as cosign does: https://github.com/sigstore/cosign/blob/v3.0.4/specs/BUNDLE_SPEC.md
import { createPublicKey, hash, type KeyObject, sign } from "node:crypto";
import { ModuleFault } from "../fault.ts";
import type { Referrer, Repository } from "../oci/index.ts";
import { signedImage } from "./image-signatures.ts";
import { signaturePredicate, statementType } from "./signature.ts";
import { BUNDLE_V03_MEDIA_TYPE, bundleToJSON, dsse, toDSSEBundle } from "./sigstore.ts";
import { findSigner } from "./verify.ts";

/** Signs an image as cosign 3 does without a transparency log. Returns undefined if the key has signed it already. */
export async function signImage(repository: Repository, digest: string, key: KeyObject): Promise<Referrer | undefined> {
  const publicKey = createPublicKey(key);
  const publicKeys = [publicKey.export({ type: "spki", format: "pem" })];
  try {
    await findSigner(signedImage(repository, [digest], digest), { publicKeys });
    return undefined;
  } catch (error) {
    if (!(error instanceof ModuleFault)) throw error;
  }
  const statement = {
    _type: "https://in-toto.io/Statement/v1",
    subject: [{ digest: { sha256: digest.slice("sha256:".length) }, annotations: {} }],
    predicateType: signaturePredicate,
    predicate: {},
  };
  const artifact = Buffer.from(JSON.stringify(statement));
  const bundle = toDSSEBundle({
    artifact,
    artifactType: statementType,
    // cosign verifies with SHA-256 whatever the curve. Ed25519 has its own hash.
    signature: sign(
      key.asymmetricKeyType === "ed25519" ? undefined : "sha256",
      dsse.preAuthEncoding(statementType, artifact),
      key,
    ),
  });
  // We set the hint ourselves. The library's option `keyHint` would also make it the envelope's key id, which cosign
  // compares with an id of another kind.
  const hint = hash("sha256", publicKey.export({ type: "spki", format: "der" }), "base64");
  bundle.verificationMaterial.content = { $case: "publicKey", publicKey: { hint } };
  return {
    artifactType: BUNDLE_V03_MEDIA_TYPE,
    content: Buffer.from(JSON.stringify(bundleToJSON(bundle))),
    annotations: {
      "dev.sigstore.bundle.content": "dsse-envelope",
      "dev.sigstore.bundle.predicateType": signaturePredicate,
    },
  };
}
