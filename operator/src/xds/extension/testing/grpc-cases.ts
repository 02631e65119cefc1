import { create, toBinary } from "@bufbuild/protobuf";
import { WireType } from "@bufbuild/protobuf/wire";
import { FieldDescriptorProto_Type, FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";
import { type FilterCases, goodCasesOf, refusedCasesOf } from "./case.ts";

/** `greet.Greeter`, as `protoc --descriptor_set_out` describes it. Its method `Hello` is also mapped to `GET /hello/{name}`. */
export function greeterDescriptors(pattern = "/hello/{name}"): string {
  const text = { type: FieldDescriptorProto_Type.STRING, number: 1 };
  // https://github.com/googleapis/googleapis/blob/master/google/api/annotations.proto: `google.api.http { get }`
  const path = Buffer.from(pattern);
  const http = {
    no: 72_295_728,
    wireType: WireType.LengthDelimited,
    data: Uint8Array.of(path.length + 2, 0x12, path.length, ...path),
  };
  const set = create(FileDescriptorSetSchema, {
    file: [
      {
        name: "greet.proto",
        package: "greet",
        syntax: "proto3",
        messageType: [
          { name: "Question", field: [{ ...text, name: "name", jsonName: "name" }] },
          { name: "Answer", field: [{ ...text, name: "text", jsonName: "text" }] },
        ],
        service: [
          {
            name: "Greeter",
            method: [{ name: "Hello", inputType: ".greet.Question", outputType: ".greet.Answer", options: {} }],
          },
        ],
      },
    ],
  });
  const options = set.file[0]?.service[0]?.method[0]?.options;
  if (options !== undefined) options.$unknown = [http];
  return Buffer.from(toBinary(FileDescriptorSetSchema, set)).toString("base64");
}

const greeter = { protoDescriptorBin: greeterDescriptors(), matchIncomingRequestRoute: true };
const transcoder = "grpc_json_transcoder.v3.GrpcJsonTranscoder";

export const grpcCases: FilterCases = {
  good: [
    ...goodCasesOf("connect_grpc_bridge", "connect_grpc_bridge.v3.FilterConfig", { nothing: {} }),
    ...goodCasesOf("grpc_http1_bridge", "grpc_http1_bridge.v3.Config", {
      nothing: {},
      "plain protobuf": { upgradeProtobufToGrpc: true },
    }),
    ...goodCasesOf("grpc_http1_reverse_bridge", "grpc_http1_reverse_bridge.v3.FilterConfig", {
      "a backend that takes frames": { contentType: "application/grpc+proto" },
      "a backend that takes messages": { contentType: "application/x-protobuf", withholdGrpcFrames: true },
    }),
    ...goodCasesOf("grpc_json_transcoder", transcoder, {
      "a service": { ...greeter, services: ["greet.Greeter"], autoMapping: true },
      options: {
        ...greeter,
        services: ["greet.Greeter"],
        printOptions: { alwaysPrintPrimitiveFields: true },
        convertGrpcStatus: true,
        requestValidationOptions: { rejectUnknownMethod: true },
      },
    }),
    ...goodCasesOf("grpc_stats", "grpc_stats.v3.FilterConfig", {
      "all together": {},
      "some by themselves": {
        individualMethodStatsAllowlist: { services: [{ name: "greet.Greeter", methodNames: ["Hello"] }] },
        emitFilterState: true,
      },
    }),
    ...goodCasesOf("grpc_web", "grpc_web.v3.GrpcWeb", { nothing: {} }),
  ],
  refused: refusedCasesOf("grpc_json_transcoder", transcoder, {
    "no description": [
      { ...greeter, protoDescriptorBin: Buffer.from("nonsense").toString("base64"), services: ["greet.Greeter"] },
      ".protoDescriptorBin",
    ],
    "another service": [{ ...greeter, services: ["greet.Other"] }, ".services[0]"],
  }),
};
