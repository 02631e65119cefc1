// Envoy replaces the socket of a listener whose keepalive changes, which resets the connections that it has not
// accepted yet and drains all others. So Envoys that were started by a release without keepalive get no keepalive until
// their pods are replaced.
import { fromBinary } from "@bufbuild/protobuf";
import { ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import type { Resource } from "../core/lib/index.ts";
import { encodeResource } from "./resource.ts";

/**
 * Returns the function that removes keepalive from listeners, if this `node.cluster` is that of an Envoy from a release
 * without keepalive. Otherwise undefined.
 */
export const keepingEarlierSockets = (nodeCluster: string) =>
  /^[^@]*(?:@fixed-chains)?$/.test(nodeCluster) ? withoutKeepalive : undefined;

/** Caches the variant of each listener, so that it is decoded once for all such Envoys. */
const variants = new WeakMap<Resource, Resource>();

function withoutKeepalive(listener: Resource): Resource {
  const known = variants.get(listener);
  if (known !== undefined) return known;
  const { tcpKeepalive, ...rest } = fromBinary(ListenerSchema, listener.body);
  const variant = tcpKeepalive ? { name: listener.name, ...encodeResource(ListenerSchema, rest) } : listener;
  variants.set(listener, variant);
  return variant;
}
