// Creates the operator's certificate authority (CA), and issues X.509 certificates from it for mTLS.
import "reflect-metadata";
import { createPrivateKey, KeyObject, randomBytes, webcrypto, X509Certificate as NodeCertificate } from "node:crypto";
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509Certificate,
  X509CertificateGenerator,
} from "@peculiar/x509";
import { Sensitive, type TimePeriod, validityPeriodOf, x509ExtensionsOf } from "../../core/lib/index.ts";

export type KeyPair = {
  readonly certificate: string;
  /** PKCS #8. */
  readonly privateKey: Sensitive;
};

export type ValidityPeriod = { readonly notBefore: Date; readonly notAfter: Date };

export type CertificateSubject = {
  readonly commonName: string;
  readonly dnsNames?: readonly string[];
  readonly uris?: readonly string[];
  readonly use: "server" | "client" | "both";
};

const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } as const;

/** Allows for clock skew: an hour for each day of a certificate's lifetime, from 5 minutes to 6 hours. */
export const backdatingMs = (durationMs: number): number => Math.min(Math.max(durationMs / 24, 300_000), 6 * 3_600_000);

export const validityFrom = (now: number, durationMs: number): ValidityPeriod => ({
  notBefore: new Date(now - backdatingMs(durationMs)),
  notAfter: new Date(now + durationMs),
});

/**
 * The period during which a certificate needs no renewal: `fraction` of its lifetime. A certificate that expires
 * together with `authority` is never due, since a new one would last no longer.
 */
export function renewalPeriodOf(pem: string, fraction: number, authority: string): TimePeriod {
  const period = validityPeriodOf(pem, fraction);
  return validityPeriodOf(pem).untilMs < validityPeriodOf(authority).untilMs
    ? period
    : { ...period, untilMs: Infinity };
}

/** Creates a self-signed CA that may sign end-entity certificates only. */
export async function createAuthority(lifetime: ValidityPeriod): Promise<KeyPair> {
  const keys = await webcrypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
  const certificate = await X509CertificateGenerator.createSelfSigned(
    {
      ...lifetime,
      serialNumber: serialNumber(),
      // Unique, since two CAs with the same name would be confused during a rotation.
      name: `CN=gatewright-ca-${randomBytes(4).toString("hex")}`,
      keys,
      signingAlgorithm: algorithm,
      extensions: [
        new BasicConstraintsExtension(true, 0, true),
        new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
        await SubjectKeyIdentifierExtension.create(keys.publicKey),
      ],
    },
    webcrypto,
  );
  return toKeyPair(pemOf(certificate), keys.privateKey);
}

/** Issues a certificate with a new key. Throws if the CA's key cannot be read. */
export async function issueCertificate(
  authority: KeyPair,
  subject: CertificateSubject,
  lifetime: ValidityPeriod,
): Promise<KeyPair> {
  const keys = await webcrypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
  // X.509 limits the common name to 64 characters; the alternative names identify the subject.
  const named = { ...subject, commonName: subject.commonName.slice(0, 64) };
  return toKeyPair(await signCertificate(authority, named, lifetime, KeyObject.from(keys.publicKey)), keys.privateKey);
}

/** Returns a certificate in PEM for the holder of a key of the curve P-256. Throws if the CA's key cannot be read. */
export async function signCertificate(
  authority: KeyPair,
  subject: CertificateSubject,
  lifetime: ValidityPeriod,
  holderKey: KeyObject,
): Promise<string> {
  const issuer = new X509Certificate(authority.certificate);
  const { key: signingKey, algorithm: signingAlgorithm } = await importSigningKey(authority.privateKey);
  const der = holderKey.export({ format: "der", type: "spki" });
  const publicKey = await webcrypto.subtle.importKey("spki", der, algorithm, true, ["verify"]);
  const names = [
    ...(subject.dnsNames ?? []).map((value) => ({ type: "dns", value }) as const),
    ...(subject.uris ?? []).map((value) => ({ type: "url", value }) as const),
  ];
  const { serverAuth, clientAuth } = ExtendedKeyUsage;
  const usages = { server: [serverAuth], client: [clientAuth], both: [serverAuth, clientAuth] }[subject.use];
  const certificate = await X509CertificateGenerator.create(
    {
      notBefore: lifetime.notBefore,
      // The certificate expires with its CA at the latest. With a later date it would still stop working when the CA
      // expires, but would be renewed too late.
      notAfter: new Date(Math.min(lifetime.notAfter.getTime(), issuer.notAfter.getTime())),
      serialNumber: serialNumber(),
      subject: [{ CN: [subject.commonName] }],
      // Copied in its encoded form: a re-encoded name might no longer match.
      issuer: issuer.subjectName,
      publicKey,
      signingKey,
      signingAlgorithm,
      extensions: [
        new BasicConstraintsExtension(false, undefined, true),
        new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
        new ExtendedKeyUsageExtension(usages),
        new SubjectAlternativeNameExtension(names),
        await keyIdentifierOf(issuer),
        await SubjectKeyIdentifierExtension.create(publicKey),
      ],
    },
    webcrypto,
  );
  return pemOf(certificate);
}

/** 2.5.29.14 */
const subjectKeyIdentifierOid = "551d0e";

/**
 * Names the CA's key as the CA does, or verifiers would not find the issuer: openssl derives that identifier by SHA-1,
 * and Go since 1.25 by SHA-256. https://www.rfc-editor.org/rfc/rfc5280#section-4.2.1.2
 */
async function keyIdentifierOf(issuer: X509Certificate): Promise<AuthorityKeyIdentifierExtension> {
  // The library's `getExtension` decodes all extensions, and throws for a form of name that it does not know.
  const issuerKeyId = x509ExtensionsOf(new NodeCertificate(Buffer.from(issuer.rawData))).get(
    subjectKeyIdentifierOid,
  )?.value;
  return issuerKeyId === undefined
    ? await AuthorityKeyIdentifierExtension.create(issuer, false)
    : new AuthorityKeyIdentifierExtension(issuerKeyId.content.toString("hex"), false);
}

const pemOf = (certificate: X509Certificate): string => `${certificate.toString("pem").trim()}\n`;

async function toKeyPair(certificate: string, key: webcrypto.CryptoKey): Promise<KeyPair> {
  const der = Buffer.from(await webcrypto.subtle.exportKey("pkcs8", key));
  const privateKey = createPrivateKey({ key: der, format: "der", type: "pkcs8" });
  return {
    certificate,
    privateKey: new Sensitive(privateKey.export({ format: "pem", type: "pkcs8" })),
  };
}

/** Imports the key of a CA that an admin provides, which may have another type or format than ours. */
async function importSigningKey(pem: Sensitive) {
  const key = createPrivateKey(pem.reveal());
  const der = key.export({ format: "der", type: "pkcs8" });
  const signing = signingAlgorithmOf(key);
  if (signing === undefined) throw new Error(`the CA's key ${signingKeyProblem(pem)}`);
  return { key: await webcrypto.subtle.importKey("pkcs8", der, signing, false, ["sign"]), algorithm: signing };
}

const curves: Readonly<Record<string, { namedCurve: string; hash: string }>> = {
  prime256v1: { namedCurve: "P-256", hash: "SHA-256" },
  secp384r1: { namedCurve: "P-384", hash: "SHA-384" },
  secp521r1: { namedCurve: "P-521", hash: "SHA-512" },
};

function signingAlgorithmOf({ asymmetricKeyType: type, asymmetricKeyDetails: details }: KeyObject) {
  if (type === "rsa") return { name: "RSASSA-PKCS1-v1_5", hash: "SHA-256" };
  if (type === "ed25519") return { name: "Ed25519" };
  const curve = curves[details?.namedCurve ?? ""];
  return curve && { name: "ECDSA", ...curve };
}

/** Why we cannot sign with a CA's key, if we cannot. */
export function signingKeyProblem(pem: Sensitive): string | undefined {
  const key = createPrivateKey(pem.reveal());
  if (signingAlgorithmOf(key) !== undefined) return undefined;
  const type = key.asymmetricKeyDetails?.namedCurve ?? key.asymmetricKeyType;
  return `is of type ${type}; only RSA, P-256, P-384, P-521 and Ed25519 are supported`;
}

/** A positive random number of 127 bits, in hexadecimal. */
function serialNumber(): string {
  const bytes = randomBytes(16);
  bytes[0] = ((bytes[0] ?? 0) & 0x7f) | 0x40;
  return bytes.toString("hex");
}
