/** The kinds of GeoIP databases in which Envoy looks up the address of a client. */
export const databaseKinds = ["country", "asn"] as const;

export type DatabaseKind = (typeof databaseKinds)[number];

/**
 * The name of the script that routes carry as a placeholder for a GeoIP lookup. Its filter is named `gatewright.geoip`.
 */
export const lookupScript = "geoip";

/** The settings of a GeoIP lookup, which `lookupScript` gets as its context. */
export type GeoIpLookup = {
  /** The request header for each result. */
  readonly headers: { readonly [kind in DatabaseKind]?: string };
  /** Whether a request must be refused if the lookup cannot be made. */
  readonly isRequired: boolean;
};
