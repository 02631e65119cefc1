export {
  /** @deprecated */ createMetrics,
  /** @deprecated */ type Endpoints,
  /** @deprecated */ type HealthCheck,
  /** @deprecated */ type MetricDefinition,
  /** @deprecated */ type Metrics,
  /** @deprecated */ type Sample,
  /** @deprecated */ serveHealth,
  /** @deprecated */ serveMetrics,
} from "../core/telemetry/index.ts";
