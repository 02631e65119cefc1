import { type CallHandlers, type GrpcCall, grpcStatus } from "./grpc/index.ts";

/** A request, independent of its encoding. */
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

const service = "/envoy.service.discovery.v3.AggregatedDiscoveryService";

export const adsMethodPath = `${service}/DeltaAggregatedResources`;

type OpenCall = (call: GrpcCall) => CallHandlers;

/** The methods of the aggregated discovery service. A client of the state-of-the-world protocol is told what to change. */
export const adsMethods = (open: OpenCall): Readonly<Record<string, OpenCall>> => ({
  [adsMethodPath]: open,
  [`${service}/StreamAggregatedResources`]: (call) => {
    const refuse = () =>
      call.end(grpcStatus.unimplemented, "Gatewright speaks only delta xDS; set api_type to DELTA_GRPC in ads_config");
    return { onMessage: refuse, onEnd: () => undefined };
  },
});
