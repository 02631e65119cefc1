import { QuicDownstreamTransportSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/quic/v3/quic_transport_pb";
import { CertificateValidationContext_TrustChainVerification as Verification } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/common_pb";
import type { DownstreamTlsContextSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/tls_pb";
import type { ClientValidation, DownstreamTls, TlsParameters } from "../../core/ir/index.ts";
import { adsConfigSource, type Init, packAny } from "../../core/proto/index.ts";
import { validationContextFor } from "../trust-bundle.ts";
import { typedFilter } from "../typed-config.ts";
import { serverSocket, tlsParams, withoutResumption } from "../transport-socket.ts";

type ContextInit = Init<typeof DownstreamTlsContextSchema>;

type ContextArguments = Parameters<typeof buildDownstreamTlsContext>;

export const downstreamTlsSocket = (...args: ContextArguments) => serverSocket(buildDownstreamTlsContext(...args));

/** The transport socket for QUIC. It has no settings for versions, since QUIC always uses TLS 1.3. */
export function downstreamQuicSocket(...[{ certificates, clients }, hasSecret, defaults]: ContextArguments) {
  const value = packAny(QuicDownstreamTransportSchema, {
    downstreamTlsContext: buildDownstreamTlsContext(
      { certificates, alpnProtocols: ["h3"], ...(clients && { clients }) },
      hasSecret,
    ),
    // 0-RTT is off, because whoever records a request that was sent that way can replay it.
    enableEarlyData: false,
    enableResumption: clients === undefined && defaults?.sessionResumption !== "Disabled",
  });
  return typedFilter("envoy.transport_sockets.quic", value);
}

/** Terminates TLS with those of the certificates that exist. */
function buildDownstreamTlsContext(
  { certificates, alpnProtocols, clients, parameters }: DownstreamTls,
  hasSecret: (name: string) => boolean,
  defaults?: TlsParameters,
): ContextInit {
  return {
    ...(clients && clientCertSettings(clients)),
    ...(defaults?.sessionResumption === "Disabled" && withoutResumption),
    commonTlsContext: {
      ...((parameters ?? defaults) && { tlsParams: tlsParams(parameters, defaults) }),
      alpnProtocols: [...alpnProtocols],
      tlsCertificateSdsSecretConfigs: certificates
        .filter(hasSecret)
        .map((name) => ({ name, sdsConfig: adsConfigSource() })),
      ...(clients && { validationContextType: clientValidationContext(clients) }),
    },
  };
}

/**
 * The TLS settings that demand client certificates. Sessions are not resumed, because a resumed session presents no
 * certificate.
 */
const clientCertSettings = ({ accept }: ClientValidation): ContextInit =>
  accept === "any" ? {} : { requireClientCertificate: accept === "valid", ...withoutResumption };

/**
 * The settings for verifying clients. Revocation lists need no field, since Envoy applies those that it finds among the
 * CAs.
 */
const clientValidationContext = ({ authorities, accept, revocation }: ClientValidation) =>
  validationContextFor(authorities, {
    trustChainVerification: accept === "any" ? Verification.ACCEPT_UNTRUSTED : Verification.VERIFY_TRUST_CHAIN,
    onlyVerifyLeafCertCrl: revocation === "leaf",
  });
