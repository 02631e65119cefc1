// Policies match the country and the network of a client by headers, which exist only while the filter runs.
import type { RBAC } from "@gatewright/crd-types/config/v1";
import { databaseKinds, type DatabaseKind, type Lookup } from "../../core/lib/index.ts";
import type { FormProblem } from "../kit/index.ts";

const headerOf = (kind: DatabaseKind): string => `x-gatewright-${kind}`;

/** A principal for the clients with any of these results. */
export const locatedIn = (kind: DatabaseKind, values: readonly (string | number)[]): object => ({
  orIds: { ids: values.map((value) => ({ header: { name: headerOf(kind), stringMatch: { exact: String(value) } } })) },
});

/** The EU writes these countries in another way than ISO 3166-1 and the databases. A DENY would let their clients pass. */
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

/** Translation asks often. */
const known = new WeakMap<Uint8Array, Lookup["headers"]>();

/** The headers of lookups that a configuration names. */
export function resultsReadBy(bytes: Uint8Array): Lookup["headers"] {
  const isRead = (kind: DatabaseKind) => Buffer.from(bytes).includes(headerOf(kind));
  const headers =
    known.get(bytes) ?? Object.fromEntries(databaseKinds.filter(isRead).map((kind) => [kind, headerOf(kind)]));
  known.set(bytes, headers);
  return headers;
}
