// The validity periods of CA certificates: docs/reference/tls.md#cas-that-expire
import { hash, type X509Certificate } from "node:crypto";
import { formatList, formatTime } from "../messages.ts";

/** A CA certificate with its validity period. */
export type DatedAuthority = {
  /** The subject, for people. */
  readonly title: string;
  /** Equal for the copies of a CA, which have the same subject and key. */
  readonly identity: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
};

/** The phases in the life of a certificate, in their order. */
const phases = ["early", "valid", "expiring", "ending", "expired"] as const;

export type ValidityPhase = (typeof phases)[number];

export type PhasedAuthority = DatedAuthority & { readonly phase: ValidityPhase };

/** How long before a CA expires statuses begin to warn about it. */
export const warningMs = 14 * 86_400_000;
/** How long before a CA expires a renewed copy replaces it, so that Envoys get the change in time. */
const handoverMs = 3_600_000;

/** The period in which a certificate works, and the intermediate CA that ends it early, if one does. */
type CertificateValidity = {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  readonly endingIssuer?: string;
};

/**
 * When statuses begin to warn of a certificate that Envoys present. ACME clients and cert-manager renew well before the
 * last sixth of its lifetime, however short that is.
 */
export const warningTimeOf = ({ notBeforeMs, notAfterMs, endingIssuer }: CertificateValidity): number =>
  notAfterMs - Math.min(warningMs, endingIssuer === undefined ? Math.floor((notAfterMs - notBeforeMs) / 6) : Infinity);

export const subjectTitleOf = ({ subject }: X509Certificate): string => (subject ?? "").replaceAll("\n", ", ");

export function caValidityOf(certificate: X509Certificate): DatedAuthority {
  const title = subjectTitleOf(certificate);
  return {
    title,
    identity: `${title} ${keyIdOf(certificate)}`,
    notBeforeMs: certificate.validFromDate.getTime(),
    notAfterMs: certificate.validToDate.getTime(),
  };
}

function keyIdOf(certificate: X509Certificate): string {
  try {
    return hash("sha256", certificate.publicKey.export({ type: "spki", format: "der" }));
  } catch {
    // OpenSSL does not know the key's algorithm.
    return certificate.fingerprint256;
  }
}

/** The times at which the phases after the first begin. */
export const phaseStartsOf = ({ notBeforeMs, notAfterMs }: DatedAuthority): readonly number[] =>
  [notBeforeMs, notAfterMs - warningMs, notAfterMs - handoverMs, notAfterMs].map((ms) => Math.max(ms, notBeforeMs));

export const phaseOf = (authority: DatedAuthority, nowMs: number): ValidityPhase =>
  phases[phaseStartsOf(authority).filter((ms) => ms <= nowMs).length] ?? "expired";

export const isValidNow = ({ phase }: PhasedAuthority): boolean => phase !== "early" && phase !== "expired";

/**
 * Returns a test for whether `all` has a valid certificate that has the same `field` as a given CA, and expires later.
 */
function createRenewalTest(all: readonly PhasedAuthority[], field: "title" | "identity") {
  const ends = new Map<string, number>();
  for (const each of all.filter(isValidNow))
    ends.set(each[field], Math.max(ends.get(each[field]) ?? 0, each.notAfterMs));
  return (authority: DatedAuthority): boolean => (ends.get(authority[field]) ?? 0) > authority.notAfterMs;
}

/**
 * The CAs that Envoy gets. Its TLS library takes the first trusted certificate with the issuer's name, and tries no other if
 * that one is not valid now. So such certificates are left out, unless none would be left: Envoy needs at least one.
 * A renewed CA is left out shortly before it expires.
 */
export function authoritiesInUse<T extends PhasedAuthority>(all: readonly T[]): readonly T[] {
  const isRenewed = createRenewalTest(all, "identity");
  const valid = all.filter((each) => isValidNow(each) && !(each.phase === "ending" && isRenewed(each)));
  return valid.length > 0 ? valid : all;
}

/** Returns a function that describes which CAs need attention. A CA needs none if `all` has a timely renewal of it. */
export function createCaExpiryDescriber(all: readonly PhasedAuthority[]): (some: readonly PhasedAuthority[]) => string {
  const isRenewed = createRenewalTest(all, "title");
  const hasValid = all.some(isValidNow);
  function describe(authority: PhasedAuthority): readonly string[] {
    const { title, phase, notBeforeMs, notAfterMs } = authority;
    if (phase === "expired") return [`the CA ${title} expired at ${formatTime(notAfterMs)}`];
    if (phase === "early") return hasValid ? [] : [`the CA ${title} is not valid before ${formatTime(notBeforeMs)}`];
    return phase === "valid" || isRenewed(authority) ? [] : [`the CA ${title} expires at ${formatTime(notAfterMs)}`];
  }
  return (some) => formatList(some.flatMap(describe), "; ");
}
