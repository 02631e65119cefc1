import { FilterConfigSchema as ConnectGrpcBridgeSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/connect_grpc_bridge/v3/config_pb";
import { replayProtocolConversion } from "../../core/replay/index.ts";
import { envoyFilter, workInProgressReason } from "../kit/index.ts";

export const connectGrpcBridge = envoyFilter({
  name: "envoy.filters.http.connect_grpc_bridge",
  does: "lets clients of the Connect protocol call gRPC backends",
  reason: workInProgressReason,
  traits: { changesMessages: true, reselectsRoute: true },
  perRoute: ConnectGrpcBridgeSchema,
  replay: replayProtocolConversion,
});
