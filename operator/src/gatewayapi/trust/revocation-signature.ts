// The signatures of revocation lists that BoringSSL, Envoy's TLS library, can check. It supports fewer algorithms than
// OpenSSL, and rejects every client of a CA whose list uses an unsupported one. `revocation-lists.test.ts` compares
// this file with Envoy.
import { constants, type KeyObject, verify, type X509Certificate } from "node:crypto";
import { type DerElement, derElements } from "../../core/lib/index.ts";

export type SignatureAlgorithm = {
  readonly key: "rsa" | "ec" | "ed25519";
  readonly digest?: string;
  /** Set for RSA-PSS. */
  readonly saltLength?: number;
};

/** By the algorithm's identifier in hex. */
const algorithms = new Map<string, SignatureAlgorithm>([
  ["2a864886f70d010105", { key: "rsa", digest: "sha1" }],
  ["2a864886f70d01010e", { key: "rsa", digest: "sha224" }],
  ["2a864886f70d01010b", { key: "rsa", digest: "sha256" }],
  ["2a864886f70d01010c", { key: "rsa", digest: "sha384" }],
  ["2a864886f70d01010d", { key: "rsa", digest: "sha512" }],
  ["2a8648ce3d0401", { key: "ec", digest: "sha1" }],
  ["2a8648ce3d040301", { key: "ec", digest: "sha224" }],
  ["2a8648ce3d040302", { key: "ec", digest: "sha256" }],
  ["2a8648ce3d040303", { key: "ec", digest: "sha384" }],
  ["2a8648ce3d040304", { key: "ec", digest: "sha512" }],
  ["2b6570", { key: "ed25519" }],
]);

const rsaPssOid = "2a864886f70d01010a";

/** The hash functions of RSA-PSS, by their identifiers. The salt must be as long as the hash. */
const pssAlgorithms = new Map<string, SignatureAlgorithm>([
  ["608648016503040201", { key: "rsa", digest: "sha256", saltLength: 32 }],
  ["608648016503040202", { key: "rsa", digest: "sha384", saltLength: 48 }],
  ["608648016503040203", { key: "rsa", digest: "sha512", saltLength: 64 }],
]);

const childrenOf = (element: DerElement | undefined) => derElements(element?.content);
const idOf = (algorithm: DerElement | undefined): string => childrenOf(algorithm)[0]?.content.toString("hex") ?? "";

/** Reads the algorithm of a list's signature, or says why Envoy cannot check it. */
export function readSignatureAlgorithm(algorithmElement: DerElement | undefined): SignatureAlgorithm | string {
  if (idOf(algorithmElement) !== rsaPssOid)
    return (
      algorithms.get(idOf(algorithmElement)) ??
      "has a signature that Envoy cannot check: sign it with RSA or ECDSA and SHA-256, SHA-384 or SHA-512, or with Ed25519"
    );
  // https://www.rfc-editor.org/rfc/rfc4055#section-3.1
  const parameters = childrenOf(childrenOf(algorithmElement)[1]);
  const [hash, mask, salt] = [0xa0, 0xa1, 0xa2].map(
    (tag) => childrenOf(parameters.find((each) => each.tag === tag))[0],
  );
  const algorithm = pssAlgorithms.get(idOf(hash));
  const isUsual =
    idOf(childrenOf(mask)[1]) === idOf(hash) && salt?.content.toString("hex") === algorithm?.saltLength?.toString(16);
  return algorithm && isUsual
    ? algorithm
    : "has an RSA-PSS signature that Envoy cannot check: use SHA-256, SHA-384 or SHA-512 throughout, and a salt of the same length (openssl: -sigopt rsa_pss_saltlen:digest)";
}

export function isSignedBy(
  authority: X509Certificate,
  algorithm: SignatureAlgorithm,
  signed: Buffer,
  signature: Buffer,
): boolean {
  const { digest, saltLength } = algorithm;
  const key = publicKeyOf(authority);
  if (key?.asymmetricKeyType !== algorithm.key) return false;
  const padded = saltLength === undefined ? key : { key, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength };
  return verify(digest, signed, padded, signature);
}

export function publicKeyOf(authority: X509Certificate): KeyObject | undefined {
  try {
    return authority.publicKey;
  } catch {
    // OpenSSL accepts a certificate even if it cannot read its key, so this may fail.
    return undefined;
  }
}
