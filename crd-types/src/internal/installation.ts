// What the operator and the charts that install it must agree on.
import type { MeshConfigSpec } from "../generated/api/config/v1.ts";

/**
 * The settings with which the class of a new installation starts, where these differ from the defaults. The chart's
 * value `meshConfig` builds on them, so its users get a further entry with their next upgrade.
 */
export const initialSettings = {
  extensionFilters: { ordering: "AsWritten" },
  gatewayOverrides: "Merge",
  trafficExtensions: { atGateways: true },
  defaultGateways: { namespaces: [] },
  // Without a request, Kubernetes would reserve the whole limit.
  proxy: { drainSeconds: 60, resources: { requests: { memory: "256Mi" }, limits: { memory: "2Gi" } } },
  namespaceBudget: { configuration: "128Mi", bufferedBytes: "512Mi" },
  clients: { errorPage: true },
  paths: { escapedSlashes: "KeepUnchanged" },
  // The CRD's default path is stated, since the operator and Helm compare these settings with stored ones.
  telemetry: { accessLog: { path: "/dev/stdout" }, failureDetails: true },
} as const satisfies MeshConfigSpec;

/**
 * The name of an image's copy in a registry, such as `registry.internal` or `registry.internal/mirror`. An image that
 * is on that host already keeps its name.
 */
export function imageIn(registry: string, image: string): string {
  if (image.split("/")[0] === registry.split("/")[0]) return image;
  return `${registry}/${image.replace(/^(localhost|[^/.:]*[.:][^/]*)\//, "")}`;
}
