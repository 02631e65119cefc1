import type { Origin } from "./origin.ts";
import type { FilterServer, RequestFilter } from "./request-filter.ts";

/** What the Envoys of one configuration report about requests. */
export type Telemetry = {
  readonly accessLog?: AccessLog;
  readonly tracing?: Tracing;
  readonly observation?: RouteObservation;
  /** Set if Envoy counts only the error responses of each backend, and records no latencies. */
  readonly countsOnlyErrors?: true;
};

/** Receives OTLP over gRPC. */
export type Collector = FilterServer & {
  readonly headers: readonly { readonly name: string; readonly value: string }[];
  /** The credentials that its cluster adds. */
  readonly credentials?: readonly RequestFilter[];
};

export type AccessLog = {
  /** A file's path, or `stdout`. */
  readonly path: string;
  /** The collector that gets the log's lines. With one, nothing is written to `path`. */
  readonly collector?: Collector;
  /** The `service.name` of the lines that the collector gets. */
  readonly serviceName?: string;
  /** An Envoy format string with its final line feed. Without it and `json`, Envoy's default applies. */
  readonly format?: string;
  /** Each line is a JSON object with these members, whose values are Envoy format strings. Excludes `format`. */
  readonly json?: Readonly<Record<string, string>>;
  /** Logs only what meets one of these conditions. */
  readonly only?: {
    readonly errors?: true;
    readonly slowerThanMs?: number;
    /** Prefixes of Envoy route names, such as `demo/shop/`. */
    readonly routes?: readonly string[];
    readonly percent?: number;
  };
  /** The routes that are never logged, named as in `only`. */
  readonly exceptRoutes?: readonly string[];
  /** Each failed TLS handshake gets a line. */
  readonly logsFailedHandshakes?: boolean;
  /** Each attempt to send a request to a backend gets a line. */
  readonly logsEachAttempt?: boolean;
  /** The default line ends with the number of attempts. */
  readonly hasAttempts?: true;
  /** The MeshConfig that configures the log, if any. */
  readonly origin?: Origin;
};

export type Tracing = {
  readonly collector: Collector;
  readonly serviceName: string;
  /** An Envoy format string, as are the values of `attributes`. */
  readonly spanName: string;
  readonly attributes: Readonly<Record<string, string>>;
  /** The names of those of `attributes` that are whole numbers. */
  readonly integers?: readonly string[];
  /** The names of the attributes whose value is the path that the route matches. */
  readonly routeAttributes?: readonly string[];
  /** The share of requests that get a span, from 0 to 1. */
  readonly rate: number;
  /**
   * The share of requests with a sampled parent that get a span; those with an unsampled parent get none. Undefined:
   * the parent does not matter.
   */
  readonly parentRate?: number;
  /** Prefixes of the names of the Envoy routes whose requests start no trace. */
  readonly exceptRoutes?: readonly string[];
};

/** If a listener has this, Envoy counts and times its requests by route. */
export type RouteObservation = {
  /** If set, Envoy also writes a line for each request to this file, for the dashboard. */
  readonly logPath?: string;
  /** The Envoys of Gateways also send the lines of failed and slow requests to the operator, for the dashboard. */
  readonly logsToOperator?: true;
  /**
   * Envoy also counts the responses that were truncated, and tells the operator the flags, attempts and IDs of
   * requests.
   */
  readonly hasDetails?: true;
  /** Envoy removes the series that have had no request for a while. */
  readonly dropsIdleMetrics?: true;
};

export const collectorsOf = ({ tracing, accessLog }: Telemetry): readonly string[] =>
  [tracing?.collector, accessLog?.collector].flatMap((collector) => collector?.cluster ?? []);
