// What is measured: names in the results, and titles in the report.

/** HTTP/1.1, 32 connections and one route, unless the title says otherwise. */
export const steadyTitles = {
  http1: "HTTP/1.1",
  oneConnection: "1 connection",
  manyConnections: "256 connections",
  http2: "HTTP/2",
  tls: "TLS",
  grpc: "gRPC",
  filter: "a header filter",
  guard: "a guard by address",
  jwt: "`jwt`, one token",
  jwtUsers: "`jwt`, 300 tokens",
  oidc: "`oidc`, one user",
  oidcUsers: "`oidc`, 300 users",
  globalRateLimit: "`globalRateLimit`",
  externalProcessor: "`externalProcessor`",
  accessLog: "an access log",
  routeMetrics: "metrics by route",
  onlyErrors: "no feature, and `backendResponseMetrics: false`",
  routeMetricsOnlyErrors: "metrics by route, and `backendResponseMetrics: false`",
  tracing: "1 % tracing",
  someRoutes: "1,000 routes",
  manyRoutes: "10,000 routes",
} as const;

export const churnTitles = {
  quiet: "nothing changes",
  edits: "10 routes change per second",
  roll: "all pods are replaced",
  flap: "the readiness of a pod flaps",
  quietTls: "TLS: nothing changes",
  rotation: "TLS: the certificate changes twice per second",
  crash: "a pod crashes",
  crashRetried: "a pod crashes, the rule has `retry`",
} as const;

/** The name in the results of a measurement in which the peer has Gatewright's protections. */
export const protectedName = (name: string): string => `${name} protected`;

export type SteadyName = keyof typeof steadyTitles;
export type ChurnName = keyof typeof churnTitles;

/** The rows whose latency is measured too. */
export const timedRows: readonly SteadyName[] = ["http1", "tls", "manyRoutes"];

/** Of `manyRoutes`. A tenth of them is there for `someRoutes` and all churn. */
export const mostRoutes = 10_000;

/** Of `jwtUsers` and `oidcUsers`. Each request is that of the next user. */
export const manyUsers = 300;

/** The load under which latency is measured. */
export const fixedRate = { rate: 2_000, connections: 32, turns: 1 } as const;

/**
 * The load while client, pods and Envoy's worker share a core. A request takes them almost 0.4 ms, so at the rate above, a
 * slow moment of the machine fills the core, and the figure is the length of a queue.
 */
export const sharedCoreRate = { ...fixedRate, rate: 1_000 } as const;
