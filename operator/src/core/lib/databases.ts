/** The databases in which Envoy looks up the address of a client. */
export const databaseKinds = ["country", "asn"] as const;

export type DatabaseKind = (typeof databaseKinds)[number];

/** The script that stands in for a lookup in routes, and so the name of its filter after `gatewright.`. */
export const lookupScript = "geoip";

/** What that script is given. */
export type Lookup = {
  /** The request header for each result. */
  readonly headers: { readonly [kind in DatabaseKind]?: string };
  /** A request must not pass without the lookup. */
  readonly isRequired: boolean;
};
