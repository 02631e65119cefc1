/** How much Envoy takes in from the other side of a connection. Omitted fields have their defaults. */
export type Buffers = {
  readonly connectionBytes?: number;
  readonly http2?: {
    readonly initialStreamWindowSize?: number;
    readonly initialConnectionWindowSize?: number;
    readonly maxConcurrentStreams?: number;
  };
};
