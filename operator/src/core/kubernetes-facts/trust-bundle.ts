import { X509Certificate } from "node:crypto";
import { derElements, parsePem, x509ExtensionsOf } from "../lib/index.ts";

export type ParsedTrustBundle =
  | { readonly kind: "certificates"; readonly certificates: readonly X509Certificate[] }
  /** In the API server's words. */
  | { readonly kind: "problems"; readonly problems: readonly string[] };

/** The maximum size of a ClusterTrustBundle. */
export const maxTrustBundleBytes = 1024 * 1024;

/**
 * Validates `spec.trustBundle` as the API server does: CA certificates without duplicates, with any text between them.
 * https://kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests/#cluster-trust-bundles
 */
export function readTrustBundle(text: string): ParsedTrustBundle {
  const blocks = parsePem(text);
  if (blocks.some(({ isCut }) => isCut)) return failureWith("there is a PEM block that does not end");
  const problems: string[] = [];
  const certificates = new Map<string, { readonly certificate: X509Certificate; readonly at: number[] }>();
  for (const [index, { label, text: block }] of blocks.entries()) {
    const read = readEntry(label, block);
    if (typeof read === "string") {
      problems.push(`entry ${index} ${read}`);
      continue;
    }
    const key = read.raw.toString("latin1");
    const known = certificates.get(key);
    if (known === undefined) certificates.set(key, { certificate: read, at: [index] });
    else known.at.push(index);
  }
  if (problems.length > 0) return { kind: "problems", problems };
  if (certificates.size === 0) return failureWith("at least one trust anchor must be provided");
  const all = [...certificates.values()];
  const duplicateProblems = all
    .filter(({ at }) => at.length > 1)
    .map(({ at }) => `duplicate trust anchor (indices [${at.join(" ")}])`);
  return duplicateProblems.length > 0
    ? { kind: "problems", problems: duplicateProblems }
    : { kind: "certificates", certificates: all.map(({ certificate }) => certificate) };
}

const failureWith = (words: string): ParsedTrustBundle => ({ kind: "problems", problems: [words] });

/** Returns the certificate or the problem, but never quotes the entry, which may be a private key. */
function readEntry(label: string, block: string): X509Certificate | string {
  if (label !== "CERTIFICATE") return `has bad block type: ${label.slice(0, maxLabel)}`;
  // Headers contain colons, base64 does not.
  if (block.includes(":")) return "has PEM block headers";
  let certificate: X509Certificate;
  try {
    certificate = new X509Certificate(block);
  } catch {
    return "does not parse as X.509";
  }
  return isAuthority(certificate) ? certificate : "does not have the CA bit set";
}

const maxLabel = 40;

/** Whether the certificate has the CA bit. Node's `ca` also checks the key usage. */
function isAuthority(certificate: X509Certificate): boolean {
  const [first] = derElements(x509ExtensionsOf(certificate).get(basicConstraints)?.value?.content);
  return first?.tag === booleanTag && first.content[0] !== 0;
}

const booleanTag = 0x01;
/** 2.5.29.19: https://www.rfc-editor.org/rfc/rfc5280#section-4.2.1.9 */
const basicConstraints = "551d13";
