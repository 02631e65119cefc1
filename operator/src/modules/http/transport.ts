// Sends one HTTP request to addresses that were already checked, directly or through a forward proxy.
import { request as httpRequest, type ClientRequest, type IncomingHttpHeaders, type IncomingMessage } from "node:http";
import { request as httpsRequest } from "node:https";
import { isIP, type LookupFunction, type Socket } from "node:net";
import { Duplex, type Readable } from "node:stream";
import { setTimeout } from "node:timers/promises";
import { connect, type ConnectionOptions, type SecureContext } from "node:tls";
import { type ForwardProxy, hostAndPortOf, messageOf } from "../../core/lib/index.ts";
import { proxyAdvice, type ResolvedDestination } from "./destination.ts";

export type ServerTls = Pick<
  ConnectionOptions,
  "servername" | "rejectUnauthorized" | "secureContext" | "checkServerIdentity"
>;

export type HttpRequest = ResolvedDestination & {
  readonly url: URL;
  readonly method: "GET" | "HEAD" | "POST" | "PUT";
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array;
  /** The trusted CAs. Undefined: those of the system. */
  readonly trust: SecureContext | undefined;
  /** Skips certificate verification. */
  readonly isInsecure: boolean;
  /** Takes precedence over `trust` and `isInsecure`. */
  readonly tls?: ServerTls;
  /** The idle timeout of the request. */
  readonly stallMs: number;
  readonly signal: AbortSignal;
};

export type HttpResponse = {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** The response's body. The caller must read or destroy it. */
  readonly body: Readable;
  /** Where redirects have led. Undefined: there were none. */
  readonly url?: URL;
};

/** Sends one request without following redirects. */
export type Transport = (request: HttpRequest) => Promise<HttpResponse>;

export const sendRequest: Transport = async (request) => {
  const { url, method, headers, signal, addresses, proxy } = request;
  const isTls = url.protocol === "https:";
  const open = isTls ? httpsRequest : httpRequest;
  const tls = {
    rejectUnauthorized: !request.isInsecure,
    ...(request.trust && { secureContext: request.trust }),
    ...request.tls,
  };
  if (proxy === undefined)
    return sendAndAwaitResponse(
      open(url, { method, headers, signal, agent: false, lookup: pinnedLookup(addresses), ...tls }),
      request,
    );
  const rethrowAsProxyError = (error: unknown): never => {
    throw new Error(`forward proxy ${proxy.hostname}:${proxy.port}: ${messageOf(error)}`);
  };
  // Most proxies tunnel only to port 443, so plain HTTP uses a tunnel only if we must choose the address.
  if (!isTls && addresses.length === 0) return sendThroughProxy(proxy, request).catch(rethrowAsProxyError);
  const socket = await openTunnel(proxy, request).catch(rethrowAsProxyError);
  // Node fails a request whose socket has unread bytes, which a quick server's part of the TLS handshake would be. It
  // cannot look for them through a plain stream.
  // @ts-expect-error -- Node takes a pair of its own streams, but its types lack that form.
  const asStream = () => Duplex.from({ readable: socket, writable: socket });
  const createConnection = () =>
    isTls ? connect({ socket: asStream(), ...tlsNamesOf(hostAndPortOf(url).hostname), ...tls }) : socket;
  return sendAndAwaitResponse(
    open(url, { method, headers: { host: url.host, ...headers }, signal, createConnection }),
    request,
  );
};

const sendAndAwaitResponse = (clientRequest: ClientRequest, { stallMs, body }: HttpRequest): Promise<HttpResponse> =>
  new Promise((resolve, reject) => {
    // The timeout also covers the body.
    withIdleTimeout(clientRequest, stallMs).on("error", reject);
    clientRequest.on("response", (response) =>
      resolve({ status: response.statusCode ?? 0, headers: response.headers, body: response }),
    );
    clientRequest.end(body);
  });

const withIdleTimeout = (clientRequest: ClientRequest, stallMs: number): ClientRequest =>
  clientRequest.setTimeout(stallMs, () =>
    clientRequest.destroy(new Error(`nothing was received for ${stallMs / 1_000} s`)),
  );

/** The name that a certificate must have, and the SNI, which cannot be an address. */
const tlsNamesOf = (host: string) => ({ host, servername: isIP(host) === 0 ? host : "" });

const requestToProxy = (
  { hostname, port, isTls, authorization }: ForwardProxy,
  { signal, trust, stallMs }: HttpRequest,
  { headers, ...line }: { method: string; path: string; headers: HttpRequest["headers"] },
): ClientRequest =>
  (isTls ? httpsRequest : httpRequest)({
    ...line,
    ...tlsNamesOf(hostname),
    ...(trust && { secureContext: trust }),
    port,
    signal,
    agent: false,
    timeout: stallMs,
    headers: { ...headers, ...(authorization && { "proxy-authorization": authorization.reveal() }) },
  });

const wrongCredentials = "it asks for other credentials (HTTP 407)";

async function sendThroughProxy(proxy: ForwardProxy, request: HttpRequest): Promise<HttpResponse> {
  const { url, method, headers } = request;
  const path = url.origin + url.pathname + url.search;
  const clientRequest = requestToProxy(proxy, request, { method, path, headers: { host: url.host, ...headers } });
  const response = await sendAndAwaitResponse(clientRequest, request);
  if (response.status !== 407) return response;
  response.body.destroy();
  throw new Error(wrongCredentials);
}

/** A proxy can take long to give up on an address, so after this time the next address is tried in parallel. */
const fallbackDelayMs = 1_000;

/** Asks the proxy for each checked address in turn, IPv4 first, and takes the first tunnel that opens. */
async function openTunnel(proxy: ForwardProxy, request: HttpRequest): Promise<Socket> {
  const [first, ...others] = request.addresses.toSorted((left, right) => isIP(left) - isIP(right));
  const attempts = [tunnelTo(first, proxy, request)];
  const opened = () => Promise.any(attempts).catch(() => undefined);
  for (const address of others) {
    if (await Promise.race([opened(), setTimeout(fallbackDelayMs, undefined, { ref: false })])) break;
    attempts.push(tunnelTo(address, proxy, request));
  }
  // If none opens, the race rejects with the first error.
  const socket = (await opened()) ?? (await Promise.race(attempts));
  for (const attempt of attempts)
    attempt.then(
      (each) => each === socket || each.destroy(),
      () => undefined,
    );
  return socket;
}

async function tunnelTo(address: string | undefined, proxy: ForwardProxy, request: HttpRequest): Promise<Socket> {
  const { url, stallMs } = request;
  const path = `${address?.includes(":") ? `[${address}]` : (address ?? url.hostname)}:${hostAndPortOf(url).port}`;
  const clientRequest = requestToProxy(proxy, request, { method: "CONNECT", path, headers: { host: path } });
  const [{ statusCode = 0 }, socket] = await new Promise<[IncomingMessage, Socket]>((resolve, reject) => {
    clientRequest.on("connect", (response, opened) => resolve([response, opened]));
    withIdleTimeout(clientRequest, stallMs).on("error", reject).end();
  });
  if (statusCode >= 200 && statusCode < 300) return socket.setTimeout(0);
  socket.destroy();
  if (statusCode === 407) throw new Error(wrongCredentials);
  throw new Error(`it answers HTTP ${statusCode} for ${path}${address === undefined ? "" : proxyAdvice(url)}`);
}

/** A replacement for the DNS lookup, which returns the addresses that were already resolved and checked. */
const pinnedLookup =
  (addresses: readonly string[]): LookupFunction =>
  (_host, { all }, callback) => {
    const found = addresses.map((address) => ({ address, family: isIP(address) }));
    const [first] = found;
    if (first === undefined) callback(new Error("no address"), "");
    else if (all === true) callback(null, found);
    else callback(null, first.address, first.family);
  };
