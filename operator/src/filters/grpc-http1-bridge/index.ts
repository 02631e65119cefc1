import { ConfigSchema as GrpcHttp1BridgeSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/grpc_http1_bridge/v3/config_pb";
import { replayProtocolConversion } from "../../core/replay/index.ts";
import { envoyFilter } from "../kit/index.ts";

export const grpcHttp1Bridge = envoyFilter({
  name: "envoy.filters.http.grpc_http1_bridge",
  does: "lets clients that speak HTTP/1.1 make unary gRPC calls",
  reason: "changes only the wire format of calls",
  byDefault: true,
  traits: { changesMessages: true, reselectsRoute: true },
  perRoute: GrpcHttp1BridgeSchema,
  replay: replayProtocolConversion,
});
