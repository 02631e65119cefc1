export { type HttpEndpoints, serveHealth, serveMetrics } from "./endpoints.ts";
export { type ReadinessCheck } from "./health.ts";
export { createMetrics, type MetricDefinition, type Metrics, type MetricSample } from "./metrics.ts";
