/** The buffers, flow-control windows and pings of a connection. Omitted fields have their defaults. */
export type Buffers = {
  readonly connectionBytes?: number;
  readonly http2?: {
    readonly initialStreamWindowSize?: number;
    readonly initialConnectionWindowSize?: number;
    readonly maxConcurrentStreams?: number;
  };
  /** The pings that find a dead HTTP/2 connection. */
  readonly pings?: { readonly intervalMs: number; readonly timeoutMs: number };
};

/** The windows for clients whose settings have none, as in the mesh. */
export const defaultHttp2Windows = {
  initialStreamWindowSize: 512 * 1024,
  initialConnectionWindowSize: 4 * 1024 * 1024,
} as const;
