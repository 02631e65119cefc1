// Builds the GeoIP lookup of a client's address. Envoy rejects a whole route table that names a missing GeoIP database.
// So routes have a placeholder script, which is replaced with the real lookup only for an Envoy that has the database.
//
// Envoy cannot download a database, so its agent does, and the mesh, which has no agent, has no lookups. The
// placeholder returns 500 if a guard depends on it. The path is fixed and Envoy watches it: with a hash, as for
// modules, each update would rebuild all tables. Ranges in `rbac` would be indexed again at each edit, and `geoip` in
// the chain would cost every request and miss open connections. Statuses show whether the operator has a database, but
// not whether each agent has it.
import { type DatabaseKind, databaseKinds, type GeoIpLookup, lookupScript } from "../../core/envoy-facts/index.ts";
import { fieldsOf, textOf } from "../../core/lib/index.ts";
import type { FilterReplay } from "../../core/replay/index.ts";
import type { NamedFilter } from "./filter.ts";
import { buildScript, luaFiles, luaFilterContextOf } from "./script.ts";
import { buildRequestHeaderRemoval } from "./spellings.ts";

const source = luaFiles("kit/lookup.lua");

export const geoIpDatabasesFor = (headers: GeoIpLookup["headers"]): readonly DatabaseKind[] =>
  databaseKinds.filter((kind) => headers[kind] !== undefined);

export const buildGeoIpHeaderRemoval = (headers: GeoIpLookup["headers"]): NamedFilter =>
  buildRequestHeaderRemoval(Object.values(headers));

/**
 * The filters that look up the client's address. They first remove the headers for the results, because Envoy leaves a
 * header alone if it finds nothing. The last filter may pause the request.
 */
export const buildGeoIpLookup = (lookup: GeoIpLookup): readonly NamedFilter[] => [
  buildGeoIpHeaderRemoval(lookup.headers),
  buildScript(lookupScript, source, lookup),
];

const resultDescriptions: Readonly<Record<DatabaseKind, string>> = { country: "country", asn: "autonomous system" };

export const replayGeoIpLookup: FilterReplay = (config, request) => {
  const { headers, isRequired } = luaFilterContextOf(config);
  const kinds = databaseKinds.filter((kind) => kind in fieldsOf(headers));
  const names = kinds.map((kind) => textOf(fieldsOf(headers)[kind]));
  for (const name of names) request.headers.set(name, [undefined]);
  return {
    text: `looks up the ${kinds.map((kind) => resultDescriptions[kind]).join(" and ")} of ${request.client ?? "the client"} for ${names.join(" and ")}`,
    ...(isRequired === true && {
      branches: [{ on: "filter", status: 500, text: "500, if the proxy has no database" }],
    }),
  };
};
