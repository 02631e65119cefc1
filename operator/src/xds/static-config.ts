import {
  create,
  type DescMessage,
  fromBinary,
  type JsonObject,
  type JsonValue,
  type MessageShape,
} from "@bufbuild/protobuf";
import { type Any, AnySchema, anyUnpack } from "@bufbuild/protobuf/wkt";
import { BootstrapSchema } from "@gatewright/crd-types/proto/envoy/config/bootstrap/v3/bootstrap_pb";
import {
  type Cluster,
  Cluster_DiscoveryType,
  ClusterSchema,
} from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import {
  type ClusterLoadAssignment,
  ClusterLoadAssignmentSchema,
} from "@gatewright/crd-types/proto/envoy/config/endpoint/v3/endpoint_pb";
import { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import type { Filter } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_components_pb";
import { type Listener, ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import {
  type RouteConfiguration,
  RouteConfigurationSchema,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_pb";
import { VirtualHostSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import {
  type HttpConnectionManager,
  HttpConnectionManagerSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import { SecretSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/secret_pb";
import { type ConfigurationKey, keyOfPart, parseResourceUseKey } from "../core/ir/index.ts";
import { processSettings } from "./bootstrap.ts";
import { withoutCredentials } from "./extension/index.ts";
import { encode, messageToJson, packAny } from "../core/proto/index.ts";
import { providerCallClusterName } from "../filters/index.ts";
import { removeMeshMtls } from "./mesh/index.ts";
import { addProviderCalls } from "./provider-calls.ts";
import { buildEmptyTokenSecret, removeTokenSources } from "./static-tokens.ts";
import { readableMessage } from "./readable.ts";
import type { ProxyResource, ResourceType } from "./resource.ts";
import type { XdsTables } from "./tables.ts";

/** A proxy's whole configuration as JSON for `envoy -c`, with all ADS resources inlined. It contains private keys. */
export function staticConfig(tables: XdsTables, proxy: ConfigurationKey): JsonObject {
  const decode = <Desc extends DescMessage>(type: ResourceType, schema: Desc): MessageShape<Desc>[] =>
    resourcesOf(tables, proxy, type)
      // A static listener has its whole route tables.
      .filter(({ name }) => type !== "route" || keyOfPart(name) === undefined)
      .map(({ body }) => fromBinary(schema, body));

  const routeTables = new Map(decode("route", RouteConfigurationSchema).map((table) => [table.name, table]));
  for (const host of decode("virtualHost", VirtualHostSchema)) {
    routeTables.get(host.name.slice(0, host.name.lastIndexOf("/")))?.virtualHosts.push(host);
  }
  for (const table of routeTables.values()) delete table.vhds;
  const endpoints = new Map(decode("endpoint", ClusterLoadAssignmentSchema).map((entry) => [entry.clusterName, entry]));

  const extensions = new Map(
    decode("extension", TypedExtensionConfigSchema).map(({ name, typedConfig }) => [name, typedConfig]),
  );
  const listeners = decode("listener", ListenerSchema);
  for (const listener of listeners) inlineListener(listener, routeTables, extensions);
  const clusters = decode("cluster", ClusterSchema);
  for (const cluster of clusters) inlineCluster(cluster, endpoints);
  removeMeshMtls(listeners, clusters);
  const secrets = decode("secret", SecretSchema);
  if (clusters.filter(removeTokenSources).length > 0) secrets.push(buildEmptyTokenSecret());
  const staticResources = { listeners, clusters, secrets };
  const bootstrap = create(BootstrapSchema, { staticResources, ...processSettings });
  if (clusters.some(({ name }) => name.startsWith(providerCallClusterName("")))) addProviderCalls(bootstrap);
  return withoutDynamicFields(readableMessage(messageToJson(BootstrapSchema, bootstrap)));
}

/** The resources of one type as a proxy gets them, each under its `@type`, without private keys, passwords and API keys. JSON. */
export function dumpByType(tables: XdsTables, proxy: ConfigurationKey, type: ResourceType): readonly JsonObject[] {
  return resourcesOf(tables, proxy, type).map(({ body, typeUrl }) =>
    readableMessage(
      withoutCredentials(messageToJson(AnySchema, create(AnySchema, { typeUrl, value: redactSecret(type, body) }))),
    ),
  );
}

const resourcesOf = (tables: XdsTables, proxy: ConfigurationKey, type: ResourceType): readonly ProxyResource[] =>
  [...tables[type].keys()]
    .filter((key) => parseResourceUseKey(key).proxy === proxy)
    .sort()
    .flatMap((key) => tables[type].get(key) ?? []);

function inlineCluster(cluster: Cluster, endpoints: ReadonlyMap<string, ClusterLoadAssignment>): void {
  if (cluster.edsClusterConfig === undefined) return;
  delete cluster.edsClusterConfig;
  cluster.clusterDiscoveryType = { case: "type", value: Cluster_DiscoveryType.STATIC };
  const assignment = endpoints.get(cluster.name);
  if (assignment !== undefined) cluster.loadAssignment = assignment;
}

type RouteConfigurations = ReadonlyMap<string, RouteConfiguration>;
type ExtensionConfigs = ReadonlyMap<string, Any | undefined>;

function inlineListener(listener: Listener, routeTables: RouteConfigurations, extensions: ExtensionConfigs): void {
  for (const chain of listener.filterChains) {
    for (const filter of chain.filters) {
      inlineExtension(filter, extensions);
      if (filter.configType.case !== "typedConfig") continue;
      const manager = anyUnpack(filter.configType.value, HttpConnectionManagerSchema);
      if (manager === undefined) continue;
      inlineRoutes(manager, routeTables);
      for (const entry of manager.httpFilters) inlineExtension(entry, extensions);
      filter.configType.value = packAny(HttpConnectionManagerSchema, manager);
    }
  }
}

function inlineExtension(filter: Pick<Filter, "name" | "configType">, extensions: ExtensionConfigs): void {
  const value = extensions.get(filter.name);
  if (value !== undefined) filter.configType = { case: "typedConfig", value };
}

function inlineRoutes(manager: HttpConnectionManager, routeTables: RouteConfigurations): void {
  if (manager.routeSpecifier.case !== "rds") return;
  const table = routeTables.get(manager.routeSpecifier.value.routeConfigName);
  if (table !== undefined) manager.routeSpecifier = { case: "routeConfig", value: table };
}

/**
 * Without `sds_config`, Envoy looks for each named secret among the bootstrap's static ones. `sharing_name` keeps
 * statistics through an update of a listener, and makes `envoy --mode validate` 1.40 crash as it exits.
 */
const dynamicOnlyFields = new Set(["sds_config", "sharing_name"]);

function withoutDynamicFields(json: JsonObject): JsonObject {
  const inline = (value: JsonValue): JsonValue =>
    Array.isArray(value) ? value.map(inline) : typeof value === "object" && value ? withoutDynamicFields(value) : value;
  const fields = Object.entries(json).filter(([name]) => !dynamicOnlyFields.has(name));
  return Object.fromEntries(fields.map(([name, value]) => [name, inline(value)]));
}

/** Redacts the key as Envoy's config dump does. */
function redactSecret(type: ResourceType, body: Uint8Array): Uint8Array {
  if (type !== "secret") return body;
  const secret = fromBinary(SecretSchema, body);
  const { type: content } = secret;
  const key =
    content.case === "tlsCertificate"
      ? content.value.privateKey
      : content.case === "genericSecret"
        ? content.value.secret
        : undefined;
  if (key !== undefined) key.specifier = { case: "inlineString", value: "[redacted]" };
  return encode(SecretSchema, secret);
}
