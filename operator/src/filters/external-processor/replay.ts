// Simulates `ext_proc` for the `explain` command: what the server may change, and how the request can fail.
import {
  type ExternalProcessor,
  ExternalProcessorSchema,
  type MetadataOptions,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_proc/v3/ext_proc_pb";
import {
  ProcessingMode_BodySendMode as BodyMode,
  ProcessingMode_HeaderSendMode as HeaderMode,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_proc/v3/processing_mode_pb";
import { type FilterReplay, unpack } from "../../core/replay/index.ts";
import { pickedEndpointMetadata } from "./picker.ts";

const endpointChoiceClause = (options: MetadataOptions | undefined): string =>
  options?.receivingNamespaces?.untyped.includes(pickedEndpointMetadata.namespace) ? "chooses the endpoint, and " : "";

const bufferOverflowBranch = {
  on: "filter",
  status: 500,
  text: "500, if the body of the response does not fit the buffer",
} as const;

function changedPartsOf(mode: ExternalProcessor["processingMode"], rules: ExternalProcessor["mutationRules"]) {
  const changesHeaders = rules?.disallowAll !== true;
  const changesRequestHeaders = changesHeaders && mode?.requestHeaderMode !== HeaderMode.SKIP;
  const parts = [
    changesRequestHeaders && "request headers",
    changesHeaders && !rules?.disallowExpression?.regex.split("|").includes(":path") && "path",
    mode?.requestBodyMode && "request body",
    changesHeaders && mode?.responseHeaderMode !== HeaderMode.SKIP && "response headers",
    mode?.responseBodyMode && "response body",
  ].filter(Boolean);
  return { parts, changesRequestHeaders };
}

export const replayProcessor: FilterReplay = (config, request) => {
  const {
    processingMode: mode,
    failureModeAllow,
    mutationRules,
    statusOnError,
    metadataOptions,
  } = unpack(ExternalProcessorSchema, config);
  const { parts, changesRequestHeaders } = changedPartsOf(mode, mutationRules);
  if (changesRequestHeaders) request.unsettled.add("*");
  const status = statusOnError?.code ?? 500;
  const failures = [
    { on: "server", status, text: `${status}, if the server fails` },
    { on: "server", status: 504, text: "504, if the server does not respond in time" },
  ] as const;
  return {
    text: `the server ${endpointChoiceClause(metadataOptions)}may change: ${parts.join(", ") || "nothing"}${failureModeAllow ? "; if it fails, the request continues" : ""}`,
    branches: [
      { on: "server", text: "the server's response, if it responds to the request itself" },
      ...(failureModeAllow ? [] : failures),
      ...(mode?.responseBodyMode === BodyMode.BUFFERED ? [bufferOverflowBranch] : []),
    ],
  };
};
