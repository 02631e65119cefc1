// Adapts listeners for the Envoys of release 0.1.0, until their pods are replaced:
// docs/adr/0038-earlier-chains-keep-their-tables.md
import { fromBinary } from "@bufbuild/protobuf";
import { ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import { type Adaptation, memoize, type XdsResource } from "../core/lib/index.ts";
import { encodeResource } from "./resource.ts";

/** The adaptations for the Envoys with this `node.cluster`, whose suffix tells which release has started them. */
export const adaptationsForRelease = (nodeCluster: string): readonly Adaptation[] =>
  nodeCluster.includes("@") && !nodeCluster.endsWith("@fixed-chains") ? [] : [withoutKeepalive];

/** Envoy replaces the socket of a listener whose keepalive changes, which resets the connections that it has not accepted yet. */
const withoutKeepalive: Adaptation = {
  type: "listener",
  // Each listener is decoded once for all such Envoys.
  apply: memoize((listener: XdsResource): XdsResource => {
    const { tcpKeepalive, ...rest } = fromBinary(ListenerSchema, listener.body);
    return tcpKeepalive ? { name: listener.name, ...encodeResource(ListenerSchema, rest) } : listener;
  }),
};
