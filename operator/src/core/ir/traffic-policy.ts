import type { Buffers } from "./buffers.ts";

/** How a cluster chooses among its endpoints, and protects them. */
export type TrafficPolicy = {
  /** The algorithm of load balancing. If undefined, it is least requests. */
  readonly algorithm?: "round-robin" | "random" | "ring-hash" | "maglev" | "utilization";
  /** What `ring-hash` and `maglev` hash. Never empty. */
  readonly hashBy?: readonly HashSource[];
  /** Whether the hash also chooses among the backends of a rule. Undefined if the policy does not say. */
  readonly hashesBackends?: boolean;
  readonly slowStart?: { readonly windowMs: number; readonly minPercent: number };
  readonly healthCheck?: HealthCheck;
  readonly outliers?: { readonly errors: number; readonly ejectionMs: number; readonly maxPercent: number };
  readonly shedding?: Shedding;
  readonly retryBudget?: RetryBudget;
  readonly buffers?: Buffers;
  /** The age at which an HTTP connection is drained. */
  readonly maxAgeMs?: number;
  /** How long the backend of a Gateway's TCP connection may accept no data. Undefined: the kernel decides. */
  readonly writeTimeoutMs?: number;
  /** Endpoints may choose HTTP/2 by ALPN, where `negotiatesHttp2` says that they can. */
  readonly offersHttp2?: boolean;
  /** The only endpoint is the Service's cluster IP. */
  readonly usesClusterIp?: true;
  readonly limits?: {
    readonly maxConnections?: number;
    readonly maxPendingRequests?: number;
    readonly maxRequests?: number;
  };
};

/**
 * Load shedding: Envoy refuses some requests while too few responses succeed (`successPercent`) or are fast enough
 * (`latency`).
 */
export type Shedding = {
  readonly successPercent?: number;
  readonly latency?: { readonly thresholdMs: number; readonly percent: number };
  readonly windowMs: number;
  readonly minRequestsPerSecond: number;
  readonly maxPercent: number;
};

/** Concurrent retries are limited to `percent` of the active requests, or `minRetries` if that is more. */
export type RetryBudget = { readonly percent: number; readonly minRetries: number };

export type HashSource =
  | { readonly kind: "header" | "cookie" | "query"; readonly name: string }
  /** `path` is without the query. */
  | { readonly kind: "address" | "path" };

/** A health check only opens a connection if it has neither `http` nor `grpc`, or the cluster's protocol does not support them. */
export type HealthCheck = {
  readonly http?: { readonly path: string; readonly host?: string; readonly statuses?: readonly number[] };
  readonly grpc?: { readonly service?: string };
  /** The port to check. Undefined: the port of each endpoint. */
  readonly port?: number;
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly unhealthyThreshold: number;
  readonly healthyThreshold: number;
};

export const formatHashSources = (sources: readonly HashSource[]): string =>
  sources.map((source) => ("name" in source ? `${source.kind} ${source.name}` : source.kind)).join(", ");
