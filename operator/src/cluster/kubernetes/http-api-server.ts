// The HTTP client for the Kubernetes API server: requests, watch streams, timeouts and renewal of credentials.
import http, { type ClientRequest, type IncomingMessage } from "node:http";
import https from "node:https";
import { setImmediate } from "node:timers/promises";
import { createSecureContext } from "node:tls";
import { urlToHttpOptions } from "node:url";
import { deepEqual, type Logger, messageOf } from "../../core/lib/index.ts";
import { type ApiRequest, type ApiResponse, type ApiServer, ApiUnreachableError } from "./api-server.ts";
import type { CredentialSource, RequestCredentials, TlsSettings } from "./credentials.ts";
import { createLineSplitter } from "./split-lines.ts";

export type HttpApiServerOptions = {
  /** The server's URL; its path precedes that of each request. */
  readonly server: string;
  readonly credentials: CredentialSource;
  readonly logger: Logger;
};

const defaultTimeoutMs = 30_000;
/** How long an idle connection is kept: less than the idle timeouts of load balancers and API servers. */
const idleMs = 30_000;
/** How long lines of a stream may be processed before the event loop runs other work. */
const maxBlockingMs = 4;

/** A pending request. It has no AbortController, whose listeners are costly for small requests. */
type PendingRequest = {
  sent?: ClientRequest;
  /** Why the call was aborted. */
  failure?: ApiUnreachableError;
  /** Aborted by us, so the server does not count as unreachable. */
  isCancelled?: boolean;
  readonly timer: NodeJS.Timeout;
};

function abort(call: PendingRequest, failure: ApiUnreachableError): void {
  call.failure ??= failure;
  call.sent?.destroy(failure);
}

function cancel(call: PendingRequest, message: string): void {
  call.isCancelled = true;
  abort(call, new ApiUnreachableError(message));
}

/** Speaks HTTP/1.1 over keep-alive connections, one for each pending request, so that a watch does not block others. */
export function createHttpApiServer({ server, credentials, logger }: HttpApiServerOptions): ApiServer {
  const url = new URL(server);
  const address = server.replace(/\/+$/, "");
  const prefix = url.pathname.replace(/\/+$/, "");
  const protocol = url.protocol === "http:" ? http : https;
  const { hostname, port } = urlToHttpOptions(url);
  const calls = new Set<PendingRequest>();
  const beginRequest = createReachabilityLogger(logger);
  let agent: http.Agent | undefined;
  let agentTls: TlsSettings | undefined;
  let isClosed = false;

  function agentFor(requestCredentials: RequestCredentials): http.Agent {
    if (requestCredentials.agent !== undefined) return requestCredentials.agent;
    // New TLS settings need a new agent. The old one is not destroyed: it finishes its requests, and its idle
    // connections time out.
    if (agent === undefined || !deepEqual(agentTls, requestCredentials.tls)) {
      const options = { keepAlive: true, timeout: idleMs, scheduling: "lifo" as const };
      agent =
        url.protocol === "http:"
          ? new http.Agent(options)
          : new https.Agent({ ...options, ...withSecureContext(requestCredentials.tls) });
    }
    agentTls = requestCredentials.tls;
    return agent;
  }

  /** Runs one request; every failure rejects with `ApiUnreachableError`. */
  async function runRequest(
    request: ApiRequest,
    timeoutText: "no data" | "no complete response",
    consume: (response: IncomingMessage, call: PendingRequest) => Promise<ApiResponse>,
  ): Promise<ApiResponse> {
    if (isClosed) throw new ApiUnreachableError(`the connection to ${address} is closed`);
    const { signal, timeoutMs = defaultTimeoutMs } = request;
    const onTimeout = () =>
      abort(call, toUnreachableError(address, new Error(`${timeoutText} for ${timeoutMs / 1_000} s`)));
    const onAbort = () => cancel(call, `a request to ${address} was cancelled`);
    const call: PendingRequest = { timer: setTimeout(onTimeout, timeoutMs) };
    if (signal?.aborted) onAbort();
    else signal?.addEventListener("abort", onAbort);
    calls.add(call);
    try {
      const requestCredentials = await credentials.current();
      const response = await send(request, requestCredentials, call);
      if (response.statusCode !== 401) return await consume(response, call);
      // The token may have been rotated meanwhile: try again if there is a newer one.
      const refusal = await readResponse(response, call);
      const renewed = await credentials.current(requestCredentials);
      if (deepEqual(renewed.headers, requestCredentials.headers) && deepEqual(renewed.tls, requestCredentials.tls))
        return refusal;
      return await consume(await send(request, renewed, call), call);
    } catch (error) {
      if (error instanceof ConsumerFailure) throw error.cause;
      throw toUnreachableError(address, call.failure ?? error);
    } finally {
      clearTimeout(call.timer);
      signal?.removeEventListener("abort", onAbort);
      calls.delete(call);
    }
  }

  async function send(
    request: ApiRequest,
    requestCredentials: RequestCredentials,
    call: PendingRequest,
  ): Promise<IncomingMessage> {
    const body = request.body === undefined ? undefined : JSON.stringify(request.body);
    const attempt = () =>
      new Promise<IncomingMessage>((resolve, reject) => {
        if (call.failure !== undefined) throw call.failure;
        const sent: ClientRequest = protocol.request({
          hostname,
          port,
          method: request.method,
          path: `${prefix}${request.path}${formatQuery(request.query)}`,
          agent: agentFor(requestCredentials),
          headers: {
            accept: request.accept ?? "application/json",
            "user-agent": "gatewright",
            ...(body !== undefined && {
              "content-type": request.contentType ?? "application/json",
              "content-length": Buffer.byteLength(body),
            }),
            ...requestCredentials.headers,
          },
        });
        call.sent = sent;
        sent.on("response", resolve);
        sent.on("error", (error) => {
          const isStale = sent.reusedSocket && call.failure === undefined;
          reject(isStale ? new StaleConnection(error.message, { cause: error }) : error);
        });
        sent.end(body);
      });
    const reachability = beginRequest();
    try {
      const response = await retryStale(attempt, request.method === "GET");
      reachability.responded();
      return response;
    } catch (error) {
      if (!call.isCancelled) reachability.failed(toUnreachableError(address, call.failure ?? error).message);
      throw error;
    }
  }

  return {
    address,
    request: (request) =>
      runRequest(request, "no complete response", (response, call) => readResponse(response, call, request.parse)),
    stream: (request, onLine, onOpen) =>
      runRequest(request, "no data", async (response, call) => {
        if (!isOk(response)) return await readResponse(response, call);
        onOpen?.();
        await readLines(response, call, onLine);
        return { status: response.statusCode ?? 0, body: undefined };
      }),
    close: () => {
      isClosed = true;
      for (const call of calls) cancel(call, `the connection to ${address} is closed`);
      agent?.destroy();
    },
  };
}

/** Without a ready secure context, the agent parses the certificates for each connection. */
const withSecureContext = ({ ca, cert, key, ...others }: TlsSettings): https.AgentOptions => ({
  ...others,
  secureContext: createSecureContext({ ca, cert, key }),
});

/** An error on a reused connection: the server may have closed it just before the request. */
class StaleConnection extends Error {}

/** Carries what `onLine` threw past the handling of connection errors. */
class ConsumerFailure extends Error {}

/**
 * Repeats a read that has failed on a stale connection. A write is not repeated, since the server may have processed
 * it.
 */
async function retryStale<T>(attempt: () => Promise<T>, isRead: boolean): Promise<T> {
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (!(error instanceof StaleConnection)) throw error;
      if (!isRead) throw error.cause;
    }
  }
}

const isOk = ({ statusCode = 0 }: IncomingMessage): boolean => statusCode >= 200 && statusCode < 300;

async function readResponse(
  response: IncomingMessage,
  call: PendingRequest,
  parse?: ApiRequest["parse"],
): Promise<ApiResponse> {
  const chunks: Buffer[] = [];
  // Reads by event listeners, which cost much less than the async iterator of `for await`.
  await new Promise((resolve, reject) => {
    if (response.destroyed) reject(response.errored ?? new Error("aborted"));
    response.on("data", (chunk: Buffer) => chunks.push(chunk));
    response.on("end", resolve).on("error", reject);
  });
  // An aborted response may emit `end` although its rest was discarded, so check for an abort.
  if (call.failure !== undefined) throw call.failure;
  const bytes = Buffer.concat(chunks);
  const retryAfterMs = parseRetryAfter(response.headers["retry-after"]);
  return {
    status: response.statusCode ?? 0,
    body: parseBody(bytes.toString(), parse),
    bytes: bytes.length,
    ...(retryAfterMs !== undefined && { retryAfterMs }),
  };
}

async function readLines(
  response: AsyncIterable<Buffer>,
  call: PendingRequest,
  onLine: (line: string) => void,
): Promise<void> {
  const split = createLineSplitter();
  let busyMs = 0;
  for await (const chunk of response) {
    call.timer.refresh();
    for (const line of split(chunk)) {
      if (call.failure !== undefined) throw call.failure;
      const began = performance.now();
      try {
        onLine(line);
      } catch (error) {
        throw new ConsumerFailure(messageOf(error), { cause: error });
      }
      busyMs += performance.now() - began;
      if (busyMs < maxBlockingMs) continue;
      // During a burst, other work runs while the rest waits in the socket.
      await setImmediate();
      busyMs = 0;
    }
  }
}

function parseBody(text: string, parse: ApiRequest["parse"] = JSON.parse): unknown {
  if (text === "") return undefined;
  try {
    return parse(text);
  } catch {
    return text;
  }
}

/**
 * Reads a `Retry-After` header, which is a number of seconds or a date:
 * https://www.rfc-editor.org/rfc/rfc9110#field.retry-after
 */
function parseRetryAfter(value: string | undefined): number | undefined {
  if (value === undefined) return undefined;
  const ms = /^\d+$/.test(value) ? Number(value) * 1_000 : Date.parse(value) - Date.now();
  return Number.isNaN(ms) ? undefined : Math.max(0, ms);
}

function formatQuery(query: ApiRequest["query"] = {}): string {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) if (value !== undefined) parameters.set(name, String(value));
  return parameters.size === 0 ? "" : `?${parameters.toString()}`;
}

type ReachabilityProbe = { readonly responded: () => void; readonly failed: (message: string) => void };

/**
 * Logs once when the server becomes unreachable and once when it is reachable again, whatever the number of requests.
 * Returns a function to call at the start of each request.
 */
function createReachabilityLogger(logger: Logger): () => ReachabilityProbe {
  let downSince: number | undefined;
  let responses = 0;
  return () => {
    const responsesBefore = responses;
    return {
      responded: () => {
        responses++;
        if (downSince === undefined) return;
        logger.info({ downMs: Math.round(performance.now() - downSince) }, "the API server is reachable again");
        downSince = undefined;
      },
      failed: (message) => {
        // A server that is starting or busy lets some requests time out while it serves others.
        if (downSince !== undefined || responses > responsesBefore) return;
        downSince = performance.now();
        logger.warn({}, `${message}; trying again`);
      },
    };
  };
}

const errorCodeExplanations: Readonly<Record<string, string>> = {
  ECONNREFUSED: "connection refused",
  ECONNRESET: "connection reset",
  EPIPE: "connection reset",
  ENOTFOUND: "no such host (DNS)",
  EAI_AGAIN: "its name cannot be resolved at the moment (DNS)",
  EHOSTUNREACH: "no route to host",
  ENETUNREACH: "no route to host",
  ETIMEDOUT: "timeout while connecting",
  EPROTO: "TLS error: is it an https address?",
  HPE_INVALID_CONSTANT: "not an HTTP response: is it an https address?",
  CERT_HAS_EXPIRED: "its certificate has expired",
  CERT_NOT_YET_VALID: "its certificate is not valid yet: is the clock right?",
  ERR_TLS_CERT_ALTNAME_INVALID: "its certificate is for other hostnames",
  DEPTH_ZERO_SELF_SIGNED_CERT: "the given certificate authority (CA) did not sign its certificate",
  SELF_SIGNED_CERT_IN_CHAIN: "the given certificate authority (CA) did not sign its certificate",
  UNABLE_TO_GET_ISSUER_CERT: "the given certificate authority (CA) did not sign its certificate",
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: "the given certificate authority (CA) did not sign its certificate",
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: "the given certificate authority (CA) did not sign its certificate",
  CERT_SIGNATURE_FAILURE: "the given certificate authority (CA) did not sign its certificate",
};

/** Explains a connection error by its likely cause. */
function toUnreachableError(address: string, error: unknown): ApiUnreachableError {
  if (error instanceof ApiUnreachableError) return error;
  const code = codeOf(error);
  const explanation = code === undefined ? undefined : errorCodeExplanations[code];
  const causeText = explanation === undefined ? messageOf(error) : `${explanation} (${errorDetail(code, error)})`;
  return new ApiUnreachableError(`the API server at ${address} cannot be reached: ${causeText}`, { cause: error });
}

const codeOf = (error: unknown): string | undefined =>
  error instanceof Error && "code" in error && typeof error.code === "string" ? error.code : undefined;

/** The error's code; for a certificate with other names, Node's message, which lists those names. */
const errorDetail = (code: string | undefined, error: unknown): string =>
  code === "ERR_TLS_CERT_ALTNAME_INVALID" ? messageOf(error) : (code ?? "");
