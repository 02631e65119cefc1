import { createFileRegistry, type FileRegistry, fromBinary } from "@bufbuild/protobuf";
import { FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";
import {
  type GrpcJsonTranscoder,
  GrpcJsonTranscoderSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/grpc_json_transcoder/v3/transcoder_pb";
import { replayProtocolConversion } from "../../core/replay/index.ts";
import { checkEach, envoyFilter, type ReportField } from "../kit/index.ts";

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/grpc_json_transcoder_filter */
function checkTranscoder(config: GrpcJsonTranscoder, report: ReportField): void {
  const { descriptorSet, services, matchIncomingRequestRoute } = config;
  if (!matchIncomingRequestRoute)
    report(
      ["match_incoming_request_route"],
      "must be true: otherwise the call goes to another route, and bypasses the filters of its original route",
      "NotSupported",
    );
  if (services.length === 0) report(["services"], "is missing: no request would be translated", "MissingField");
  if (descriptorSet.case === "protoDescriptor")
    return report(["proto_descriptor"], "is not supported; use protoDescriptorBin", "NotSupported");
  if (descriptorSet.case === undefined) return report(["proto_descriptor_bin"], "is missing", "MissingField");
  const files = readFiles(descriptorSet.value);
  if (files === undefined)
    return report(
      ["proto_descriptor_bin"],
      "is not a descriptor set; create one with protoc --include_imports --descriptor_set_out",
    );
  for (const [index, name] of services.entries())
    if (files.getService(name) === undefined)
      report(["services", index], `${JSON.stringify(name)} is not a service in protoDescriptorBin`);
}

function readFiles(bytes: Uint8Array): FileRegistry | undefined {
  try {
    return createFileRegistry(fromBinary(FileDescriptorSetSchema, bytes));
  } catch {
    return undefined;
  }
}

export const grpcJsonTranscoder = envoyFilter({
  name: "envoy.filters.http.grpc_json_transcoder",
  does: "turns REST requests with JSON into gRPC calls, as google.api.http annotations say",
  reason: "holds whole messages, and the description of all services, in memory",
  traits: { restricts: true, changesMessages: true },
  perRoute: GrpcJsonTranscoderSchema,
  checks: [checkEach(GrpcJsonTranscoderSchema, checkTranscoder)],
  replay: replayProtocolConversion,
});
