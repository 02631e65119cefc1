import type { MeshConfigSpec } from "../generated/api/config/v1.ts";

/** What holds where a MeshConfig states nothing: docs/reference/meshconfig.md#defaults */
export const defaultSettings = {
  trafficExtensions: { atGateways: true },
  defaultGateways: { namespaces: [] },
  // Without a request, Kubernetes would reserve the whole limit.
  proxy: { drainSeconds: 60, resources: { requests: { memory: "256Mi" }, limits: { memory: "2Gi" } } },
  namespaceBudget: { configuration: "128Mi", bufferedBytes: "512Mi" },
  clients: { errorPage: true, http2: { streamWindowSize: "3Mi", connectionWindowSize: "24Mi" } },
  paths: { escapedSlashes: "KeepUnchanged" },
  // The CRD's default path is stated, since Helm compares these settings with stored ones.
  telemetry: { accessLog: { path: "/dev/stdout" }, failureDetails: true, dropIdleMetrics: true },
} as const satisfies MeshConfigSpec;
