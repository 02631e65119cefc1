// Reads single fields of encoded xDS responses, which is much cheaper than decoding them.
import { RouteSchema, VirtualHostSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { RouteConfigurationSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_pb";
import { DeltaDiscoveryResponseSchema } from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import type { Any } from "@bufbuild/protobuf/wkt";
import { parseExtensionName } from "../../core/ir/index.ts";
import { fieldsAt, stringFieldAt, unframeMessage } from "../ads/index.ts";

/** The types of resources that depend on modules. */
export const typeUrls = {
  extension: "type.googleapis.com/envoy.config.core.v3.TypedExtensionConfig",
  listener: "type.googleapis.com/envoy.config.listener.v3.Listener",
  route: "type.googleapis.com/envoy.config.route.v3.RouteConfiguration",
  virtualHost: "type.googleapis.com/envoy.config.route.v3.VirtualHost",
} as const;

export const readResponseField = (framed: Buffer, field: "typeUrl" | "nonce"): string =>
  stringFieldAt(unframeMessage(framed), DeltaDiscoveryResponseSchema.field[field].number);

/** The field of a map's entry that has its key. */
const mapKeyFieldNumber = 1;
/** For each type of resource, the path of field numbers to the per-route configurations of filters. */
const perRouteConfigPaths = new Map<string, readonly number[]>([
  [typeUrls.route, [RouteConfigurationSchema.field.typedPerFilterConfig.number]],
  [typeUrls.virtualHost, [VirtualHostSchema.field.routes.number, RouteSchema.field.typedPerFilterConfig.number]],
]);

/**
 * Whether a resource may name modules. Extensions do. A route table does if it has its own instances of modules, and a
 * virtual host if it has overrides.
 */
export function mayHaveModules({ typeUrl, value }: Any): boolean {
  const path = perRouteConfigPaths.get(typeUrl);
  if (path === undefined) return typeUrl === typeUrls.extension;
  return fieldsAt(value, ...path).some(
    (entry) => parseExtensionName(stringFieldAt(entry, mapKeyFieldNumber)) !== undefined,
  );
}
