import { FilterConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/grpc_http1_reverse_bridge/v3/config_pb";
import { replayProtocolConversion } from "../../core/replay/index.ts";
import { checkEach, checkHeaderValues, envoyFilter } from "../kit/index.ts";

export const grpcHttp1ReverseBridge = envoyFilter({
  name: "envoy.filters.http.grpc_http1_reverse_bridge",
  does: "lets gRPC clients call backends that speak plain HTTP",
  reason: "changes only the wire format of calls",
  byDefault: true,
  traits: { changesMessages: true, reselectsRoute: true },
  perRoute: FilterConfigSchema,
  checks: [
    checkEach(FilterConfigSchema, ({ contentType }, report) =>
      checkHeaderValues({ content_type: contentType }, report),
    ),
  ],
  replay: replayProtocolConversion,
});
