import type { TransportSocketSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { ProxyProtocolConfig_Version } from "@gatewright/crd-types/proto/envoy/config/core/v3/proxy_protocol_pb";
import { ProxyProtocolUpstreamTransportSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/proxy_protocol/v3/upstream_proxy_protocol_pb";
import { RawBufferSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/raw_buffer/v3/raw_buffer_pb";
import type { Cluster } from "../core/ir/index.ts";
import { type Init, packAny } from "../core/proto/index.ts";
import { callerSocket } from "./mesh/index.ts";
import { typed } from "./typed-config.ts";
import { upstreamTlsSocket } from "./upstream-tls.ts";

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
    transportSocket: inner ?? typed("envoy.transport_sockets.raw_buffer", packAny(RawBufferSchema, {})),
  });
  return typed("envoy.transport_sockets.upstream_proxy_protocol", value);
}
