// Decodes the xDS resources that one Envoy is sent, for the simulation of requests in `gatewright explain`.
import { type DescMessage, fromBinary, type MessageShape } from "@bufbuild/protobuf";
import type { Any } from "@bufbuild/protobuf/wkt";
import { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import { ClusterSchema } from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import { HealthStatus } from "@gatewright/crd-types/proto/envoy/config/core/v3/health_check_pb";
import { ClusterLoadAssignmentSchema } from "@gatewright/crd-types/proto/envoy/config/endpoint/v3/endpoint_pb";
import { type Listener, ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import {
  type VirtualHost,
  VirtualHostSchema,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import {
  type RouteConfiguration,
  RouteConfigurationSchema,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_pb";
import type {
  HttpConnectionManager,
  HttpFilter,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import { virtualHostName } from "../../../core/ir/index.ts";
import type { ResourceType } from "../../../core/envoy-facts/index.ts";
import { CannotSay, withKnownFields } from "../../../core/replay/index.ts";

/** Looks up an encoded resource. The simulation reads nothing else. */
export type SentResources = (type: ResourceType, name: string) => Uint8Array | undefined;

const decode = <Desc extends DescMessage>(schema: Desc, body: Uint8Array | undefined): MessageShape<Desc> | undefined =>
  body && withKnownFields(schema, fromBinary(schema, body));

export const readListener = (sent: SentResources, name: string): Listener | undefined =>
  decode(ListenerSchema, sent("listener", name));

export function readRouteTable(sent: SentResources, { routeSpecifier }: HttpConnectionManager): RouteConfiguration {
  if (routeSpecifier.case === "routeConfig") return routeSpecifier.value;
  const name = routeSpecifier.case === "rds" ? routeSpecifier.value.routeConfigName : "";
  const table = decode(RouteConfigurationSchema, sent("route", name));
  if (table === undefined) throw new CannotSay("a listener that waits for its route table");
  return table;
}

/** Caches decoded hosts, since a file of requests asks for the same ones again and again. */
const decodedHosts = new WeakMap<Uint8Array, WeakRef<VirtualHost>>();

export function readVirtualHost(
  sent: SentResources,
  table: RouteConfiguration,
  domain: string,
): VirtualHost | undefined {
  const inline = table.virtualHosts.find(({ domains }) => domains.includes(domain));
  if (inline !== undefined) return withKnownFields(VirtualHostSchema, inline);
  const body = table.vhds && sent("virtualHost", virtualHostName(table.name, domain));
  if (body === undefined) return undefined;
  const host =
    decodedHosts.get(body)?.deref() ?? withKnownFields(VirtualHostSchema, fromBinary(VirtualHostSchema, body));
  decodedHosts.set(body, new WeakRef(host));
  return host;
}

/** The configuration of a chain entry, stated in it or sent by ECDS. */
export function readFilter(sent: SentResources, { name, configType }: Pick<HttpFilter, "name" | "configType">): Any {
  const config =
    configType.case === "typedConfig"
      ? configType.value
      : decode(TypedExtensionConfigSchema, sent("extension", name))?.typedConfig;
  if (config === undefined) throw new CannotSay("a TrafficExtension that is still being downloaded");
  return config;
}

/** The endpoints that take new requests, as `address:port`. Undefined if the cluster is not sent. */
export function readEndpoints(sent: SentResources, name: string): readonly string[] | undefined {
  const cluster = decode(ClusterSchema, sent("cluster", name));
  if (cluster === undefined) return undefined;
  const assignment = cluster.loadAssignment ?? decode(ClusterLoadAssignmentSchema, sent("endpoint", name));
  return (assignment?.endpoints ?? [])
    .flatMap(({ lbEndpoints }) => lbEndpoints)
    .filter(({ healthStatus }) => healthStatus !== HealthStatus.DRAINING)
    .map(({ hostIdentifier }) => {
      const socket = hostIdentifier.case === "endpoint" ? hostIdentifier.value.address?.address : undefined;
      if (socket?.case !== "socketAddress") throw new CannotSay("an endpoint without a socket address");
      const { address, portSpecifier } = socket.value;
      return `${address.includes(":") ? `[${address}]` : address}:${portSpecifier.value}`;
    });
}
