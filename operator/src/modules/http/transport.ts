import { request as httpRequest, type IncomingHttpHeaders, type RequestOptions } from "node:http";
import { request as httpsRequest } from "node:https";
import { isIP, type LookupFunction } from "node:net";
import type { Readable } from "node:stream";
import type { ConnectionOptions, SecureContext } from "node:tls";

export type ServerTls = Pick<
  ConnectionOptions,
  "servername" | "rejectUnauthorized" | "secureContext" | "checkServerIdentity"
>;

export type HttpRequest = {
  readonly url: URL;
  readonly method: "GET" | "HEAD" | "POST" | "PUT";
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array;
  /** The host's resolved addresses. The connection uses only these. */
  readonly addresses: readonly string[];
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

export const sendRequest: Transport = (request) =>
  new Promise((resolve, reject) => {
    const { url, method, headers, signal, stallMs, body } = request;
    const options: RequestOptions = { method, headers, signal, agent: false, lookup: lookupIn(request.addresses) };
    const sent =
      url.protocol === "https:"
        ? httpsRequest(url, {
            ...options,
            rejectUnauthorized: !request.isInsecure,
            ...(request.trust && { secureContext: request.trust }),
            ...request.tls,
          })
        : httpRequest(url, options);
    // The timeout also covers the body.
    sent.setTimeout(stallMs, () => sent.destroy(new Error(`nothing was received for ${stallMs / 1_000} s`)));
    sent.on("error", reject);
    sent.on("response", (response) =>
      resolve({ status: response.statusCode ?? 0, headers: response.headers, body: response }),
    );
    sent.end(body);
  });

/** A replacement for the DNS lookup, which returns the addresses that were already resolved and checked. */
const lookupIn =
  (addresses: readonly string[]): LookupFunction =>
  (_host, { all }, callback) => {
    const found = addresses.map((address) => ({ address, family: isIP(address) }));
    const [first] = found;
    if (first === undefined) callback(new Error("no address"), "");
    else if (all === true) callback(null, found);
    else callback(null, first.address, first.family);
  };
