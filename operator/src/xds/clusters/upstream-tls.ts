import type { TransportSocketSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { ProxyProtocolConfig_Version } from "@gatewright/crd-types/proto/envoy/config/core/v3/proxy_protocol_pb";
import { ProxyProtocolUpstreamTransportSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/proxy_protocol/v3/upstream_proxy_protocol_pb";
import type { Cluster, UpstreamTls } from "../../core/ir/index.ts";
import { defaultCaFile } from "../../core/lib/index.ts";
import { escapeRegex } from "../../core/regex/index.ts";
import { adsConfigSource, type Init, packAny } from "../../core/proto/index.ts";
import { callerSocket } from "../mesh/index.ts";
import { validationContextFor } from "../trust-bundle.ts";
import { typedFilter } from "../typed-config.ts";
import { regexStringMatcher } from "../../filters/index.ts";
import { clientSocket, exactSanMatcher, plainSocket, tlsParams } from "../transport-socket.ts";

const suitesOf = (ciphers: string) =>
  ciphers.split(" ").flatMap((cipher) => [`ECDHE-ECDSA-${cipher}`, `ECDHE-RSA-${cipher}`]);

/**
 * We offer what Go's client offers, because the owners of backends test with such clients. Envoy's own defaults lack
 * TLS 1.3, CBC, the curves P-384 and P-521, and signatures with P-521 and Ed25519.
 */
const defaultTlsParameters = {
  ciphers: suitesOf("AES128-GCM-SHA256 CHACHA20-POLY1305 AES256-GCM-SHA384 AES128-SHA AES256-SHA"),
};
const algorithms = {
  ecdhCurves: ["X25519", "P-256", "P-384", "P-521", "X25519MLKEM768"],
  signatureAlgorithms: `ecdsa_secp256r1_sha256 rsa_pss_rsae_sha256 rsa_pkcs1_sha256 ecdsa_secp384r1_sha384
    rsa_pss_rsae_sha384 rsa_pkcs1_sha384 ecdsa_secp521r1_sha512 rsa_pss_rsae_sha512 rsa_pkcs1_sha512 ed25519
    rsa_pkcs1_sha1`.split(/\s+/),
};

/** TLS to a backend. */
function upstreamTlsSocket(
  { serverName, authorities, subjectAltNames, clientCertificate, parameters }: UpstreamTls,
  protocol: Cluster["protocol"],
  caFile = defaultCaFile,
) {
  const systemTrust = { specifier: { case: "filename", value: caFile } } as const;
  const rules = { matchTypedSubjectAltNames: subjectAltNames.map(sanMatcher) };
  return clientSocket({
    sni: serverName,
    commonTlsContext: {
      tlsParams: { ...tlsParams(parameters, defaultTlsParameters), ...algorithms },
      alpnProtocols: protocol === "http2" ? ["h2"] : [],
      ...(clientCertificate !== undefined && {
        tlsCertificateSdsSecretConfigs: [{ name: clientCertificate, sdsConfig: adsConfigSource() }],
      }),
      ...(authorities.kind !== "unverified" && {
        validationContextType:
          authorities.kind === "system"
            ? { case: "validationContext", value: { trustedCa: systemTrust, ...rules } }
            : validationContextFor(authorities.pem, rules),
      }),
    },
  });
}

function sanMatcher({ kind, value }: UpstreamTls["subjectAltNames"][number]) {
  const exact = exactSanMatcher(kind === "dns" ? "DNS" : "URI", value);
  return kind === "dns" && value.startsWith("*.") ? { ...exact, matcher: wildcardNameMatcher(value) } : exact;
}

/**
 * Turns a wildcard name into a pattern in which `*` matches one label, as in a certificate. Envoy would take it
 * literally.
 */
const wildcardNameMatcher = (wildcard: string) => regexStringMatcher(`(?i)[^.]+${escapeRegex(wildcard.slice(1))}`);

/**
 * The transport socket to a backend: the mesh's mTLS, or else TLS, the PROXY protocol, or both. Undefined for plain
 * connections.
 */
export function upstreamSocket(
  { tls, protocol, proxyProtocol, mtls, endpoints }: Cluster,
  caFile?: string,
): Init<typeof TransportSocketSchema> | undefined {
  if (mtls !== undefined) return endpoints.kind === "eds" ? callerSocket(mtls) : undefined;
  const inner = tls && upstreamTlsSocket(tls, protocol, caFile);
  if (proxyProtocol === undefined) return inner;
  const value = packAny(ProxyProtocolUpstreamTransportSchema, {
    config: { version: ProxyProtocolConfig_Version[proxyProtocol] },
    transportSocket: inner ?? plainSocket,
  });
  return typedFilter("envoy.transport_sockets.upstream_proxy_protocol", value);
}
