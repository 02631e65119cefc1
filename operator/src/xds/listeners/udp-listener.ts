import { create } from "@bufbuild/protobuf";
import { SocketAddress_Protocol } from "@gatewright/crd-types/proto/envoy/config/core/v3/address_pb";
import {
  type Listener as Message,
  ListenerSchema,
} from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import { RouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/udp/udp_proxy/v3/route_pb";
import { UdpProxyConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/udp/udp_proxy/v3/udp_proxy_pb";
import { admitsNobody, defaultHttp2Windows, type Listener, type UdpProxy } from "../../core/ir/index.ts";
import { admitsSender } from "./address-lists.ts";
import { matcherAction, type MatcherInit, matcherWhen } from "../filters/index.ts";
import { buildAccessLog } from "../observability/access-log.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { typedFilter, unresolvedCluster } from "../typed-config.ts";
import { socketAddress } from "../socket.ts";

/** The largest possible datagram. By default Envoy drops those above 1,500 bytes. */
const maxDatagramConfig = { maxRxDatagramSize: 65_535n };

/**
 * Envoy 1.40 always lets the kernel join the datagrams that a listener receives (UDP_GRO), but splits them again only
 * with this setting: https://github.com/envoyproxy/envoy/pull/48214
 */
const splitsDatagrams = { preferGro: true };

/** How a listener for HTTP/3 differs from the one for TCP. QUIC reads the server name itself, and has no PROXY header. */
export const quicListenerSettings = ({ bind }: Listener): Init<typeof ListenerSchema> => ({
  address: socketAddress(bind, SocketAddress_Protocol.UDP),
  listenerFilters: [],
  udpListenerConfig: {
    downstreamSocketConfig: splitsDatagrams,
    quicOptions: {
      // The larger windows of the default settings are not for HTTP/3, whose streams Envoy cannot reset by their size.
      quicProtocolOptions: {
        maxConcurrentStreams: 100,
        ...defaultHttp2Windows,
      },
    },
  },
});

/** Builds a listener for UDP. It has no filter chains: one listener filter handles all datagrams. */
export function buildUdpListener({ name, bind, accessLog }: Listener, udp: UdpProxy): Message {
  const proxy = packAny(UdpProxyConfigSchema, {
    statPrefix: name,
    routeSpecifier: {
      case: "matcher",
      value: udpRouteMatcher(udp),
    },
    // Only the cluster of a Service with affinity uses the hash.
    hashPolicies: [{ policySpecifier: { case: "sourceIp", value: true } }],
    upstreamSocketConfig: maxDatagramConfig,
    accessLog: accessLog === undefined ? [] : [buildAccessLog(accessLog)],
  });
  return create(ListenerSchema, {
    name,
    statPrefix: name,
    address: socketAddress(bind, SocketAddress_Protocol.UDP),
    udpListenerConfig: { downstreamSocketConfig: { ...maxDatagramConfig, ...splitsDatagrams } },
    listenerFilters: [typedFilter("envoy.filters.udp_listener.udp_proxy", proxy)],
  });
}

/** Envoy drops a datagram for which the matcher has no route. */
function udpRouteMatcher({ cluster = unresolvedCluster, addressLists = [] }: UdpProxy): MatcherInit {
  const route = matcherAction("route", packAny(RouteSchema, { cluster }));
  if (addressLists.length === 0) return { onNoMatch: route };
  return addressLists.some(admitsNobody) ? {} : matcherWhen(admitsSender(addressLists), route);
}
