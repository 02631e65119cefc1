import { X509Certificate } from "node:crypto";

/** The elapsed part of a certificate's lifetime: 1 when it expires. */
export function ageOf(pem: string, now: number): number {
  const { validFromDate, validToDate } = new X509Certificate(pem);
  const from = validFromDate.getTime();
  return (now - from) / (validToDate.getTime() - from);
}

/** The certificates of a bundle, each in PEM with a final line break. */
export const certificatesIn = (bundle: string): readonly string[] =>
  [...bundle.matchAll(/-----BEGIN CERTIFICATE-----[\s\S]*?-----END CERTIFICATE-----/g)].map(([pem]) => `${pem}\n`);

/** Whether one of the authorities in `bundle` has signed a certificate. */
export function isIssuedBy(pem: string, bundle: string): boolean {
  const certificate = new X509Certificate(pem);
  return certificatesIn(bundle)
    .map((each) => new X509Certificate(each))
    .some((issuer) => certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey));
}
