import type { SecureContext } from "node:tls";
import {
  allowsPlainHttp,
  fieldOf,
  isListedHost,
  messageOf,
  secureContextWith,
  type Sensitive,
  systemCaBundle,
} from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";
import { createDestinationResolver, type DestinationRules } from "./destination.ts";
import { type HttpRequest, type HttpResponse, sendRequest, type ServerTls, type Transport } from "./transport.ts";

/** A server that gets all requests, whatever host their URLs name, and never through a forward proxy. */
export type FixedUpstream = { readonly origin: string; readonly tls?: ServerTls };

export type HttpClientOptions = DestinationRules & {
  readonly via?: FixedUpstream;
  /** CAs in PEM beside those of the system. */
  readonly authorities?: readonly string[];
  /** How the user can allow plain HTTP, for messages. Default: by the MeshConfig. */
  readonly plainHttpAdvice?: string;
  /** Default: 15,000. */
  readonly stallMs?: number;
  readonly transport?: Transport;
};

export type HttpGetOptions = {
  /** Default: GET. */
  readonly method?: HttpRequest["method"];
  readonly body?: Uint8Array;
  readonly headers?: Readonly<Record<string, string>>;
  /** Sent only to the URL's origin, and dropped on a redirect to another. */
  readonly authorization?: Sensitive | undefined;
  /** The credentials for other origins, to which redirects may lead. */
  readonly authorizations?: ReadonlyMap<string, Sensitive>;
  /**
   * Set if the caller verifies the content by its hash. Then, if the URL's server may use plain HTTP, so may those that
   * it redirects to.
   */
  readonly isPinned?: boolean;
  /** If set, a redirect is returned as the response instead of being followed. */
  readonly keepsRedirect?: boolean;
  /** Sent as a form, by POST. */
  readonly form?: Sensitive;
  readonly signal: AbortSignal;
};

export type HttpClient = {
  /** Returns the response after redirects, whatever its status. Throws a `ModuleFault` if there is none. */
  readonly get: (url: URL, options: HttpGetOptions) => Promise<HttpResponse>;
  readonly isInsecure: (url: URL) => boolean;
};

/** As many redirects as containerd follows. */
const maxRedirects = 10;

/** Parsing the CAs takes longer than a handshake, so clients that add none share one context. */
let systemTrust: SecureContext | undefined;

const secureContextFor = (authorities: readonly string[]): SecureContext =>
  authorities.length === 0
    ? (systemTrust ??= secureContextWith([systemCaBundle()]))
    : secureContextWith([systemCaBundle(), ...authorities]);

/**
 * A client for URLs that users supply. It looks up each host once, checks all its addresses against
 * `options.addresses`, and connects only to those, or to the forward proxy. It does the same for each redirect.
 */
export function createHttpClient(options: HttpClientOptions = {}): HttpClient {
  const { authorities = [], insecureHosts = [], stallMs: idleTimeoutMs = 15_000 } = options;
  const { transport: direct = sendRequest, content = "modules", via } = options;
  const transport = via === undefined ? direct : withFixedUpstream(via, direct);
  const destinationOf = createDestinationResolver(via === undefined ? options : { ...options, env: {} });
  let trust: SecureContext | undefined;
  const isInsecure = (url: URL): boolean => isListedHost(url, insecureHosts);

  async function connectionTo(server: URL) {
    const destination = await destinationOf(server);
    if (server.protocol === "https:" || destination.proxy?.isTls) trust ??= secureContextFor(authorities);
    return { ...destination, trust };
  }

  async function send(url: URL, get: HttpGetOptions, originalUrl: URL): Promise<HttpResponse> {
    validateUrl(url, content);
    const connection = await connectionTo(via === undefined ? url : new URL(via.origin));
    const { form, signal, headers = {}, isPinned, method = "GET", body = form?.reveal() } = get;
    const needsTls = via === undefined && !(isPinned && (originalUrl.protocol === "http:" || isInsecure(originalUrl)));
    if (url.protocol === "http:" && needsTls && !allowsPlainHttp(url, insecureHosts))
      throw plainHttpFault(url, originalUrl, options.plainHttpAdvice);
    const authorization = url.origin === originalUrl.origin ? get.authorization : get.authorizations?.get(url.origin);
    try {
      return await transport({
        url,
        method: form === undefined ? method : "POST",
        headers: {
          "user-agent": "gatewright",
          ...headers,
          ...(form !== undefined && { "content-type": "application/x-www-form-urlencoded" }),
          ...(authorization !== undefined && { authorization: authorization.reveal() }),
        },
        ...(body !== undefined && { body }),
        ...connection,
        isInsecure: isInsecure(url),
        stallMs: idleTimeoutMs,
        signal,
      });
    } catch (error) {
      if (signal.aborted) throw signal.reason;
      throw new UnreachableFault(url, error);
    }
  }

  return {
    isInsecure,
    get: async (originalUrl, get) => {
      let url = originalUrl;
      for (let redirects = 0; ; redirects++) {
        const response = await send(url, get, originalUrl);
        const { location } = response.headers;
        if (!isRedirect(response.status) || location === undefined || get.keepsRedirect === true)
          return redirects === 0 ? response : { ...response, url };
        response.body.destroy();
        if (redirects === maxRedirects || get.form !== undefined)
          throw new ModuleFault("FetchFailed", `${originalUrl.host} redirects too often`);
        if (!URL.canParse(location, url.href))
          throw new ModuleFault("FetchFailed", `${url.host} redirects to an invalid URL`);
        url = new URL(location, url);
      }
    },
  };
}

function validateUrl(url: URL, content: string): void {
  if (url.protocol !== "https:" && url.protocol !== "http:")
    throw new ModuleFault("Forbidden", `${content} do not come from ${url.protocol} URLs`);
  if (url.username !== "" || url.password !== "")
    throw new ModuleFault("Forbidden", `${url.host}: credentials belong in a Secret, not in the URL`);
}

const withFixedUpstream =
  ({ origin, tls }: FixedUpstream, transport: Transport): Transport =>
  ({ url, headers, ...request }) =>
    transport({
      ...request,
      url: new URL(origin + url.pathname + url.search),
      headers: { ...headers, host: url.host, "x-forwarded-proto": url.protocol.slice(0, -1) },
      ...(tls && { tls }),
    });

function plainHttpFault({ host }: URL, originalUrl: URL, customAdvice: string | undefined): ModuleFault {
  const server = originalUrl.host === host ? host : `${originalUrl.host} redirects to ${host}, which`;
  const advice = customAdvice ?? `add ${host} to spec.modules.fetch.insecureHosts of the MeshConfig`;
  return new ModuleFault("Forbidden", `${server} has no TLS; ${advice} to allow that`);
}

const isRedirect = (status: number): boolean => [301, 302, 303, 307, 308].includes(status);

/** The server did not respond. */
export class UnreachableFault extends ModuleFault {
  readonly origin: string;
  /** The server speaks HTTP where TLS was expected. */
  readonly speaksPlainHttp: boolean;
  /** Nothing listens at the port. */
  readonly isPortClosed: boolean;

  constructor(url: URL, error: unknown) {
    // OpenSSL has no error code for a server that answers in plain HTTP, so we recognize its messages.
    const speaksPlainHttp = /wrong version number|packet length too long/.test(messageOf(error));
    const why = speaksPlainHttp ? "it answers without TLS" : messageOf(error);
    super("FetchFailed", `${url.host} cannot be reached: ${why}`, { isPassing: true });
    this.origin = url.origin;
    this.speaksPlainHttp = speaksPlainHttp;
    this.isPortClosed = fieldOf(error, "code") === "ECONNREFUSED";
  }
}
