import { X509Certificate } from "node:crypto";
import { isDue, type Term } from "./tick.ts";

/** The period from the start of a certificate's validity until `share` of its lifetime has passed. */
export function termOf(pem: string, share = 1): Term {
  const { validFromDate, validToDate } = new X509Certificate(pem);
  const fromMs = validFromDate.getTime();
  return { fromMs, untilMs: fromMs + share * (validToDate.getTime() - fromMs) };
}

export const isValidAt = (pem: string, nowMs: number): boolean => !isDue(termOf(pem), nowMs);

/** The elapsed part of a certificate's lifetime: 1 when it expires. */
export function ageOf(pem: string, now: number): number {
  const { fromMs, untilMs } = termOf(pem);
  return (now - fromMs) / (untilMs - fromMs);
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
