// Parses and validates a `kubernetes.io/tls` Secret.
import { createPrivateKey, type KeyObject, type X509Certificate } from "node:crypto";
import type { Secret } from "@gatewright/crd-types/core/v1";
import { ed25519NameSuffix } from "../../core/ir/index.ts";
import { derElements, parsePem, Sensitive } from "../../core/lib/index.ts";
import { storeKeyOf } from "../../core/store/index.ts";
import { entryText } from "../entry-text.ts";
import { parseRevision, type UsableCertificate } from "../last-known-good.ts";
import {
  describeMissingPem,
  keyUsageProblem,
  normalizePemBlock,
  readCertificates,
  serverCertificateProblem,
  subjectTitleOf,
} from "../trust/index.ts";
import { firstToExpire, orderChain } from "./chain-order.ts";

export type CertificateView =
  | UsableCertificate
  /** The message never quotes the Secret. */
  | { readonly kind: "unusable"; readonly message: string };

const secretType = "kubernetes.io/tls";
const certificateField = "tls.crt";
const keyField = "tls.key";

/**
 * Parses a TLS Secret and rejects it if Envoy would, because one bad certificate fails Envoy's whole listener. Encodes the result again, so
 * that Envoy parses nothing that was not parsed here.
 */
export function parseTlsSecret(secret: Secret): CertificateView {
  if (secret.type !== secretType)
    return unusable(secret.type === undefined ? `has no type, not ${secretType}` : `is not of type ${secretType}`);
  const chain = readCertificates(entryText(secret, certificateField), certificateField);
  if (chain.kind === "unusable") return chain;
  const key = readKey(entryText(secret, keyField));
  if (key.kind === "unusable") return key;
  const leaf = chain.certificates.find(
    (certificate) => tryOrUndefined(() => certificate.checkPrivateKey(key.key)) === true,
  );
  const weakness = keyProblem(leaf ?? chain.certificates[0]) ?? (leaf && keyUsageProblem(leaf));
  if (weakness !== undefined || leaf === undefined)
    return unusable(weakness ?? `${keyField} does not match the certificate`);
  const firstExpiring = firstToExpire(leaf, chain.certificates);
  const { uid, resourceVersion } = secret.metadata;
  const listenerFault = serverCertificateProblem(leaf);
  return {
    kind: "usable",
    certificate: {
      name: storeKeyOf(secret) + (key.key.asymmetricKeyType === "ed25519" ? ed25519NameSuffix : ""),
      certificateChain: orderChain(leaf, chain.certificates).join(""),
      privateKey: new Sensitive(key.key.export({ type: "pkcs8", format: "pem" })),
    },
    notBeforeMs: leaf.validFromDate.getTime(),
    notAfterMs: firstExpiring.validToDate.getTime(),
    ...(firstExpiring !== leaf && { endingIssuer: subjectTitleOf(firstExpiring) }),
    ...(listenerFault !== undefined && { listenerFault }),
    ...(uid !== undefined && { uid }),
    ...parseRevision(resourceVersion),
  };
}

const unusable = (message: string): { readonly kind: "unusable"; readonly message: string } => ({
  kind: "unusable",
  message,
});

type ParsedKey =
  { readonly kind: "key"; readonly key: KeyObject } | { readonly kind: "unusable"; readonly message: string };

function readKey(text: string | undefined): ParsedKey {
  if (text === undefined || text.trim() === "") return unusable(`has no ${keyField}`);
  // Search for the key's block, since OpenSSL may write a block with the curve's parameters before it.
  const block = parsePem(text).find(({ label, isCut }) => !isCut && label.endsWith("PRIVATE KEY"));
  if (block === undefined) return unusable(`${keyField} ${describeMissingPem(text, "private key")}`);
  if (block.text.includes("ENCRYPTED")) return unusable(`${keyField} is encrypted`);
  const key = tryOrUndefined(() => createPrivateKey(normalizePemBlock(block)));
  if (key === undefined) return unusable(`${keyField} cannot be read`);
  if (!hasNamedCurve(key, key.export({ type: "pkcs8", format: "der" })))
    return unusable(`${keyField} has explicit curve parameters instead of a named curve`);
  if (isMultiPrimeRsa(key)) return unusable(`${keyField} is an RSA key with more than two primes`);
  return { kind: "key", key };
}

/** A multi-prime RSA key has version 1 in PKCS #1, and Envoy reads only version 0. */
function isMultiPrimeRsa(key: KeyObject): boolean {
  if (key.asymmetricKeyType !== "rsa") return false;
  const [version] = derElements(derElements(key.export({ type: "pkcs1", format: "der" }))[0]?.content);
  return version?.content[0] !== 0;
}

const minRsaBits = 2048;
const maxRsaBits = 16_384;
const maxRsaExponent = 2n ** 33n;

/** The curves that Envoy supports, by OpenSSL's names. Envoy calls them P-256, P-384 and P-521. */
const supportedCurves = new Set(["prime256v1", "secp384r1", "secp521r1"]);

/**
 * Why Envoy would reject the certificate's key. Each case below was tried with Envoy 1.40.2; its messages are in
 * https://github.com/envoyproxy/envoy/blob/v1.40.2/source/common/tls/context_impl.cc
 */
function keyProblem(leaf: X509Certificate): string | undefined {
  const key = tryOrUndefined(() => leaf.publicKey);
  const details = key?.asymmetricKeyDetails ?? {};
  switch (key?.asymmetricKeyType) {
    case "rsa": {
      const bits = details.modulusLength ?? 0;
      if (bits < minRsaBits || bits > maxRsaBits)
        return `the certificate has an RSA key of ${bits} bits; ${minRsaBits} to ${maxRsaBits} are supported`;
      const isExponentTooLarge = (details.publicExponent ?? 0n) > maxRsaExponent;
      return isExponentTooLarge ? "the certificate has an RSA key with too large an exponent" : undefined;
    }
    case "ec": {
      if (!hasNamedCurve(key, key.export({ type: "spki", format: "der" })))
        return "the certificate's key has explicit curve parameters instead of a named curve";
      const curve = details.namedCurve ?? "unknown";
      return supportedCurves.has(curve)
        ? undefined
        : `the certificate has a key on the curve ${curve}; only P-256, P-384 and P-521 are supported`;
    }
    case "ed25519":
      return undefined;
    default:
      return `the certificate has a key of type ${key?.asymmetricKeyType ?? "unknown"}; only RSA, ECDSA and Ed25519 are supported`;
  }
}

// The DER encoding of the object identifier id-ecPublicKey. In a key, the curve follows it, either as an object
// identifier (a named curve) or as explicit parameters.
const ecPublicKey = Buffer.from("06072a8648ce3d0201", "hex");
const objectIdentifierTag = 0x06;

const hasNamedCurve = (key: KeyObject, der: Buffer): boolean =>
  key.asymmetricKeyType !== "ec" || der[der.indexOf(ecPublicKey) + ecPublicKey.length] === objectIdentifierTag;

/** Undefined where `read` throws. OpenSSL's messages about ASN.1 do not help users. */
function tryOrUndefined<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
