// Serves Envoy's ExternalProcessor service for a handler that judges whole requests. The filter must send request bodies
// as `FullDuplex`. Envoy then holds each request until we have answered its headers, which we do last.
import { promisify } from "node:util";
import { create, fromBinary, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import { HeaderValueOption_HeaderAppendAction as Action } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import {
  ExternalProcessor,
  type ProcessingRequest,
  ProcessingRequestSchema,
  ProcessingResponseSchema,
} from "@gatewright/crd-types/proto/envoy/service/ext_proc/v3/external_processor_pb";
import type { StatusCode } from "@gatewright/crd-types/proto/envoy/type/v3/http_status_pb";
import { Server, ServerCredentials, type ServerDuplexStream, status } from "@grpc/grpc-js";

/** The names of headers are in lower case. They include `:method` and `:path`. */
export type Request = { readonly headers: Readonly<Record<string, string>>; readonly body: Buffer };

export type Verdict =
  | { readonly kind: "pass"; readonly setHeaders: Readonly<Record<string, string>> }
  | { readonly kind: "refuse"; readonly status: StatusCode; readonly text: string };

export type Handler = (request: Request) => Verdict | Promise<Verdict>;

type Message = ProcessingRequest["request"];
type Answer = NonNullable<MessageInitShape<typeof ProcessingResponseSchema>["response"]>;

const maxBodyBytes = 1024 * 1024;

export async function serve(address: string, handle: Handler): Promise<Server> {
  const server = new Server();
  server.register(
    `/${ExternalProcessor.typeName}/${ExternalProcessor.method.process.name}`,
    (stream: ServerDuplexStream<Message, Answer>) => void answer(stream, handle),
    (response: Answer) =>
      Buffer.from(toBinary(ProcessingResponseSchema, create(ProcessingResponseSchema, { response }))),
    (bytes) => fromBinary(ProcessingRequestSchema, bytes).request,
    "bidi",
  );
  await promisify(server.bindAsync.bind(server))(address, ServerCredentials.createInsecure());
  return server;
}

/** Envoy opens a stream for each HTTP request. */
async function answer(stream: ServerDuplexStream<Message, Answer>, handle: Handler): Promise<void> {
  try {
    for (const each of await answersTo(stream.iterator({ destroyOnReturn: false }), handle)) stream.write(each);
    stream.resume().end();
  } catch (error) {
    if (stream.cancelled) return;
    // If the stream just ended, Envoy would let the request pass. After an error, it returns 503.
    console.error(error);
    stream.emit("error", { code: status.INTERNAL });
  }
}

async function answersTo(messages: AsyncIterable<Message>, handle: Handler): Promise<Answer[]> {
  const headers: Record<string, string> = {};
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const { case: kind, value } of messages) {
    if (kind === "requestHeaders") {
      for (const { key, rawValue } of value.headers?.headers ?? []) headers[key] = Buffer.from(rawValue).toString();
      if ("upgrade" in headers) return [refusal(400, "an upgrade has no end to wait for")];
    } else if (kind === "requestBody") {
      chunks.push(value.body);
      bytes += value.body.length;
      if (bytes > maxBodyBytes) return [refusal(413, "the body is too large")];
    } else if (kind !== "requestTrailers") throw new Error(`unexpected message: ${kind}`);
    if (kind !== "requestTrailers" && !value.endOfStream) continue;

    const body = Buffer.concat(chunks);
    const verdict = await handle({ headers, body });
    if (verdict.kind === "refuse") return [refusal(verdict.status, verdict.text)];
    const answers = [withHeaders(verdict.setHeaders)];
    if (chunks.length > 0) answers.push(withBody(body, kind === "requestBody"));
    if (kind === "requestTrailers") answers.push({ case: "requestTrailers", value: {} });
    return answers;
  }
  return [refusal(400, "the request is incomplete")];
}

const refusal = (code: StatusCode, text: string): Answer => ({
  case: "immediateResponse",
  value: { status: { code }, body: Buffer.from(`${text}\n`) },
});

function withHeaders(headers: Readonly<Record<string, string>>): Answer {
  const setHeaders = Object.entries(headers).map(([key, value]) => ({
    header: { key, rawValue: Buffer.from(value) },
    appendAction: Action.OVERWRITE_IF_EXISTS_OR_ADD,
  }));
  return { case: "requestHeaders", value: { response: { headerMutation: { setHeaders } } } };
}

const withBody = (body: Buffer, endOfStream: boolean): Answer => ({
  case: "requestBody",
  value: { response: { bodyMutation: { mutation: { case: "streamedResponse", value: { body, endOfStream } } } } },
});
