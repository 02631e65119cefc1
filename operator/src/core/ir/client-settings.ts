import type { AddressRange } from "./address-ranges.ts";
import type { Buffers } from "./buffers.ts";
import type { KeptSlashes } from "./http-connection-manager.ts";
import type { ForwardAction, RetryPolicy } from "./route-action.ts";
import type { TlsParameters } from "./tls-parameters.ts";

/** How a Gateway treats its clients. Omitted fields have their defaults. */
export type ClientSettings = {
  /** The proxies in front of Envoy whose forwarding headers are used. Undefined: the client's address is that of the connection. */
  readonly trustedProxies?:
    | {
        readonly kind: "addresses";
        readonly ranges: readonly AddressRange[];
        /** The header that names the client in place of `X-Forwarded-For`, in lower case. */
        readonly header?: { readonly name: string; readonly isRequired: boolean };
      }
    /** A fixed number of proxies with any address. */
    | { readonly kind: "hops"; readonly count: number }
    /**
     * For the mesh: forwarding headers that a calling pod sends are passed on, but the client's address is the pod's.
     */
    | { readonly kind: "pods" };
  /** Whether connections begin with a header of the PROXY protocol. Undefined: none does. */
  readonly proxyProtocol?: "optional" | "required";
  /**
   * The ports on which a load balancer terminates TLS: destination ports in the PROXY header or, without one, listener
   * ports. Never empty.
   */
  readonly httpsPorts?: readonly number[];
  /** The limit of connections for each filter chain. */
  readonly maxConnections?: number;
  /** HTTPS listeners also serve HTTP/3 where they can. */
  readonly http3?: { readonly advertisedPort?: number };
  /** The timeout of an HTTP connection without requests. 0 disables this timeout, and likewise those below. */
  readonly idleTimeoutMs?: number;
  /** How long a request may go without data in either direction. */
  readonly streamIdleTimeoutMs?: number;
  /** The timeout of a proxied TCP connection. */
  readonly tcpIdleTimeoutMs?: number;
  /** The age at which an HTTP connection is drained. Never 0. */
  readonly maxAgeMs?: number;
  /** The age at which a proxied TCP connection is closed. Never 0. */
  readonly tcpMaxAgeMs?: number;
  /** The age at which a request, gRPC stream or WebSocket is ended. Never 0. */
  readonly maxStreamAgeMs?: number;
  readonly buffers?: Buffers;
  /** What happens to headers with `_` in their name. If undefined, they are allowed. */
  readonly underscores?: "drop" | "reject";
  readonly keepsRequestId?: true;
  /** Browsers get a page for Envoy's own errors. */
  readonly errorPage?: true;
  /** Undefined: the format of the access log decides. */
  readonly tlsFingerprints?: boolean;
  readonly maxHeadersKibibytes?: number;
  /** The default for listeners without TLS parameters. */
  readonly tls?: TlsParameters;
  /**
   * The details of a client's certificate that `x-forwarded-client-cert` has besides its hash. Undefined: backends do
   * not get the header.
   */
  readonly certificateDetails?: readonly ("Subject" | "URI" | "DNS" | "Cert" | "Chain")[];
  /** How long a connection is idle before TCP keepalive probes start: a whole number of seconds. 0 disables them. */
  readonly keepaliveMs?: number;
  /** The protocols for upgrades besides those that are always allowed, in lower case. */
  readonly upgrades?: readonly string[];
  readonly allowsCustomMethods?: true;
  /** The host to assume for HTTP/1.0 requests that have none. */
  readonly defaultHost?: string;
  readonly keepsHeaderCase?: true;
  readonly stripsHostPort?: true;
  /** Backends answer `Expect: 100-continue`. */
  readonly forwardsExpect?: true;
  readonly paths?: KeptSlashes;
  readonly ignoresPathCase?: true;
  readonly sessionCookies?: SessionCookies;
  /** Translation has already applied these defaults to the Gateway's routes. */
  readonly routeDefaults?: RouteDefaults;
};

/** The timeouts and retries of the rules that have none, by the kind of their route. */
export type RouteDefaults = Partial<Readonly<Record<string, RuleDefaults>>>;

export type RuleDefaults = {
  readonly timeouts?: Pick<ForwardAction, "requestTimeoutMs" | "backendTimeoutMs">;
  readonly retry?: RetryPolicy;
  /** How much Envoy reads from a client at once, if that is not the default. A rule's buffer must grow with it. */
  readonly connectionBytes?: number;
  /** Set if large buffers count against a budget. The rules that have them then get clusters of their own. */
  readonly countsBuffers?: true;
};

export type SessionCookies = {
  readonly secure?: "Auto" | "Always" | "Never";
  readonly sameSite?: "Strict" | "Lax" | "None";
};

/** The default idle timeout of requests and connections. It is long, since gRPC streams and WebSockets may be silent. */
export const defaultIdleMs = 3_600_000;
