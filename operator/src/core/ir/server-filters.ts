/** A request that a filter sends to a server. Its texts may have variables such as `{host}`. */
export type ServerCall = {
  readonly cluster: string;
  readonly path: string;
  /** Undefined: that of the client's request. */
  readonly host?: string;
  /** By name in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
};

/** An HTTP server allows a request with any status of 2xx. */
export type ForwardAuth = ServerCall & {
  readonly kind: "forward-auth";
  readonly method: string;
  /** In lower case. The backend gets them from the server, never from the client. */
  readonly responseHeaders: readonly string[];
  /** Replaces a 401 with a redirect. */
  readonly signInUrl?: string;
};

/** A server provides the bodies of responses with these statuses. */
export type ErrorPages = ServerCall & { readonly kind: "error-pages"; readonly statuses: readonly number[] };
