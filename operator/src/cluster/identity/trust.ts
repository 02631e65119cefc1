// Creates, rotates and stores in a Secret the CA for mTLS between the operator and its Envoys.
import { createPrivateKey, X509Certificate } from "node:crypto";
import {
  isIssuedBy,
  isValidAt,
  lifetimeElapsed,
  Sensitive,
  splitCertificates,
  validityPeriodOf,
} from "../../core/lib/index.ts";
import { backdatingMs, createAuthority, type KeyPair, signingKeyProblem, validityFrom } from "./authority.ts";

/** The CA of the operator and its proxies, with the next one while it is rotated. */
export type CaTrust = {
  /** Signs new certificates. */
  readonly authority: KeyPair;
  /** The next signing CA. It is trusted already, so that everybody knows it before it signs. */
  readonly next?: KeyPair;
  /** All trusted CAs in PEM, the signing one first. */
  readonly bundle: string;
};

const caLifetimeMs = 365 * 86_400_000;

/** Fractions of the CA's lifetime at which the next CA becomes trusted, and at which it starts to sign. */
const trustNextCaAt = 2 / 3;
export const switchToNextCaAt = 5 / 6;
/** Even a CA that is announced late is trusted for this long before it signs, so that each pod and replica knows it. */
const minTrustBeforeSigningMs = 3_600_000;

export async function createTrust(now: number, durationMs = caLifetimeMs): Promise<CaTrust> {
  const authority = await createAuthority(validityFrom(now, durationMs));
  return { authority, bundle: authority.certificate };
}

/** Rotates the CA if necessary; otherwise returns the same object. */
export async function renewTrust(trust: CaTrust, now: number, durationMs = caLifetimeMs): Promise<CaTrust> {
  const { authority } = trust;
  const next = trust.next && isValidAt(trust.next.certificate, now) ? trust.next : undefined;
  const create = () => createAuthority(validityFrom(now, durationMs));
  if (!isValidAt(authority.certificate, now)) {
    // After an old backup, a long pause or a wrong clock. Our clock may be the wrong one, so all CAs stay trusted.
    const successor = next ?? (await create());
    const bundle = [...new Set([successor.certificate, ...splitCertificates(trust.bundle)])].join("");
    return { authority: successor, bundle };
  }
  const age = lifetimeElapsed(authority.certificate, now);
  if (age < trustNextCaAt) return trust;
  if (next === undefined) {
    const announced = await create();
    return {
      authority,
      next: announced,
      bundle: unexpiredBundleOf([authority.certificate, announced.certificate], trust.bundle, now),
    };
  }
  const announcedMs = validityPeriodOf(next.certificate).fromMs + backdatingMs(durationMs);
  if (age < switchToNextCaAt || now < announcedMs + minTrustBeforeSigningMs) return trust;
  return { authority: next, bundle: unexpiredBundleOf([next.certificate, authority.certificate], trust.bundle, now) };
}

/** Whether a certificate is from the signing CA, or from another trusted one that is valid now. */
export function isTrusted(pem: string, { authority, bundle }: CaTrust, now: number): boolean {
  const others = () => splitCertificates(bundle).filter((each) => isValidAt(each, now));
  return isIssuedBy(pem, authority.certificate) || isIssuedBy(pem, others().join(""));
}

const unexpiredBundleOf = (first: readonly string[], previous: string, now: number): string =>
  [...new Set([...first, ...splitCertificates(previous)])].filter((pem) => lifetimeElapsed(pem, now) < 1).join("");

/** `data` of a Secret, in base64. */
export type SecretData = Readonly<Record<string, string>>;

export function trustToSecretData({ authority, next, bundle }: CaTrust): SecretData {
  return {
    "tls.crt": toBase64(authority.certificate),
    "tls.key": toBase64(authority.privateKey.reveal()),
    "ca.crt": toBase64(bundle),
    ...(next && { "next.crt": toBase64(next.certificate), "next.key": toBase64(next.privateKey.reveal()) }),
  };
}

export type ParsedTrust =
  { readonly kind: "usable"; readonly trust: CaTrust } | { readonly kind: "unusable"; readonly message: string };

/**
 * Reads our Secret, or one from an admin: `tls.crt` and `tls.key` of a CA, and optionally further trusted CAs in
 * `ca.crt`.
 */
export function parseTrust(data: SecretData): ParsedTrust {
  const unusable = (message: string): ParsedTrust => ({ kind: "unusable", message });
  const signing = readKeyPair(data, "tls");
  if (typeof signing === "string") return unusable(signing);
  if (!new X509Certificate(signing.certificate).ca)
    return unusable("tls.crt is not a CA certificate, or its key usage lacks keyCertSign");
  const keyProblem = signingKeyProblem(signing.privateKey);
  if (keyProblem !== undefined) return unusable(`tls.key ${keyProblem}`);
  const next = data["next.crt"] === undefined ? undefined : readKeyPair(data, "next");
  if (typeof next === "string") return unusable(next);
  const others = data["ca.crt"] === undefined ? [] : splitCertificates(fromBase64(data["ca.crt"]));
  const unreadable = others.findIndex((pem) => !isCertificate(pem));
  if (unreadable !== -1) return unusable(`ca.crt: certificate ${unreadable + 1} cannot be read`);
  const bundle = [...new Set([signing.certificate, ...(next ? [next.certificate] : []), ...others])].join("");
  return { kind: "usable", trust: { authority: signing, ...(next && { next }), bundle } };
}

/** Returns the pair, or what is wrong with it. */
export function readKeyPair(data: SecretData, name: string): KeyPair | string {
  const [certificate, key] = [`${name}.crt`, `${name}.key`].map((field) => data[field] ?? "");
  if (!certificate || !key) return `it has no ${certificate ? `${name}.key` : `${name}.crt`}`;
  const pem = splitCertificates(fromBase64(certificate))[0] ?? "";
  if (!isCertificate(pem)) return `${name}.crt is not a certificate in PEM`;
  const privateKey = new Sensitive(fromBase64(key));
  try {
    if (!new X509Certificate(pem).checkPrivateKey(createPrivateKey(privateKey.reveal())))
      return `${name}.key does not belong to ${name}.crt`;
  } catch {
    return `${name}.key cannot be read`;
  }
  return { certificate: pem, privateKey };
}

function isCertificate(pem: string): boolean {
  try {
    return new X509Certificate(pem).subject !== "";
  } catch {
    return false;
  }
}

export const toBase64 = (text: string): string => Buffer.from(text).toString("base64");
export const fromBase64 = (text: string): string => Buffer.from(text, "base64").toString();
