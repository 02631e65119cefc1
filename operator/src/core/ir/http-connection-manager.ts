export type HttpConnectionManager = {
  /** Key and name of the route table. */
  readonly routeTable: string;
  /** Forwards paths with escaped slashes unchanged, instead of redirecting to the decoded path. */
  readonly keepsEscapedSlashes?: true;
  readonly observation?: Observation;
};

/** Envoy counts requests by route and status, for the dashboard. */
export type Observation = {
  /** It also writes a line for each request to this file. */
  readonly logPath?: string;
};
