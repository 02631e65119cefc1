import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { ServerCredentials } from "../../cluster/identity/index.ts";
import type { Clock, Logger } from "../../core/lib/index.ts";
import type { Reviewer } from "./reviewer.ts";

export type AdmissionServerOptions = {
  readonly credentials: ServerCredentials;
  readonly reviewer: Pick<Reviewer, "review">;
  readonly logger: Logger;
  readonly clock: Clock;
  /** Called with each review that got a response, or failed. */
  readonly onReviewed?: (kind: string, outcome: ReviewOutcome, durationMs: number) => void;
};

export type ReviewOutcome = "allowed" | "refused" | "failed";

export type AdmissionServer = {
  /** Rejects if the port cannot be bound. Resolves to the port. */
  readonly listen: (port: number) => Promise<number>;
  /** Keeps serving for `graceMs`, and closes each connection after its response. */
  readonly close: (graceMs: number) => Promise<void>;
};

export const reviewPath = "/validate";

/** The API server stores no object above 1.5 MiB, and a review has at most two objects. */
const maxBodyBytes = 8 * 1024 * 1024;
/** The limit for all pending requests together; beyond it, clients are asked to retry. */
const maxBufferedBytes = 32 * 1024 * 1024;
const maxConnections = 256;
/**
 * How long we keep idle connections: longer than the API server's 90 seconds. If we closed first, a request could be in
 * flight. https://github.com/kubernetes/apimachinery/blob/v0.37.2/pkg/util/net/http.go
 */
const keepAliveMs = 150_000;
const requestTimeoutMs = 15_000;

type WebhookResponse = { readonly status: number; readonly body: string; readonly isJson?: true };

/** Serves the webhook: TLS without client certificates, since API servers have none for it. It reveals nothing and changes nothing. */
export function createAdmissionServer(options: AdmissionServerOptions): AdmissionServer {
  const { credentials, reviewer, logger, clock, onReviewed } = options;
  const server = createServer(tlsContextOf(credentials), (request, response) => {
    void respond(request)
      .catch((error: unknown): WebhookResponse => {
        logger.error({ err: error }, "an object could not be validated");
        return { status: 500, body: "the object could not be validated: see the log of the operator" };
      })
      .then(({ status, body, isJson }) => finish(response, status, body, isJson));
  });
  server.keepAliveTimeout = keepAliveMs;
  server.headersTimeout = requestTimeoutMs;
  server.requestTimeout = requestTimeoutMs;
  server.maxConnections = maxConnections;
  server.on("tlsClientError", (error) => logger.debug({ err: error }, "a TLS handshake with the webhook failed"));
  const stopListening = credentials.onChange(() => server.setSecureContext(tlsContextOf(credentials)));
  let bufferedBytes = 0;
  let isClosing = false;

  function finish(response: ServerResponse, status: number, body: string, isJson = false): void {
    response.writeHead(status, {
      "content-type": isJson ? "application/json" : "text/plain; charset=utf-8",
      // Close the connection during shutdown, so that the next request goes to another replica. Also close it if the
      // request's body was not read to its end, which makes the connection unusable.
      ...((isClosing || !response.req.complete) && { connection: "close" }),
    });
    response.end(isJson ? body : `${body}\n`);
  }

  async function respond(request: IncomingMessage): Promise<WebhookResponse> {
    if ((request.url ?? "").split("?")[0] !== reviewPath) return { status: 404, body: "not found" };
    if (request.method !== "POST") return { status: 405, body: "only POST" };
    const startMs = performance.now();
    const chunks: Buffer[] = [];
    let size = 0;
    try {
      for await (const chunk of request as AsyncIterable<Buffer>) {
        size += chunk.length;
        bufferedBytes += chunk.length;
        if (size > maxBodyBytes) return { status: 413, body: `a review cannot have more than ${maxBodyBytes} bytes` };
        if (bufferedBytes > maxBufferedBytes) return { status: 429, body: "too many large objects at once: try again" };
        chunks.push(chunk);
      }
      return await validate(Buffer.concat(chunks), startMs);
    } finally {
      bufferedBytes -= size;
    }
  }

  async function validate(text: Buffer, startMs: number): Promise<WebhookResponse> {
    const record = (kind: string, outcome: ReviewOutcome) => onReviewed?.(kind, outcome, performance.now() - startMs);
    try {
      const reviewed = await reviewer.review(text);
      if (reviewed === undefined) return { status: 400, body: "it must be an AdmissionReview of admission.k8s.io/v1" };
      record(reviewed.kind ?? "", reviewed.outcome);
      return { status: 200, body: JSON.stringify(reviewed.answer), isJson: true };
    } catch (error) {
      record("", "failed");
      throw error;
    }
  }

  return {
    listen: async (port) => {
      server.listen(port);
      await once(server, "listening");
      const address = server.address();
      return typeof address === "object" && address !== null ? address.port : port;
    },
    close: async (graceMs) => {
      isClosing = true;
      stopListening();
      if (!server.listening) return;
      await new Promise<void>((done) => clock.after(graceMs, done));
      const closed = once(server, "close");
      // Waits for pending responses.
      server.close();
      clock.after(graceMs, () => server.closeAllConnections());
      await closed;
    },
  };
}

function tlsContextOf(credentials: ServerCredentials) {
  const { certificate, privateKey } = credentials.material();
  return { cert: certificate, key: privateKey.reveal() };
}
