/** @module @gatewright/middleware/testing */
import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { ProcessingMode_BodySendMode as BodyMode } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_proc/v3/processing_mode_pb";
import {
  type HeaderMutation,
  ProcessingRequestSchema,
  ProcessingResponseSchema,
} from "@gatewright/crd-types/proto/envoy/service/ext_proc/v3/external_processor_pb";
import { Call } from "./call.ts";
import { type Annotations, createBackground, createContext, type LogEntry } from "./context.ts";
import { buildHeader, type Side } from "./headers.ts";
import { type Middleware, withDefaults } from "./middleware.ts";

export type TestResult = {
  /** What the client gets. */
  readonly response: Response;
  /** What the backend has got, if the handler has called `next`. */
  readonly forwarded: Request | undefined;
  /** Why the request has failed, such as an exception of the handler. `serve` would log it. */
  readonly error: unknown;
  /** The entries of `context.log`, and the failures of `context.waitUntil`. */
  readonly logged: readonly LogEntry[];
  /** The values of `context.annotate` that have reached the access log. */
  readonly annotations: Annotations;
};

/** A request or response in Envoy. `headers` has the pseudo-headers too. */
type Message = { headers: [string, string][]; chunks: Uint8Array[] | undefined };
type Sent = NonNullable<MessageInitShape<typeof ProcessingRequestSchema>["request"]>;

/**
 * Sends a request through a middleware without Envoy or a network, by the same rules as `serve`. Bodies must end.
 * It also waits for the work that the handler has passed to `waitUntil`.
 * @param backend - Default: an empty response with the status 200.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import type { Handler } from "@gatewright/middleware";
 * import { testRequest } from "@gatewright/middleware/testing";
 *
 * const handle: Handler = (request, next) =>
 *   request.headers.has("x-tenant") ? next() : new Response("Which tenant?", { status: 400 });
 * const { response, forwarded } = await testRequest({ handle }, new Request("https://shop.example.com/"));
 * assert.equal(response.status, 400);
 * assert.equal(forwarded, undefined);
 * ```
 */
export async function testRequest(
  middleware: Middleware,
  request: Request,
  backend: (request: Request) => Response | Promise<Response> = () => new Response(),
): Promise<TestResult> {
  const complete = withDefaults(middleware);
  const modeFor = (side: Side) => (complete[`${side}Body`] ? BodyMode.FULL_DUPLEX_STREAMED : BodyMode.NONE);
  const protocolConfig = { requestBodyMode: modeFor("request"), responseBodyMode: modeFor("response") };
  const ended = Promise.withResolvers<void>();
  let current: Message = { headers: [], chunks: undefined };
  let isOver = false;
  let forwarded: Request | undefined;
  let error: unknown;
  const logged: LogEntry[] = [];
  const background = createBackground();
  let [annotated, annotations]: [Annotations, Annotations] = [{}, {}];

  async function start(side: Side, pseudo: Message["headers"], message: Request | Response): Promise<void> {
    const send = (sent: Sent) => call.receive(create(ProcessingRequestSchema, { request: sent, protocolConfig }));
    const body = message.body ? new Uint8Array(await message.arrayBuffer()) : undefined;
    if (isOver) return;
    current = { headers: [...pseudo, ...message.headers], chunks: body && (complete[`${side}Body`] ? [] : [body]) };
    const headers = current.headers.map(([name, value]) => buildHeader(name, value).header);
    send({ case: `${side}Headers`, value: { headers: { headers }, endOfStream: !body } });
    if (body && complete[`${side}Body`]) send({ case: `${side}Body`, value: { body, endOfStream: true } });
  }

  async function forward(): Promise<void> {
    forwarded = new Request(request.url, { method: request.method, ...initOf(current) });
    const response = await backend(forwarded.clone());
    await start("response", [[":status", String(response.status)]], response);
  }

  const call: Call = new Call(complete, {
    skipsHeaders: false,
    declaresBodies: false,
    filter: undefined,
    contextFor: (seen) =>
      createContext(seen, {
        background,
        traceparent: request.headers.get("traceparent") ?? undefined,
        log: (entry) => void logged.push(entry),
        annotate: (all) => (annotated = all),
      }),
    pause: () => undefined,
    resume: () => undefined,
    report: (_, reported) => (error = reported),
    end() {
      isOver = true;
      ended.resolve();
    },
    send(sent) {
      annotations = annotated;
      const { response: reply } = create(ProcessingResponseSchema, { response: sent });
      if (reply.case === "immediateResponse") {
        current = { headers: [[":status", String(reply.value.status?.code)]], chunks: [reply.value.body] };
        mutate(current, reply.value.headers);
        return undefined;
      }
      if (reply.case === undefined || reply.case === "streamedImmediateResponse" || !("response" in reply.value))
        return undefined;
      const { headerMutation, bodyMutation } = reply.value.response ?? {};
      const change = bodyMutation?.mutation;
      const isStreamed = complete.requestBody && current.chunks !== undefined;
      mutate(current, headerMutation);
      if (change?.case === "body") current.chunks = [change.value];
      if (change?.case === "streamedResponse") current.chunks?.push(change.value.body);
      const isLast = change?.case === "streamedResponse" ? change.value.endOfStream : !isStreamed;
      if (reply.case.startsWith("request") && isLast) forward().catch(ended.reject);
      return undefined;
    },
  });

  const { protocol, host, pathname, search } = new URL(request.url);
  const target = { ":method": request.method, ":scheme": protocol.slice(0, -1), ":authority": host };
  await start("request", Object.entries({ ...target, ":path": pathname + search }), request);
  await ended.promise.finally(() => call.cancel());
  await background.settled();
  const status = Number(current.headers.find(([name]) => name === ":status")?.[1]);
  const { body, headers } = initOf(current);
  return {
    response: new Response([204, 205, 304].includes(status) ? null : body, { status, headers }),
    forwarded,
    error,
    logged,
    annotations,
  };
}

const initOf = ({ headers, chunks }: Message) => ({
  headers: headers.filter(([name]) => !name.startsWith(":")),
  body: chunks ? Buffer.concat(chunks) : null,
});

function mutate(message: Message, mutation: HeaderMutation | undefined): void {
  const remove = (key: string) => (message.headers = message.headers.filter(([name]) => name !== key));
  mutation?.removeHeaders.forEach(remove);
  for (const { header, append } of mutation?.setHeaders ?? []) {
    if (!header) continue;
    if (!append) remove(header.key);
    message.headers.push([header.key, Buffer.from(header.rawValue).toString("latin1")]);
  }
}
