import { once } from "node:events";
import { createServer, type IncomingHttpHeaders, type ServerHttp2Session, type ServerHttp2Stream } from "node:http2";
import type { Server } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { middlewareDefaults, processorLog, skipsHeaders } from "@gatewright/crd-types/internal";
import {
  ProcessingRequestSchema,
  ProcessingResponseSchema,
} from "@gatewright/crd-types/proto/envoy/service/ext_proc/v3/external_processor_pb";
import { Call } from "./call.ts";
import { type Annotations, type Background, createBackground, createContext, formatEntry } from "./context.ts";
import { Failure, formatError, printable, statusOf } from "./failure.ts";
import { createReader, createWriter, grpcStatus } from "./grpc.ts";
import { observeCall, serveMetrics } from "./metrics.ts";
import { type Middleware, withDefaults } from "./middleware.ts";

export type ServeOptions = {
  /** @default 9002 */
  readonly port?: number;
  /** @default - all addresses */
  readonly host?: string;
  /**
   * How long the server still takes requests after SIGTERM, because Envoys learn only later that its pod is ending.
   * @default 5 seconds
   */
  readonly shutdownDelayMs?: number;
  /**
   * Gets one line for each request that fails, and one for each `context.log`.
   * @default - standard error
   */
  readonly log?: (line: string) => void;
  /**
   * Names the handler in its metrics, and in the lines of `context.log`.
   * @default "middleware"
   */
  readonly name?: string;
  /**
   * A port for Prometheus, with the metrics of all handlers of this process.
   * @default - none
   */
  readonly metricsPort?: number;
};

export type MiddlewareServer = {
  readonly port: number;
  readonly metricsPort: number | undefined;
  /** Stops taking requests, and waits for those in progress and for the work of `waitUntil`. */
  readonly close: () => Promise<void>;
};

// Envoy resets each call, and Node would drop a connection that Envoy does not renew after 1,000 resets. Bodies wait
// in the session's memory, beyond whose limit Node refuses calls. Without these limits, only Envoys may reach the port.
const unlimited = { streamResetBurst: 1e9, streamResetRate: 1e9, maxSessionMemory: 2 ** 20 };

/**
 * Serves a middleware as Envoy's external processor, with gRPC's health check on the same port. After SIGTERM, it
 * finishes the requests in progress, and ends the process. A promise that fails unawaited is logged, and ends nothing.
 *
 * @example
 * ```ts
 * import { serve } from "@gatewright/middleware";
 *
 * await serve({
 *   handle(request, next) {
 *     return request.headers.has("x-tenant") ? next() : new Response("Which tenant?", { status: 400 });
 *   },
 * });
 * ```
 */
export const serve = (middleware: Middleware, options: ServeOptions = {}): Promise<MiddlewareServer> =>
  startServer(middleware, options, "handler");

type Served = Required<Pick<ServeOptions, "name" | "log">> & {
  readonly middleware: Required<Middleware>;
  readonly declarer: "handler" | "filter";
  readonly background: Background;
};

/** `declarer` says which bodies the handler gets. */
export async function startServer(
  middleware: Middleware,
  options: ServeOptions,
  declarer: Served["declarer"],
): Promise<MiddlewareServer> {
  const {
    port = middlewareDefaults.port,
    host,
    shutdownDelayMs = 5_000,
    log = logToStderr,
    name = "middleware",
  } = options;
  const served = { middleware: withDefaults(middleware), declarer, name, log, background: createBackground() };
  const sessions = new Set<ServerHttp2Session>();
  let isEnding = false;

  const server = createServer(unlimited);
  server.on("session", (session) => sessions.add(session.on("close", () => sessions.delete(session))));
  server.on("stream", (stream: ServerHttp2Stream, headers) => {
    // An error closes the stream, which ends its call.
    stream.on("error", () => undefined);
    if (stream.closed) return;
    if (headers[":path"] === processPath) return serveCall(served, stream, headers);
    const writer = createWriter(stream);
    if (headers[":path"] !== healthPath) return writer.end(grpcStatus.unimplemented);
    void writer.write(isEnding ? notServing : serving);
    writer.end(grpcStatus.ok);
  });
  await once(server.listen(port, host), "listening");
  const metrics = options.metricsPort === undefined ? undefined : await serveMetrics(options.metricsPort, host);

  async function close(): Promise<void> {
    if (drains.delete(drain) && drains.size === 0)
      process.off("SIGTERM", drainAll).off("unhandledRejection", logRejection);
    const closed = new Promise((resolve) => server.close(resolve));
    for (const session of sessions) session.close();
    await closed;
    await served.background.settled();
    metrics?.close().closeAllConnections();
  }
  async function drain(): Promise<void> {
    isEnding = true;
    await sleep(shutdownDelayMs);
    await close();
  }
  if (drains.add(drain).size === 1) process.on("SIGTERM", drainAll).on("unhandledRejection", logRejection);
  return { port: portOf(server), metricsPort: metrics && portOf(metrics), close };
}

function portOf(server: Server): number {
  const address = server.address();
  return typeof address === "object" && address ? address.port : 0;
}

/** A process can have several servers, and ends after the last. */
const drains = new Set<() => Promise<void>>();
const drainAll = (): void => void Promise.all([...drains].map((drain) => drain())).then(() => process.exit());

const processPath = "/envoy.service.ext_proc.v3.ExternalProcessor/Process";
const healthPath = "/grpc.health.v1.Health/Check";
/** The two values of `grpc.health.v1.HealthCheckResponse`. */
const [serving, notServing] = [Uint8Array.of(8, 1), Uint8Array.of(8, 2)];

export const logToStderr = (line: string): void => void process.stderr.write(`${line}\n`);
/** By default, Node would end the process, and with it all requests in progress. */
const logRejection = (error: unknown): void =>
  logToStderr(printable(`nothing awaits a promise in which ${formatError(error)}`));

function serveCall(served: Served, stream: ServerHttp2Stream, metadata: IncomingHttpHeaders): void {
  const { middleware, name, log, background } = served;
  const filter = metadata[processorLog.filterKey]?.toString();
  const writer = createWriter(stream);
  let unsent: Annotations | undefined;
  const call = new Call(middleware, {
    skipsHeaders: skipsHeaders.key in metadata,
    declaresBodies: served.declarer === "filter",
    filter,
    contextFor: (request) =>
      createContext(request, {
        background,
        // The request's headers get theirs only after all filters.
        traceparent: metadata["traceparent"]?.toString(),
        log: (entry) => log(formatEntry({ ...entry, handler: name })),
        annotate: (all) => (unsent = all),
      }),
    pause: () => stream.pause(),
    resume: () => stream.resume(),
    send(response) {
      const values = unsent && filter && { dynamicMetadata: { [processorLog.namespace]: { [filter]: unsent } } };
      unsent = undefined;
      return writer.write(
        toBinary(ProcessingResponseSchema, create(ProcessingResponseSchema, { response, ...values })),
      );
    },
    end(outcome, heldMs) {
      observeCall(name, outcome, heldMs);
      writer.end(outcome === "failed" ? grpcStatus.internal : grpcStatus.ok);
    },
    report: (request, error) => log(printable(`${statusOf(error)} for ${request}: ${formatError(error)}`)),
  });
  const read = createReader((bytes) => {
    try {
      call.receive(fromBinary(ProcessingRequestSchema, bytes));
    } catch (error) {
      call.fail(new Failure(503, `cannot read Envoy's message: ${String(error)}`));
    }
  });
  const cancel = () => call.cancel();
  // A paused stream emits only `aborted` when Envoy resets it.
  stream.on("data", read).on("end", cancel).on("aborted", cancel).on("close", cancel);
}
