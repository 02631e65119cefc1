import { X509Certificate } from "node:crypto";
import { parsePem } from "../../core/lib/index.ts";
import { derEncodingProblem } from "./encoding.ts";
import { describeMissingPem, normalizePemBlock } from "./pem-forms.ts";

export type ParsedCertificates =
  | {
      readonly kind: "certificates";
      readonly certificates: readonly [X509Certificate, ...X509Certificate[]];
      /** Whether the text also contains a private key, which anybody who may read the object could use. */
      readonly hasPrivateKey: boolean;
      readonly hasRevocationList?: true;
    }
  /** The message never quotes the text. */
  | { readonly kind: "unusable"; readonly message: string };

const labels: ReadonlySet<string> = new Set(["CERTIFICATE", "X509 CERTIFICATE"]);

/** Reads the PEM certificates in a field. One bad certificate invalidates the field; the message gives its position. */
export function readCertificates(text: string | undefined, field: string): ParsedCertificates {
  const unusable = (message: string): ParsedCertificates => ({ kind: "unusable", message });
  if (text === undefined || text.trim() === "") return unusable(`has no ${field}`);
  const blocks = parsePem(text);
  const cut = blocks.findIndex(({ isCut }) => isCut);
  if (cut !== -1) return unusable(`${field} is truncated: PEM block ${cut + 1} has no end`);
  const certificates: X509Certificate[] = [];
  for (const [index, block] of blocks.filter(({ label }) => labels.has(label)).entries()) {
    const read = readCertificate(normalizePemBlock(block));
    if (typeof read === "string") return unusable(`certificate ${index + 1} of ${field} ${read}`);
    certificates.push(read);
  }
  const [first, ...rest] = certificates;
  if (first === undefined) return unusable(`${field} ${describeMissingPem(text, "certificate")}`);
  const hasPrivateKey = blocks.some(({ label }) => label.endsWith("PRIVATE KEY"));
  return {
    kind: "certificates",
    certificates: [first, ...rest],
    hasPrivateKey,
    ...(blocks.some(({ label }) => label === "X509 CRL") && { hasRevocationList: true }),
  };
}

/** The certificate, or what is wrong with it. */
export function readCertificate(block: string): X509Certificate | string {
  let certificate: X509Certificate;
  try {
    certificate = new X509Certificate(block);
  } catch {
    // OpenSSL's messages are about ASN.1 and do not help users.
    return "cannot be read";
  }
  return derEncodingProblem(certificate) ?? certificate;
}
