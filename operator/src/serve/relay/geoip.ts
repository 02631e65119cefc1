// Inserts Envoy's GeoIP filter into xDS responses. The published routes have a placeholder for each GeoIP lookup: a Lua
// script that fails closed. It is replaced for each Envoy that has the MaxMind database.
import { create, fromBinary } from "@bufbuild/protobuf";
import { type Any, anyPack } from "@bufbuild/protobuf/wkt";
import { GeoipSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/geoip/v3/geoip_pb";
import { LuaSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/lua/v3/lua_pb";
import { MaxMindConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/geoip_providers/maxmind/v3/maxmind_pb";
import { type DatabaseKind, databaseKinds, lookupScript } from "../../core/envoy-facts/index.ts";
import { fieldsOf, textOf } from "../../core/lib/index.ts";

export type DatabasePathLookup = (kind: DatabaseKind) => string | undefined;

/** The databases on one Envoy's disk. */
export type EnvoyDatabases = {
  /**
   * The path of a database, or undefined while there is no such file. From the first call on, the database is fetched
   * and kept up to date.
   */
  readonly pathOf: DatabasePathLookup;
  /** Resolves when the file has arrived or is late. Undefined if there is nothing to wait for. */
  readonly arrival: (kind: DatabaseKind) => Promise<unknown> | undefined;
  /** Calls `listener` when a database has its first file. Returns a function that unsubscribes. */
  readonly onArrival: (listener: () => void) => () => void;
};

export const placeholderName = `gatewright.${lookupScript}`;

export const mayHavePlaceholders = ({ buffer, byteOffset, length }: Uint8Array): boolean =>
  Buffer.from(buffer, byteOffset, length).includes(placeholderName);

/**
 * Builds Envoy's GeoIP filter from the settings of the placeholder. The filter does not say which address to look up,
 * so Envoy takes the client address that the connection manager has determined.
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/geoip_filter
 */
export function buildGeoipFilter(placeholder: Any, pathOf: DatabasePathLookup): Any {
  const { headers, isRequired } = fromBinary(LuaSchema, placeholder.value).filterContext ?? {};
  const requestedLookups = databaseKinds
    .filter((kind) => kind in fieldsOf(headers))
    .map((kind) => ({ kind, header: textOf(fieldsOf(headers)[kind]), path: pathOf(kind) }));
  const availableLookups = requestedLookups.filter(({ path }) => path !== undefined);
  if (availableLookups.length === 0 || (isRequired === true && availableLookups.length < requestedLookups.length))
    return placeholder;
  const provider = create(MaxMindConfigSchema, {
    ...Object.fromEntries(availableLookups.map(({ kind, path }) => [`${kind}DbPath`, path])),
    commonProviderConfig: {
      geoFieldKeys: Object.fromEntries(availableLookups.map(({ kind, header }) => [kind, header])),
    },
  });
  const typedConfig = anyPack(MaxMindConfigSchema, provider);
  return anyPack(
    GeoipSchema,
    create(GeoipSchema, { provider: { name: "envoy.geoip_providers.maxmind", typedConfig } }),
  );
}
