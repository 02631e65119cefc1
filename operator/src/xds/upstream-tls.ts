import {
  type SubjectAltNameMatcherSchema,
  SubjectAltNameMatcher_SanType,
  TlsParameters_TlsProtocol as TlsProtocol,
} from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/common_pb";
import { UpstreamTlsContextSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/tls_pb";
import type { Cluster, UpstreamTls } from "../core/ir/index.ts";
import { escapeRegex } from "../core/lib/index.ts";
import { adsConfigSource, type Init, packAny } from "../core/proto/index.ts";
import { validatedBy } from "./trust-bundle.ts";

/** The path of the `ca-certificates` bundle on Debian and its derivatives. */
const systemTrust = { specifier: { case: "filename", value: "/etc/ssl/certs/ca-certificates.crt" } } as const;

/** The versions of TLS for backends. As a client, Envoy offers nothing above 1.2 by default. */
const protocols = { tlsMinimumProtocolVersion: TlsProtocol.TLSv1_2, tlsMaximumProtocolVersion: TlsProtocol.TLSv1_3 };

/** TLS to a backend. */
export function upstreamTlsSocket(
  { serverName, authorities, subjectAltNames, clientCertificate }: UpstreamTls,
  protocol: Cluster["protocol"],
) {
  const rules = { matchTypedSubjectAltNames: subjectAltNames.map(nameMatcher) };
  const context = packAny(UpstreamTlsContextSchema, {
    sni: serverName,
    commonTlsContext: {
      tlsParams: protocols,
      alpnProtocols: protocol === "http2" ? ["h2"] : [],
      ...(clientCertificate !== undefined && {
        tlsCertificateSdsSecretConfigs: [{ name: clientCertificate, sdsConfig: adsConfigSource() }],
      }),
      ...(authorities.kind !== "unverified" && {
        validationContextType:
          authorities.kind === "system"
            ? { case: "validationContext", value: { trustedCa: systemTrust, ...rules } }
            : validatedBy(authorities.pem, rules),
      }),
    },
  });
  return { name: "envoy.transport_sockets.tls", configType: { case: "typedConfig", value: context } } as const;
}

const nameMatcher = ({
  kind,
  value,
}: UpstreamTls["subjectAltNames"][number]): Init<typeof SubjectAltNameMatcherSchema> => ({
  sanType: kind === "dns" ? SubjectAltNameMatcher_SanType.DNS : SubjectAltNameMatcher_SanType.URI,
  matcher: { matchPattern: kind === "dns" && value.startsWith("*.") ? anyLabel(value) : { case: "exact", value } },
});

/**
 * Turns a wildcard name into a pattern in which `*` matches one label, as in a certificate. Envoy would take it
 * literally.
 */
const anyLabel = (wildcard: string) =>
  ({
    case: "safeRegex",
    value: { regex: `(?i)[^.]+${escapeRegex(wildcard.slice(1))}` },
  }) as const;
