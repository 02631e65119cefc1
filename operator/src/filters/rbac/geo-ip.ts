// Policies match the country and the network of a client by headers, which exist only while the filter runs.
import type { RBAC } from "@gatewright/crd-types/config/v1";
import { type DatabaseKind, databaseKinds, type GeoIpLookup } from "../../core/envoy-facts/index.ts";
import { memoize } from "../../core/lib/index.ts";
import type { FormProblem } from "../kit/index.ts";

const geoIpHeaderName = (kind: DatabaseKind): string => `x-gatewright-${kind}`;

/** A principal for the clients whose country or network is among these values. */
export const geoIpPrincipal = (kind: DatabaseKind, values: readonly (string | number)[]): object => ({
  orIds: {
    ids: values.map((value) => ({ header: { name: geoIpHeaderName(kind), stringMatch: { exact: String(value) } } })),
  },
});

/**
 * Maps the EU's own codes for two countries to the ISO 3166-1 codes that the databases use. We reject the EU's codes: a
 * DENY policy with one would match nobody, and so let that country's clients pass.
 */
const isoCodes: ReadonlyMap<string, string> = new Map([
  ["UK", "GB"],
  ["EL", "GR"],
]);

export const countryProblem = ({ policies }: RBAC): FormProblem | undefined =>
  policies.flatMap(({ principals = [] }, policy) =>
    principals.flatMap(({ countries = [] }, principal) =>
      countries
        .filter((code) => isoCodes.has(code))
        .map((code) => ({
          field: `policies[${policy}].principals[${principal}].countries[${countries.indexOf(code)}]`,
          message: `${code} matches no client; write ${isoCodes.get(code)}`,
        })),
    ),
  )[0];

/** The headers with GeoIP results that a configuration reads, by the kind of database. */
export const geoIpHeadersReadBy = memoize((bytes: Uint8Array): GeoIpLookup["headers"] => {
  const isRead = (kind: DatabaseKind) => Buffer.from(bytes).includes(geoIpHeaderName(kind));
  return Object.fromEntries(databaseKinds.filter(isRead).map((kind) => [kind, geoIpHeaderName(kind)]));
});
