// Reads X.509 certificates in PEM: their validity, issuers and extensions.
import { X509Certificate } from "node:crypto";
import { type DerElement, derElements } from "./der.ts";
import { isRenewalDue, type TimePeriod } from "./tick.ts";

/** The period from the start of a certificate's validity until `share` of its lifetime has passed. */
export function validityPeriodOf(pem: string, share = 1): TimePeriod {
  const { validFromDate, validToDate } = new X509Certificate(pem);
  const fromMs = validFromDate.getTime();
  return { fromMs, untilMs: fromMs + share * (validToDate.getTime() - fromMs) };
}

export const isValidAt = (pem: string, nowMs: number): boolean => !isRenewalDue(validityPeriodOf(pem), nowMs);

/** The elapsed part of a certificate's lifetime: 1 when it expires. */
export function lifetimeElapsed(pem: string, now: number): number {
  const { fromMs, untilMs } = validityPeriodOf(pem);
  return (now - fromMs) / (untilMs - fromMs);
}

const pemCertificates = /-----BEGIN CERTIFICATE-----[\s\S]*?-----END CERTIFICATE-----/g;

/** The certificates of a bundle, each in PEM with a final line break. */
export const splitCertificates = (bundle: string): readonly string[] =>
  [...bundle.matchAll(pemCertificates)].map(([pem]) => `${pem}\n`);

/** Whether one of the authorities in `bundle` has signed a certificate. */
export function isIssuedBy(pem: string, bundle: string): boolean {
  const certificate = new X509Certificate(pem);
  return splitCertificates(bundle)
    .map((each) => new X509Certificate(each))
    .some((issuer) => certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey));
}

/** OpenSSL's trust settings, which follow a certificate: SEQUENCE { SEQUENCE { serverAuth, clientAuth } }. */
const trustedForTls = Buffer.from("3016301406082b0601050507030106082b06010505070302", "hex");

/**
 * A bundle as the `ca` of Node's TLS. Envoy and Go accept a chain that ends at an intermediate CA of the bundle. Node
 * wants its root too, and its servers ignore `allowPartialTrustChain`. So each CA whose issuer is missing is marked as
 * trusted, as by `openssl x509 -addtrust`.
 */
export const trustAnchorsOf = (bundle: string | Buffer): Buffer =>
  Buffer.from(
    String(bundle).replaceAll(pemCertificates, (pem) => {
      if (isIssuedBy(pem, String(bundle))) return pem;
      const text = Buffer.concat([new X509Certificate(pem).raw, trustedForTls]).toString("base64");
      return `-----BEGIN TRUSTED CERTIFICATE-----\n${text.replaceAll(/.{1,64}/g, "$&\n")}-----END TRUSTED CERTIFICATE-----`;
    }),
  );

const extensionsTag = 0xa3;

/** The extensions in a list, by their identifiers in hex. */
export const extensionsIn = (list: DerElement | undefined): ReadonlyMap<string, X509Extension> =>
  new Map(
    derElements(list?.content).map(({ content }) => {
      const [name, ...rest] = derElements(content);
      const isCritical = rest.length > 1 && rest[0]?.content[0] !== 0;
      return [name?.content.toString("hex") ?? "", { isCritical, value: derElements(rest.at(-1)?.content)[0] }];
    }),
  );

export type X509Extension = { readonly isCritical: boolean; readonly value: DerElement | undefined };

export function x509ExtensionsOf({ raw }: X509Certificate): ReadonlyMap<string, X509Extension> {
  const [toBeSigned] = derElements(derElements(raw)[0]?.content);
  const tagged = derElements(toBeSigned?.content).find(({ tag }) => tag === extensionsTag);
  return extensionsIn(derElements(tagged?.content)[0]);
}
