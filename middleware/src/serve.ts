import { once } from "node:events";
import { createServer, type IncomingHttpHeaders, type ServerHttp2Session, type ServerHttp2Stream } from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { middlewareDefaults, skipsHeaders } from "@gatewright/crd-types/internal";
import {
  ProcessingRequestSchema,
  ProcessingResponseSchema,
} from "@gatewright/crd-types/proto/envoy/service/ext_proc/v3/external_processor_pb";
import { Call } from "./call.ts";
import { Failure, formatError, printable, statusOf } from "./failure.ts";
import { createReader, createWriter, grpcStatus } from "./grpc.ts";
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
   * Gets one line for each request that fails.
   * @default - standard error
   */
  readonly log?: (line: string) => void;
};

export type MiddlewareServer = {
  readonly port: number;
  /** Stops taking requests, and waits for those in progress. */
  readonly close: () => Promise<void>;
};

// Envoy resets each call, and Node would drop a connection that Envoy does not renew after 1,000 resets. Bodies wait
// in the session's memory, beyond whose limit Node refuses calls. Without these limits, only Envoys may reach the port.
const unlimited = { streamResetBurst: 1e9, streamResetRate: 1e9, maxSessionMemory: 2 ** 20 };

/**
 * Serves a middleware as Envoy's external processor, with gRPC's health check on the same port. After SIGTERM, it
 * finishes the requests in progress, and ends the process.
 */
export async function serve(middleware: Middleware, options: ServeOptions = {}): Promise<MiddlewareServer> {
  const { port = middlewareDefaults.port, host, shutdownDelayMs = 5_000, log = logToStderr } = options;
  const complete = withDefaults(middleware);
  const sessions = new Set<ServerHttp2Session>();
  let isEnding = false;

  const server = createServer(unlimited);
  server.on("session", (session) => sessions.add(session.on("close", () => sessions.delete(session))));
  server.on("stream", (stream: ServerHttp2Stream, headers) => {
    // An error closes the stream, which ends its call.
    stream.on("error", () => undefined);
    if (stream.closed) return;
    if (headers[":path"] === processPath) return serveCall(complete, stream, headers, log);
    const writer = createWriter(stream);
    if (headers[":path"] !== healthPath) return writer.end(grpcStatus.unimplemented);
    void writer.write(isEnding ? notServing : serving);
    writer.end(grpcStatus.ok);
  });
  await once(server.listen(port, host), "listening");

  async function close(): Promise<void> {
    if (drains.delete(drain) && drains.size === 0) process.off("SIGTERM", drainAll);
    const closed = new Promise((resolve) => server.close(resolve));
    for (const session of sessions) session.close();
    await closed;
  }
  async function drain(): Promise<void> {
    isEnding = true;
    await sleep(shutdownDelayMs);
    await close();
  }
  if (drains.add(drain).size === 1) process.on("SIGTERM", drainAll);
  const address = server.address();
  return { port: typeof address === "object" && address ? address.port : port, close };
}

/** A process can have several servers, and ends after the last. */
const drains = new Set<() => Promise<void>>();
const drainAll = (): void => void Promise.all([...drains].map((drain) => drain())).then(() => process.exit());

const processPath = "/envoy.service.ext_proc.v3.ExternalProcessor/Process";
const healthPath = "/grpc.health.v1.Health/Check";
/** The two values of `grpc.health.v1.HealthCheckResponse`. */
const [serving, notServing] = [Uint8Array.of(8, 1), Uint8Array.of(8, 2)];

const logToStderr = (line: string): void => void process.stderr.write(`${line}\n`);

function serveCall(
  middleware: Required<Middleware>,
  stream: ServerHttp2Stream,
  metadata: IncomingHttpHeaders,
  log: (line: string) => void,
): void {
  const writer = createWriter(stream);
  const call = new Call(middleware, {
    skipsHeaders: skipsHeaders.key in metadata,
    pause: () => stream.pause(),
    resume: () => stream.resume(),
    send: (response) =>
      writer.write(toBinary(ProcessingResponseSchema, create(ProcessingResponseSchema, { response }))),
    end: (hasFailed) => writer.end(hasFailed ? grpcStatus.internal : grpcStatus.ok),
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
