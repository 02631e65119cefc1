// Policies match the country and the network of a client by headers, which exist only while the filter runs.
import { databaseKinds, type DatabaseKind, type Lookup } from "../../core/lib/index.ts";

const headerOf = (kind: DatabaseKind): string => `x-gatewright-${kind}`;

/** A principal for the clients with any of these results. */
export const locatedIn = (kind: DatabaseKind, values: readonly (string | number)[]): object => ({
  orIds: { ids: values.map((value) => ({ header: { name: headerOf(kind), stringMatch: { exact: String(value) } } })) },
});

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
