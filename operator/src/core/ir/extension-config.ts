/** An encoded `google.protobuf.Any`, already checked. */
export type ExtensionConfig = {
  readonly typeUrl: string;
  readonly value: Uint8Array;
  /** A request header to remove after the filter has read it, where Envoy's message has no field for that. */
  readonly consumes?: string;
};
