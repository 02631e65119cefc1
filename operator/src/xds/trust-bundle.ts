// A CA bundle is an SDS resource that is named after its content. A change therefore changes each cluster and filter
// chain that trusts it, and Envoy drains their connections. Under a fixed name, a connection that a removed CA has
// authenticated would stay open for as long as it is used. Inline, each listener and cluster would carry a copy. For
// the same reason, TLS sessions are not resumed where clients need a certificate: a resumed session skips the check.
import { hash } from "node:crypto";
import type { CertificateValidationContextSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/common_pb";
import type { CommonTlsContextSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/tls_pb";
import { adsConfigSource, type Init } from "../core/proto/index.ts";
import { inlineSource } from "../filters/index.ts";
import type { Build } from "./resource.ts";
import { secretOf } from "./secret.ts";

const mark = "trust|";
const names = new Map<string, string>();
const maxNames = 256;

/**
 * The resource name of a CA bundle, shared by all its users. It depends on the content, so new CAs change the filter
 * chain or cluster, and Envoy drains the connections that the old CAs admitted. No Secret's name contains `|`.
 */
export function trustBundleName(pem: string): string {
  let name = names.get(pem);
  if (name === undefined) {
    if (names.size >= maxNames) names.clear();
    name = mark + hash("sha256", pem, "base64url");
    names.set(pem, name);
  }
  return name;
}

export const buildTrustBundle = (name: string, pem: string): Build =>
  secretOf(name, { case: "validationContext", value: { trustedCa: inlineSource(pem) } });

/** The peer's certificate must be issued by these CAs and satisfy `rules`. */
export const validatedBy = (
  pem: string,
  rules: Init<typeof CertificateValidationContextSchema>,
): NonNullable<Init<typeof CommonTlsContextSchema>["validationContextType"]> => ({
  case: "combinedValidationContext",
  value: {
    defaultValidationContext: rules,
    validationContextSdsSecretConfig: { name: trustBundleName(pem), sdsConfig: adsConfigSource() },
  },
});
