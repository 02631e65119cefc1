// Validates and translates an HTTPFilter's `externalProcessor`, the typed form of Envoy's `ext_proc`.
import type * as api from "@gatewright/crd-types/config/v1";
import { parseDurationMs } from "../../core/kubernetes-facts/index.ts";
import { bufferSizeProblem, bytesOfSize, type FormProblem, timeoutProblems, typedForm } from "../kit/index.ts";

/** What the server gets of a request or a response. */
export type ProcessedParts = Required<api.ProcessedParts>;

export type ExternalProcessor = {
  readonly request: ProcessedParts;
  readonly response: ProcessedParts;
  /** The size of the buffer for a body. If undefined, the default of all routes applies. */
  readonly bufferBytes?: number;
  readonly timeoutMs: number;
  readonly failsOpen: boolean;
  readonly changesPath: boolean;
};

const withDefaultParts = ({ headers = "Send", body = "Skip" }: api.ProcessedParts = {}): ProcessedParts => ({
  headers,
  body,
});

const configOf = (spec: api.ExternalProcessor): ExternalProcessor => ({
  request: withDefaultParts(spec.request),
  response: withDefaultParts(spec.response),
  ...(spec.bufferSize !== undefined && { bufferBytes: bytesOfSize(spec.bufferSize) }),
  timeoutMs: parseDurationMs(spec.timeout ?? "1s") ?? 0,
  failsOpen: spec.failureMode === "Open",
  changesPath: spec.allowPathChange === true,
});

export const hasBufferedBody = ({ request, response }: ExternalProcessor): boolean =>
  [request.body, response.body].includes("Buffered");

function bufferProblem(config: ExternalProcessor): FormProblem | undefined {
  const { bufferBytes } = config;
  if (bufferBytes === undefined) return undefined;
  if (!hasBufferedBody(config))
    return { field: "bufferSize", message: "needs a request or response with body: Buffered" };
  return bufferSizeProblem(bufferBytes);
}

function problemOf({
  request,
  response,
  timeoutMs,
  failsOpen,
  changesPath,
}: ExternalProcessor): FormProblem | undefined {
  if ([request, response].every(({ headers, body }) => headers === "Skip" && body === "Skip"))
    return {
      field: "request",
      message: "the server would get nothing: both request and response skip the headers and the body",
    };
  // https://github.com/envoyproxy/envoy/issues/41276
  if (failsOpen && [request.body, response.body].includes("FullDuplex"))
    return {
      field: "failureMode",
      message: "Open cannot be combined with a FullDuplex body: Envoy keeps no copy of the chunks that it has sent",
    };
  if (changesPath && request.headers === "Skip")
    return { field: "allowPathChange", message: "needs request.headers: Send" };
  return timeoutProblems(timeoutMs)[0];
}

export const form = typedForm({
  field: "externalProcessor",
  problem: (spec) => problemOf(configOf(spec)) ?? bufferProblem(configOf(spec)),
  servers: ({ backendRef }) => [{ field: "backendRef", ref: backendRef, transport: "grpc" }],
  config: configOf,
});
