import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import type { Logger } from "../../core/lib/index.ts";

export type DashboardHandler = (request: IncomingMessage, response: ServerResponse, url: URL) => Promise<void>;

/** Ends a request with a status, and a message for the user. */
export class HttpError extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/**
 * The limit for a request's headers. It is high, because a question for `explain` travels in the URL, and may be a long
 * curl command.
 */
export const maxHeaderSize = 256 * 1024;

const securityHeaders = new Map(
  Object.entries({
    "content-security-policy": [
      "default-src 'none'",
      "script-src 'self'",
      "style-src 'self'",
      "connect-src 'self'",
      "base-uri 'none'",
      "form-action 'none'",
      "frame-ancestors 'none'",
      "require-trusted-types-for 'script'",
      "trusted-types 'none'",
    ].join("; "),
    "cross-origin-opener-policy": "same-origin",
    "cross-origin-resource-policy": "same-origin",
    "referrer-policy": "no-referrer",
    "x-content-type-options": "nosniff",
    "cache-control": "no-store",
  }),
);

/**
 * Calls `handle` only for GET and HEAD requests that are addressed to one of `hostnames`, and that do not come from
 * another site's page.
 */
export function sameOriginListener(
  hostnames: readonly string[],
  logger: Logger,
  handle: DashboardHandler,
): RequestListener {
  async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { host = "", upgrade, origin, "sec-fetch-site": site = "none", "sec-fetch-dest": dest } = request.headers;
    // Other host names are refused to prevent DNS rebinding. The port is not checked, since a tunnel such as `ssh -L`
    // may change it.
    if (!hostnames.includes(host.replace(/:\d+$/, ""))) throw new HttpError(421, "unknown host");
    if ((request.method !== "GET" && request.method !== "HEAD") || upgrade !== undefined) {
      response.setHeader("allow", "GET, HEAD");
      throw new HttpError(405, "the dashboard is read-only");
    }
    const url = request.url?.startsWith("/") ? URL.parse(`http://${host}${request.url}`) : undefined;
    if (!url) throw new HttpError(400, "malformed URL");
    const isSameOrigin =
      ["none", "same-origin"].includes(site) && (origin === undefined || URL.parse(origin)?.host === host);
    // Another origin may open the page itself, which has no data: the link may be clicked in a terminal that runs in a
    // browser.
    if (!isSameOrigin && !(dest === "document" && url.pathname === "/")) throw new HttpError(403, "foreign origin");
    await handle(request, response, url);
  }

  return (request, response) => {
    response.setHeaders(securityHeaders);
    serve(request, response).catch((error: unknown) => {
      const isExpected = error instanceof HttpError;
      if (!isExpected && !isHangUp(error)) logger.error({ err: error }, "a request to the dashboard failed");
      if (response.headersSent) return void response.destroy();
      const { status, message } = isExpected ? error : { status: 500, message: "internal error: see the log" };
      if (status === 401) response.setHeader("www-authenticate", "Bearer");
      response.writeHead(status, { "content-type": "text/plain; charset=utf-8" }).end(`${message}\n`);
    });
  };
}

const isHangUp = (error: unknown): boolean =>
  error instanceof Error &&
  "code" in error &&
  ["ERR_STREAM_PREMATURE_CLOSE", "ERR_STREAM_UNABLE_TO_PIPE", "ECONNRESET"].includes(String(error.code));

/** The bearer token in an `Authorization` header; empty if it has none. */
export const bearerToken = (authorization: unknown): string => /^Bearer (\S+)$/i.exec(String(authorization))?.[1] ?? "";

export function sendJson(response: ServerResponse, value: unknown): void {
  response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(value));
}
