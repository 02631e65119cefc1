// The versioned sets of MeshConfig defaults. A GatewayClass selects one by an annotation, so an upgrade changes none:
// docs/reference/meshconfig.md#defaults
import type { MeshConfigSpec } from "../generated/api/config/v1.ts";

/** What holds where a MeshConfig states nothing. */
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

export const defaultsAnnotation = "gatewright.dev/defaults";

/** What a new installation of 0.6.0 got as a MeshConfig. The chart's value `meshConfig` still builds on it. */
export const formerSettings = {
  extensionFilters: { ordering: "AsWritten" },
  gatewayOverrides: "Merge",
  trafficExtensions: { atGateways: true },
  defaultGateways: { namespaces: [] },
  // Without a request, Kubernetes would reserve the whole limit.
  proxy: { drainSeconds: 60, resources: { requests: { memory: "256Mi" }, limits: { memory: "2Gi" } } },
  namespaceBudget: { configuration: "128Mi", bufferedBytes: "512Mi" },
  clients: { errorPage: true },
  paths: { escapedSlashes: "KeepUnchanged" },
  // The CRD's default path is stated, since Helm compares these settings with stored ones.
  telemetry: { accessLog: { path: "/dev/stdout" }, failureDetails: true },
} as const satisfies MeshConfigSpec;

const since07 = {
  ...formerSettings,
  clients: {
    ...formerSettings.clients,
    errorPageSkipsPrograms: true,
    limitUnsentData: true,
    http2: { streamWindowSize: "3Mi", connectionWindowSize: "24Mi" },
  },
  telemetry: { ...formerSettings.telemetry, dropIdleMetrics: true },
} as const satisfies MeshConfigSpec;

/** A set never changes once it is released. Each of its entries needs one in `switchedOff`. */
export const namedDefaults = {
  /** The defaults of the fields themselves, which a class without the annotation has too. */
  none: {},
  "0.7": since07,
  "0.8": { ...since07, clients: { ...since07.clients, fastPath: true } },
} as const satisfies Readonly<Record<string, MeshConfigSpec>>;

export type DefaultsName = keyof typeof namedDefaults;

/** The name that a new installation gets. */
export const latestDefaults = "0.8" satisfies DefaultsName;

export const isDefaultsName = (name: unknown): name is DefaultsName =>
  typeof name === "string" && Object.hasOwn(namedDefaults, name);

export const defaultsNames: readonly DefaultsName[] = Object.keys(namedDefaults).filter(isDefaultsName);

/** The values that switch the entries of the sets off. */
export const switchedOff = {
  extensionFilters: { ordering: "Fixed" },
  gatewayOverrides: "Replace",
  trafficExtensions: { atGateways: false },
  defaultGateways: { namespaces: ["*"] },
  proxy: { drainSeconds: 30, resources: { limits: { memory: "0" } } },
  namespaceBudget: { configuration: "0", bufferedBytes: "0" },
  clients: {
    errorPage: false,
    errorPageSkipsPrograms: false,
    fastPath: false,
    limitUnsentData: false,
    http2: { streamWindowSize: "512Ki", connectionWindowSize: "4Mi" },
  },
  paths: { escapedSlashes: "UnescapeAndRedirect" },
  telemetry: { accessLog: { enabled: false }, failureDetails: false, dropIdleMetrics: false },
} as const satisfies MeshConfigSpec;
