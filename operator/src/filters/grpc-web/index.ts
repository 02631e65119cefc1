import { GrpcWebSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/grpc_web/v3/grpc_web_pb";
import { headerOf, replayProtocolConversion } from "../../core/replay/index.ts";
import { envoyFilter } from "../kit/index.ts";

export const grpcWeb = envoyFilter({
  name: "envoy.filters.http.grpc_web",
  does: "lets browsers call gRPC backends with gRPC-Web",
  reason: "changes only the wire format of calls",
  byDefault: true,
  traits: { changesMessages: true },
  perRoute: GrpcWebSchema,
  replay: (config, request, isSecret) =>
    headerOf(request, "content-type").startsWith("application/grpc-web")
      ? replayProtocolConversion(config, request, isSecret)
      : {},
});
