// Verifies a module's cosign signatures, by key or keyless, against the administrator's policy. It works offline.
import { constants, type KeyObject, verify } from "node:crypto";
import { derElements, messageOf } from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";
import type { SignaturePolicy } from "../types.ts";
import type { Signature, SignatureOrProblem } from "./signature.ts";
import { keySigner, policyAcceptsSigner, rootIdOf, type Signer, validPublicKeys } from "./signer.ts";
import { crypto, dsse, publicRoot, toSignedEntity, toTrustMaterial, TrustedRoot, Verifier } from "./sigstore.ts";

/** The signer, or why the signature does not count. */
export type SignatureVerdict = Signer | string;

/** A module, and the locations where its signatures can be. */
export type SignedArtifact = {
  /** The module's name, for messages. */
  readonly name: string;
  /**
   * One for each location. It yields a verdict for each signature there, and throws a `ModuleFault` if the location
   * cannot be read.
   */
  readonly locations: readonly ((policy: SignaturePolicy) => AsyncIterable<SignatureVerdict>)[];
  /** How to add a signature, for messages. */
  readonly advice: string;
};

const maxProblems = 3;

/** The extension "Source Repository URI": https://github.com/sigstore/fulcio/blob/main/docs/oid-info.md */
const sourceRepositoryOid = "1.3.6.1.4.1.57264.1.12";

/** Returns the first signer that the policy accepts. Throws a `ModuleFault` if there is none. */
export async function findSigner(
  { name, locations, advice }: SignedArtifact,
  policy: SignaturePolicy,
): Promise<Signer> {
  const problems = new Set<string>();
  const faults: ModuleFault[] = [];
  for (const location of locations)
    try {
      for await (const verdict of location(policy)) {
        if (typeof verdict !== "string") return verdict;
        problems.add(verdict);
      }
    } catch (error) {
      if (!(error instanceof ModuleFault)) throw error;
      faults.push(error);
    }
  const transient = faults.find(({ isPassing }) => isPassing);
  if (transient) throw new ModuleFault("FetchFailed", `its signatures cannot be read: ${transient.message}`, transient);
  const unread = faults.slice(0, 1).map(({ message }) => message);
  if (problems.size === 0)
    throw new ModuleFault(
      "SignatureMissing",
      [`${name} has no signature, which spec.modules.signatures of the MeshConfig requires`, ...unread, advice].join(
        "; ",
      ),
    );
  const why = [...problems.values().take(maxProblems), ...unread].join("; ");
  throw new ModuleFault(
    "SignatureInvalid",
    `${name} has no signature that spec.modules.signatures of the MeshConfig accepts: ${why}`,
  );
}

/** Returns the signer if the policy accepts a signature that names one of `digests`. Otherwise it says why not. */
export function verifySignature(
  signature: SignatureOrProblem,
  digests: readonly string[],
  policy: SignaturePolicy,
): SignatureVerdict {
  if ("problem" in signature) return signature.problem;
  const { subjects, bundle } = signature;
  if (!subjects.some((subject) => digests.includes(subject)))
    return `a signature is for other content (${sanitizeForMessage(subjects[0] ?? "", 71)})`;
  const key = validPublicKeys(policy).find((each) => isSignedBy(signature, each));
  if (key !== undefined) return keySigner(key);
  if (bundle.verificationMaterial.content.$case === "publicKey")
    return "a signature was not made for this content by one of publicKeys";
  if (policy.identities === undefined) return "a signature is keyless, and the policy lists no identities";
  try {
    const signer = verifyKeylessSigner(signature, policy);
    if (policyAcceptsSigner(policy, signer)) return signer;
    const caller =
      signer.repository === undefined
        ? ""
        : ` (running in the repository ${sanitizeForMessage(signer.repository, 150)})`;
    return `a signature is by ${sanitizeForMessage(signer.subject, 250)} of the issuer ${sanitizeForMessage(signer.issuer, 100)}${caller}, who is not in identities`;
  } catch (error) {
    const root = policy.trustRoot === undefined ? "Sigstore's public trust root" : "trustRoot";
    return `a keyless signature cannot be verified with ${root}: ${sanitizeForMessage(messageOf(error), 150)}`;
  }
}

const sanitizeForMessage = (text: string, maxLength: number): string =>
  text.replaceAll(/[^ -~]+/g, " ").slice(0, maxLength);

/** The administrator has named the key itself, so no log or authority has to vouch for it. */
function isSignedBy({ bundle: { content }, message }: Signature, key: KeyObject): boolean {
  const [bytes, signature = Buffer.of()] =
    content.$case === "messageSignature"
      ? [message, content.messageSignature.signature]
      : [
          dsse.preAuthEncoding(content.dsseEnvelope.payloadType, content.dsseEnvelope.payload),
          content.dsseEnvelope.signatures[0]?.sig,
        ];
  if (key.asymmetricKeyType === "ed25519") return crypto.verify(bytes, key, signature);
  // A public key does not say which hash and padding were used, and keys in a KMS differ in both. So we try several.
  const pss = { key, padding: constants.RSA_PKCS1_PSS_PADDING };
  return ["sha256", "sha384", "sha512"].some(
    (hash) =>
      crypto.verify(bytes, key, signature, hash) ||
      (key.asymmetricKeyType === "rsa" && verify(hash, bytes, pss, signature)),
  );
}

/**
 * Returns the identity behind a keyless signature. Throws unless the certificate was valid at a time that a log or a
 * timestamp authority attests.
 */
function verifyKeylessSigner({ bundle, message }: Signature, policy: SignaturePolicy): Signer & { kind: "identity" } {
  const root = TrustedRoot.fromJSON(JSON.parse(policy.trustRoot ?? publicRoot()));
  // Demand a log entry only if the trust root has a transparency log. A private Sigstore may have none.
  const verifier = new Verifier(toTrustMaterial(root), {
    tlogThreshold: Math.min(root.tlogs.length, 1),
    ctlogThreshold: Math.min(root.ctlogs.length, 1),
    timestampThreshold: 1,
  });
  const { identity } = verifier.verify(toSignedEntity(bundle, message));
  const extension = identity?.oids?.find(({ oid }) => oid?.id.join(".") === sourceRepositoryOid)?.value;
  const [repository] = derElements(extension && Buffer.from(extension));
  return {
    kind: "identity",
    issuer: identity?.extensions?.issuer ?? "",
    subject: identity?.subjectAlternativeName ?? "",
    ...(repository && { repository: repository.content.toString() }),
    root: rootIdOf(policy),
  };
}
