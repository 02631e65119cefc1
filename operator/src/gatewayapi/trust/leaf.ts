// Checks a leaf certificate for what Envoy 1.40 demands of one that it presents. Other faults show in Envoy's NACK.
// https://github.com/envoyproxy/envoy/blob/v1.40.2/source/common/tls/server_context_impl.cc
import type { X509Certificate } from "node:crypto";
import { derElements, x509ExtensionsOf } from "../../core/lib/index.ts";
import { encodedNamesOf } from "./encoding.ts";

const identifiers = {
  commonName: "550403",
  keyUsage: "551d0f",
  subjectAltName: "551d11",
  tlsFeature: "2b06010505070118",
} as const;

/** The first bit of a key usage, in the byte after the number of unused bits. */
const digitalSignature = 0x80;

/** BoringSSL checks the key usage only for ECDSA, since such a key could also be meant for ECDH. */
export function keyUsageProblem(leaf: X509Certificate): string | undefined {
  const usage = x509ExtensionsOf(leaf).get(identifiers.keyUsage)?.value?.content;
  if (usage === undefined || ((usage[1] ?? 0) & digitalSignature) !== 0) return undefined;
  return leaf.publicKey.asymmetricKeyType === "ec"
    ? "the certificate has an ECDSA key, and its key usage lacks digitalSignature"
    : undefined;
}

/** The tags of a DNS name, a URI and an IP address among the subject alternative names. */
const serverNameTags: ReadonlySet<number> = new Set([0x82, 0x86, 0x87]);

/** A list of TLS features that has only `status_request`. Envoy ignores any other list. */
const mustStaple = "020105";

/** Why Envoy would reject the certificate in a listener, although it presents it to backends. */
export function serverCertificateProblem(leaf: X509Certificate): string | undefined {
  const extensions = x509ExtensionsOf(leaf);
  const commonName = commonNameOf(leaf);
  if (commonName?.length === 0) return "the certificate has an empty common name (CN); fill it in, or leave it out";
  const names = derElements(extensions.get(identifiers.subjectAltName)?.value?.content);
  if (commonName === undefined && !names.some(({ tag }) => serverNameTags.has(tag)))
    return "the certificate has neither a common name (CN) nor a DNS name, IP address or URI as subject alternative name";
  return extensions.get(identifiers.tlsFeature)?.value?.content.toString("hex") === mustStaple
    ? "the certificate demands OCSP stapling (Must-Staple), which is not supported"
    : undefined;
}

/** The subject's first common name, as it is encoded. */
const commonNameOf = (leaf: X509Certificate): Buffer | undefined =>
  derElements(Buffer.from(encodedNamesOf(leaf).subject, "base64"))
    .flatMap(({ content }) => derElements(content))
    .map(({ content }) => derElements(content))
    .find(([type]) => type?.content.toString("hex") === identifiers.commonName)?.[1]?.content;
