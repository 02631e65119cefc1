// Who has signed a module, and whether a policy accepts them. It needs none of Sigstore's libraries.
import { createPublicKey, hash, type KeyObject } from "node:crypto";
import { deepEqual, fieldsOf, textOf } from "../../core/lib/index.ts";
import { parseRegex } from "../../core/regex/index.ts";
import type { SignaturePolicy } from "../types.ts";

/** The author of a signature that was verified. */
export type Signer =
  /** A signature by a key. `key` is the hash of the public key. */
  | { readonly kind: "key"; readonly key: string }
  /**
   * A keyless signature. `root` is the hash of the trust root that has vouched for it, or empty for Sigstore's public
   * one. `repository` is the URL of the repository whose CI job has signed, if the certificate names one.
   */
  | {
      readonly kind: "identity";
      readonly issuer: string;
      readonly subject: string;
      readonly repository?: string;
      readonly root: string;
    };

export const keySigner = (key: KeyObject): Signer => ({
  kind: "key",
  key: hash("sha256", key.export({ type: "spki", format: "der" })),
});

export const rootIdOf = ({ trustRoot }: SignaturePolicy): string =>
  trustRoot === undefined ? "" : hash("sha256", trustRoot);

/** An id that is equal for equal policies. Undefined without a policy, when no signature is needed. */
export const policyIdOf = (policy: SignaturePolicy | undefined): string | undefined =>
  policy && hash("sha256", JSON.stringify([policy.publicKeys, policy.identities, policy.trustRoot])).slice(0, 32);

/**
 * Returns the key, or a message that says what is wrong. The message never quotes the text, which may be a private key.
 */
export function parsePublicKey(pem: string): KeyObject | string {
  const labels = [...pem.matchAll(/-----BEGIN ([A-Z0-9 ]+)-----/g)].map(([, label = ""]) => label);
  if (labels.some((label) => label.includes("PRIVATE"))) return "is a private key; give its public key";
  if (labels.length > 1) return "has several PEM blocks; give each key an entry of its own";
  if (!labels[0]?.endsWith("PUBLIC KEY")) return "is not a public key in PEM, such as the content of cosign.pub";
  try {
    // YAML may have indented or folded the lines.
    const key = createPublicKey(pem.replaceAll(/\s*(-----[A-Z ]+-----)\s*/g, "\n$1\n").replaceAll(/^[ \t]+/gm, ""));
    return publicKeyProblem(key) ?? key;
  } catch {
    return "is a damaged public key";
  }
}

export function publicKeyProblem({ asymmetricKeyType: type, asymmetricKeyDetails }: KeyObject): string | undefined {
  if (type !== "ec" && type !== "rsa" && type !== "ed25519") return `is of the type ${type}, not ECDSA, RSA or Ed25519`;
  return (asymmetricKeyDetails?.modulusLength ?? 2048) < 2048 ? "is an RSA key of less than 2048 bits" : undefined;
}

/** The valid keys of a policy. Invalid ones are left out here, and the status of the MeshConfig names them. */
export const validPublicKeys = ({ publicKeys = [] }: SignaturePolicy): readonly KeyObject[] =>
  publicKeys.map(parsePublicKey).filter((key) => typeof key !== "string");

export function policyAcceptsSigner(policy: SignaturePolicy, signer: Signer): boolean {
  if (signer.kind === "key") return validPublicKeys(policy).some((key) => deepEqual(keySigner(key), signer));
  if (signer.root !== rootIdOf(policy)) return false;
  return (policy.identities ?? []).some(({ issuer, subject, subjectRegex = "", sourceRepository }) => {
    if (issuer !== signer.issuer) return false;
    if (sourceRepository !== undefined && sourceRepository !== signer.repository) return false;
    if (subject !== undefined) return subject === signer.subject;
    const regex = parseRegex(subjectRegex);
    return regex.kind === "regex" && regex.matches(signer.subject);
  });
}

/** Reads a signer from a record of the cache. */
export function readSigner(value: unknown): Signer | undefined {
  const { kind, key, issuer, subject, repository, root } = fieldsOf(value);
  if (kind === "key") return { kind, key: textOf(key) };
  if (kind !== "identity" || typeof root !== "string") return undefined;
  return {
    kind,
    issuer: textOf(issuer),
    subject: textOf(subject),
    ...(typeof repository === "string" && { repository }),
    root,
  };
}
