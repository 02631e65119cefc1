// Relays get encoded responses. These functions read single fields of them, which is much cheaper than decoding.
import type { DescField } from "@bufbuild/protobuf";
import { BinaryReader, WireType } from "@bufbuild/protobuf/wire";
import { RouteSchema, VirtualHostSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { RouteConfigurationSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_pb";
import { DeltaDiscoveryResponseSchema } from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import type { Any } from "@bufbuild/protobuf/wkt";
import { parseExtensionName } from "../../core/ir/index.ts";
import { unframeMessage } from "../ads/index.ts";

/** The types of resources that depend on modules. */
export const typeUrls = {
  extension: "type.googleapis.com/envoy.config.core.v3.TypedExtensionConfig",
  listener: "type.googleapis.com/envoy.config.listener.v3.Listener",
  route: "type.googleapis.com/envoy.config.route.v3.RouteConfiguration",
  virtualHost: "type.googleapis.com/envoy.config.route.v3.VirtualHost",
} as const;

/** Both protocols have the same numbers for these fields. */
export const readHead = (framed: Buffer, field: "typeUrl" | "nonce"): string =>
  textOf(unframeMessage(framed), DeltaDiscoveryResponseSchema.field[field]);

/** A table with overrides has its own instances of modules; a virtual host has the overrides. */
export function mayHaveModules({ typeUrl, value }: Any): boolean {
  const configures = (message: Uint8Array, map: DescField) =>
    valuesOf(message, map).some((entry) => parseExtensionName(textOf(entry, { number: 1 })) !== undefined);
  if (typeUrl === typeUrls.route) return configures(value, RouteConfigurationSchema.field.typedPerFilterConfig);
  if (typeUrl !== typeUrls.virtualHost) return typeUrl === typeUrls.extension;
  const routes = valuesOf(value, VirtualHostSchema.field.routes);
  return routes.some((route) => configures(route, RouteSchema.field.typedPerFilterConfig));
}

function* valuesOf(message: Uint8Array, field: Pick<DescField, "number">): Generator<Uint8Array, undefined> {
  const reader = new BinaryReader(message);
  while (reader.pos < reader.len) {
    const [number, type] = reader.tag();
    if (number === field.number && type === WireType.LengthDelimited) yield reader.bytes();
    else reader.skip(type, number);
  }
}

const textOf = (message: Uint8Array, field: Pick<DescField, "number">): string =>
  Buffer.from(valuesOf(message, field).next().value ?? []).toString();
