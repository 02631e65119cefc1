// The published routes have a placeholder for each GeoIP lookup: a Lua script that fails closed. These functions
// replace it with Envoy's GeoIP filter if the Envoy has the database.
import { create, createRegistry, fromBinary, isMessage, toBinary } from "@bufbuild/protobuf";
import { type Any, anyPack, AnySchema } from "@bufbuild/protobuf/wkt";
import { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import {
  FilterConfigSchema,
  VirtualHostSchema,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { RouteConfigurationSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_pb";
import {
  CompositePerRouteSchema,
  ExecuteFilterActionSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/composite/v3/composite_pb";
import { FilterChainConfigPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/filter_chain/v3/filter_chain_pb";
import { GeoipSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/geoip/v3/geoip_pb";
import { LuaSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/lua/v3/lua_pb";
import { MaxMindConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/geoip_providers/maxmind/v3/maxmind_pb";
import { type DatabaseKind, databaseKinds, fieldsOf, lookupScript, textOf } from "../../../core/lib/index.ts";

export type PathOf = (kind: DatabaseKind) => string | undefined;

export const standInName = `gatewright.${lookupScript}`;

/**
 * The messages in which we search for placeholders. Users cannot name a filter in any of them, so they cannot forge a
 * placeholder.
 */
const holders = createRegistry(
  RouteConfigurationSchema,
  VirtualHostSchema,
  FilterConfigSchema,
  FilterChainConfigPerRouteSchema,
  CompositePerRouteSchema,
  ExecuteFilterActionSchema,
);

export const mayHaveLookups = ({ buffer, byteOffset, length }: Uint8Array): boolean =>
  Buffer.from(buffer, byteOffset, length).includes(standInName);

/** Replaces the placeholders in a resource, or in any part of one, with GeoIP filters. It changes `value` in place. */
export function insertLookups(value: unknown, pathOf: PathOf): void {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return;
  if (isMessage(value, TypedExtensionConfigSchema) && value.name === standInName && value.typedConfig)
    value.typedConfig = buildLookup(value.typedConfig, pathOf);
  else if (isMessage(value, AnySchema)) {
    const schema = holders.getMessage(value.typeUrl.slice(value.typeUrl.lastIndexOf("/") + 1));
    if (schema === undefined || !mayHaveLookups(value.value)) return;
    const message = fromBinary(schema, value.value);
    insertLookups(message, pathOf);
    value.value = toBinary(schema, message);
  } else for (const field of Object.values(value)) insertLookups(field, pathOf);
}

/**
 * Builds Envoy's GeoIP filter from the settings of the placeholder. The filter does not say which address to look up,
 * so Envoy takes the client address that the connection manager has determined.
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/geoip_filter
 */
function buildLookup(standIn: Any, pathOf: PathOf): Any {
  const { headers, isRequired } = fromBinary(LuaSchema, standIn.value).filterContext ?? {};
  const wanted = databaseKinds
    .filter((kind) => kind in fieldsOf(headers))
    .map((kind) => ({ kind, header: textOf(fieldsOf(headers)[kind]), path: pathOf(kind) }));
  const found = wanted.filter(({ path }) => path !== undefined);
  if (found.length === 0 || (isRequired === true && found.length < wanted.length)) return standIn;
  const provider = create(MaxMindConfigSchema, {
    ...Object.fromEntries(found.map(({ kind, path }) => [`${kind}DbPath`, path])),
    commonProviderConfig: { geoFieldKeys: Object.fromEntries(found.map(({ kind, header }) => [kind, header])) },
  });
  const typedConfig = anyPack(MaxMindConfigSchema, provider);
  return anyPack(
    GeoipSchema,
    create(GeoipSchema, { provider: { name: "envoy.geoip_providers.maxmind", typedConfig } }),
  );
}
