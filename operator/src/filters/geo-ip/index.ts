import type { GeoIP } from "@gatewright/crd-types/config/v1";
import { framingHeaders, type GeoIpLookup } from "../../core/envoy-facts/index.ts";
import {
  buildGeoIpLookup,
  canonicalHeaderName,
  type FilterDefinition,
  type FormProblem,
  geoIpDatabasesFor,
  protectedHeadersOf,
  typedForm,
} from "../kit/index.ts";

/**
 * Tells the backend the client's country or ASN in headers. It counts as a guard, because if it were left out, a
 * client could send these headers itself.
 */
export const geoIP: FilterDefinition<GeoIpLookup["headers"]> = {
  name: "geoIP",
  traits: { keepsPath: true, isGuard: true, provides: "country" },
  form: typedForm({
    field: "geoIP",
    problem,
    config: ({ countryHeader, asnHeader }): GeoIpLookup["headers"] => ({
      ...(countryHeader !== undefined && { country: countryHeader.toLowerCase() }),
      ...(asnHeader !== undefined && { asn: asnHeader.toLowerCase() }),
    }),
  }),
  build: ({ config }) => ({ filters: buildGeoIpLookup({ headers: config, isRequired: false }) }),
  databasesOf: geoIpDatabasesFor,
  headersOf: (headers) => ({
    writes: Object.values(headers),
    describesClient: Object.values(headers),
    reads: () => false,
  }),
  remarkOn: (filter, { host, lists: [ofListener] }) => {
    const isOfListener = ofListener?.includes(filter);
    if (isOfListener ? !host.hasFirstExtension : host.rerouting !== "early") return undefined;
    const names = Object.values(filter.config).join(" and ");
    const phases = isOfListener ? "AUTHN" : "AUTHN or AUTHZ";
    const message = `TrafficExtensions of phase ${phases} run before this filter, and see the client's own ${names}; if an extension relies on that value, give the extension a later phase`;
    return ["unprotected-header", message];
  },
  replays: {},
};

function problem(spec: GeoIP): FormProblem | undefined {
  const { names, prefixes } = protectedHeadersOf({
    guardedHeaders: ["host", "authorization", "cookie", ...framingHeaders],
  });
  for (const field of ["countryHeader", "asnHeader"] as const) {
    const name = canonicalHeaderName(spec[field] ?? "");
    if (names.includes(name) || prefixes.some((prefix) => name.startsWith(prefix)))
      return { field, message: `may not be ${spec[field]}, which routing or guards depend on` };
  }
  return canonicalHeaderName(spec.countryHeader ?? "") === canonicalHeaderName(spec.asnHeader ?? "")
    ? { field: "asnHeader", message: "must differ from countryHeader" }
    : undefined;
}
