// The parts that the transport sockets of clusters and listeners have in common.
import { RawBufferSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/raw_buffer/v3/raw_buffer_pb";
import {
  SubjectAltNameMatcher_SanType as SanType,
  TlsParameters_TlsProtocol as TlsProtocol,
} from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/common_pb";
import {
  DownstreamTlsContextSchema,
  UpstreamTlsContextSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/tls_pb";
import type { TlsParameters } from "../core/ir/index.ts";
import { type Init, packAny } from "../core/proto/index.ts";
import { typedFilter } from "./typed-config.ts";

export const plainSocket = typedFilter("envoy.transport_sockets.raw_buffer", packAny(RawBufferSchema, {}));

export const clientSocket = (context: Init<typeof UpstreamTlsContextSchema>) =>
  typedFilter("envoy.transport_sockets.tls", packAny(UpstreamTlsContextSchema, context));

export const serverSocket = (context: Init<typeof DownstreamTlsContextSchema>) =>
  typedFilter("envoy.transport_sockets.tls", packAny(DownstreamTlsContextSchema, context));

const tlsProtocolByVersion = {
  "1.0": TlsProtocol.TLSv1_0,
  "1.1": TlsProtocol.TLSv1_1,
  "1.2": TlsProtocol.TLSv1_2,
  "1.3": TlsProtocol.TLSv1_3,
};

export function tlsParams(explicit: TlsParameters = {}, defaults: TlsParameters = {}) {
  const { minVersion = "1.2", maxVersion = "1.3", ciphers = [] } = { ...defaults, ...explicit };
  // If a listener or policy states a minimum or maximum version that conflicts with the default of the other bound, the stated
  // one becomes the only version.
  const singleVersion = minVersion > maxVersion ? (explicit.minVersion ?? maxVersion) : undefined;
  return {
    tlsMinimumProtocolVersion: tlsProtocolByVersion[singleVersion ?? minVersion],
    tlsMaximumProtocolVersion: tlsProtocolByVersion[singleVersion ?? maxVersion],
    cipherSuites: [...ciphers],
  };
}

export const withoutResumption = {
  sessionTicketKeysType: { case: "disableStatelessSessionResumption", value: true },
  disableStatefulSessionResumption: true,
} as const;

/** Matches a certificate that has this subject alternative name. */
export const exactSanMatcher = (type: keyof typeof SanType, value: string) =>
  ({ sanType: SanType[type], matcher: { matchPattern: { case: "exact", value } } }) as const;
