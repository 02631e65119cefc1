export type XdsProtocol = "delta" | "sotw";

/** Requests, independent of their encoding. */
export type DeltaRequest = {
  readonly typeUrl: string;
  readonly subscribe: readonly string[];
  readonly unsubscribe: readonly string[];
  /** Versions by name that the client has from an earlier connection. Only in the first request of a type. */
  readonly initialVersions: ReadonlyMap<string, string>;
  readonly nonce: string;
  /** Why the client rejected the response with this nonce. */
  readonly error: string | undefined;
};

export type SotwRequest = {
  readonly typeUrl: string;
  /** Every name that the client subscribes to. */
  readonly names: readonly string[];
  readonly nonce: string;
  readonly error: string | undefined;
};

const service = "/envoy.service.discovery.v3.AggregatedDiscoveryService";

/** The methods of the aggregated discovery service, by protocol. */
export const methodPaths: Readonly<Record<XdsProtocol, string>> = {
  delta: `${service}/DeltaAggregatedResources`,
  sotw: `${service}/StreamAggregatedResources`,
};
