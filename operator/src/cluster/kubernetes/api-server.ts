/** A Kubernetes API server over HTTP. */
export type ApiServer = {
  /** The server's URL as messages show it, for example `https://10.96.0.1:443`. */
  readonly address: string;
  /**
   * Resolves with any response, errors included; rejects with `ApiUnreachableError` if no complete response arrives.
   */
  readonly request: (request: ApiRequest) => Promise<ApiResponse>;
  /**
   * Sends a watch request and calls `onLine` for each line of its endless response. `onOpen` is called when the server
   * has responded with 2xx, possibly long before the first line.
   *
   * Resolves when the server ends the response; for a status other than 2xx, `body` holds the parsed response. Rejects
   * with `ApiUnreachableError` if the connection breaks, and with whatever `onLine` throws.
   */
  readonly stream: (request: ApiRequest, onLine: (line: string) => void, onOpen?: () => void) => Promise<ApiResponse>;
  /** Closes all connections; pending requests reject. */
  readonly close: () => void;
};

export type ApiRequest = {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** The path without that of the server's own URL, for example `/apis/apps/v1/deployments`. See `resourcePath`. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>;
  /** Sent as JSON. */
  readonly body?: unknown;
  /** Default: `application/json`. Patches need `application/merge-patch+json` or `application/apply-patch+yaml`. */
  readonly contentType?: string;
  /** Default: `application/json`. */
  readonly accept?: string;
  /** Reads the response. Default: `JSON.parse`. */
  readonly parse?: (text: string) => unknown;
  readonly signal?: AbortSignal;
  /** The timeout: for `request`, until the response is complete; for `stream`, between two chunks. Default: 30,000. */
  readonly timeoutMs?: number;
};

export type ApiResponse = {
  readonly status: number;
  /** The parsed JSON, or the text if it is not JSON. */
  readonly body: unknown;
  /** The value of the `Retry-After` header. */
  readonly retryAfterMs?: number;
  /** Length of the response before it was parsed. */
  readonly bytes?: number;
};

/** No complete response: the server is down, slow, or refused the connection. */
export class ApiUnreachableError extends Error {
  override readonly name = "ApiUnreachableError";
}
