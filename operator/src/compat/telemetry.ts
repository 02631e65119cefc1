// Keeps the released import path `telemetry` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ createMetrics,
  /** @deprecated */ type HttpEndpoints as Endpoints,
  /** @deprecated */ type ReadinessCheck as HealthCheck,
  /** @deprecated */ type MetricDefinition,
  /** @deprecated */ type Metrics,
  /** @deprecated */ type MetricSample as Sample,
  /** @deprecated */ serveHealth,
  /** @deprecated */ serveMetrics,
} from "../core/telemetry/index.ts";
