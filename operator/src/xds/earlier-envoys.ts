// What the Envoys that release 0.1.0 has started get until their pods are replaced: docs/adr/0038-earlier-chains-keep-their-tables.md
import { create, fromBinary } from "@bufbuild/protobuf";
import { ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import { VirtualHostSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { RouteConfigurationSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_pb";
import { discoveryOf, isOfEarlierChain, nodesConfiguration, parseVirtualHostKey } from "../core/ir/index.ts";
import type { Adaptation, Resource } from "../core/lib/index.ts";
import type { Init } from "../core/proto/index.ts";
import { encodeResource } from "./resource.ts";

/** The adaptations for the Envoys with this `node.cluster`, whose suffix tells which release has started them. */
export function adaptationsForRelease(nodeCluster: string): readonly Adaptation[] {
  // The first build (commit e5c5bc8) has no mesh, and the later build of 0.1.0 gives its nodes no suffix.
  if (nodeCluster === nodesConfiguration || nodeCluster.endsWith("@fixed-chains")) return [withoutKeepalive];
  return nodeCluster.includes("@") ? [] : [withoutKeepalive, closingTables, closingHosts];
}

/** Caches the variant of each listener, so that it is decoded once for all such Envoys. */
const listeners = new WeakMap<Resource, Resource>();

/** Envoy replaces the socket of a listener whose keepalive changes, which resets the connections that it has not accepted yet. */
const withoutKeepalive: Adaptation = {
  type: "listener",
  apply: (listener) => {
    const known = listeners.get(listener);
    if (known !== undefined) return known;
    const { tcpKeepalive, ...rest } = fromBinary(ListenerSchema, listener.body);
    const variant = tcpKeepalive ? { name: listener.name, ...encodeResource(ListenerSchema, rest) } : listener;
    listeners.set(listener, variant);
    return variant;
  },
};

/** The first build's filter chain would ignore the guards of our routes, so its requests get 421: "use another connection". */
const closedHost = (name: string, domain: string): Init<typeof VirtualHostSchema> => ({
  name,
  domains: [domain],
  routes: [
    {
      match: { pathSpecifier: { case: "prefix", value: "" } },
      action: { case: "directResponse", value: { status: 421 } },
    },
  ],
});

const closingTables: Adaptation = {
  type: "route",
  apply: (table) => {
    const { name } = table;
    if (!isOfEarlierChain(name) || discoveryOf(name) === "vhds") return table;
    const closed = create(RouteConfigurationSchema, { name, virtualHosts: [closedHost(name, "*")] });
    return { name, ...encodeResource(RouteConfigurationSchema, closed) };
  },
};

const closingHosts: Adaptation = {
  type: "virtualHost",
  apply: (shared) => {
    const { name } = shared;
    const { routeTable, host } = parseVirtualHostKey(name);
    if (!isOfEarlierChain(routeTable)) return shared;
    return { name, ...encodeResource(VirtualHostSchema, create(VirtualHostSchema, closedHost(name, host))) };
  },
};
