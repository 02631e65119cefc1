// The bootstrap listener of a mesh node's Envoy, to which the node redirects (captures) connections to Services.
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import {
  type ClusterSchema,
  Cluster_DiscoveryType,
  Cluster_LbPolicy,
} from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import type { BindConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/address_pb";
import type { ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import { OriginalSrcSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/listener/original_src/v3/original_src_pb";
import { originalDstClusterName, passthroughChainName } from "../../core/ir/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { buildTcpProxy } from "../listeners/tcp-proxy.ts";
import { packHttpProtocolOptions, typedFilter } from "../typed-config.ts";
import { socketAddress, socketOption } from "../socket.ts";

/** Where a node's Envoy receives captured connections: one address for each IP family that the node has. */
export type CapturePoint = {
  readonly addresses: readonly [string, ...string[]];
  readonly port: number;
  /** If set, Envoy connects to backends from the client's address, with this firewall mark on its sockets. */
  readonly transparentMark?: number;
};

/**
 * Receives captured connections and hands each over to the listener of its original destination. If there is no such
 * listener, the connection goes on to that destination: its routes have just been deleted, and the node does not know
 * that yet.
 */
export const captureListener = ({
  addresses: [address, ...others],
  port,
  transparentMark: mark,
}: CapturePoint): Init<typeof ListenerSchema> => ({
  name: "captured",
  statPrefix: "captured",
  address: socketAddress({ address, port }),
  additionalAddresses: others.map((other) => ({ address: socketAddress({ address: other, port }) })),
  // This adds the listener filter that finds the original destination.
  useOriginalDst: true,
  // The socket options that this filter sets stay with a connection when Envoy hands it to the listener of its destination.
  listenerFilters:
    mark === undefined
      ? []
      : [typedFilter("envoy.filters.listener.original_src", packAny(OriginalSrcSchema, { mark }))],
  filterChains: [
    {
      name: passthroughChainName,
      filters: [
        typedFilter(
          "envoy.filters.network.tcp_proxy",
          buildTcpProxy(
            { backends: [{ cluster: originalDstClusterName, weight: 1 }], failingWeight: 0 },
            { statPrefix: "captured", accessLog: undefined, clients: undefined },
          ),
        ),
      ],
    },
  ],
});

export const originalDestinationCluster = (): Init<typeof ClusterSchema> => ({
  name: originalDstClusterName,
  connectTimeout: durationFromMs(5_000),
  clusterDiscoveryType: { case: "type", value: Cluster_DiscoveryType.ORIGINAL_DST },
  lbPolicy: Cluster_LbPolicy.CLUSTER_PROVIDED,
  // This cluster takes the last requests of draining connections. Each gets a new connection, for which kube-proxy
  // chooses a current endpoint.
  typedExtensionProtocolOptions: packHttpProtocolOptions({
    commonHttpProtocolOptions: { maxRequestsPerConnection: 1 },
    upstreamProtocolOptions: {
      case: "useDownstreamProtocolConfig",
      value: { httpProtocolOptions: {}, http2ProtocolOptions: {} },
    },
  }),
});

/**
 * Keeps Envoy's source ports apart from those of the client whose address it uses. A collision would make the client's
 * own connection to that backend time out. Linux prefers ports of one parity in `connect` and of the other in `bind`.
 * So this undoes the option with which original_src leaves the choice to `connect`.
 */
export const portCollisionBindConfig: Init<typeof BindConfigSchema> = {
  socketOptions: [socketOption("IP_BIND_ADDRESS_NO_PORT", 0n, 24n, 0)],
};
