// The outcomes of a request that `gatewright explain` simulates. A `Dependency` is what an uncertain one depends on,
// such as a traffic split (`share`). The dashboard's page is compiled against this file, so it imports nothing.

export type Dependency = "share" | "server" | "filter" | "program" | "header" | "client" | "gateway" | "assumption";

export type LocalResponse = {
  readonly status: number;
  /** Envoy's RESPONSE_CODE_DETAILS, without any part in brackets. */
  readonly details: string;
  readonly location?: string;
  /** The reason in the status of the object that causes it, such as `BackendNotFound`. */
  readonly reason?: string;
};
