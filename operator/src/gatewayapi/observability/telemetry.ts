// Translates the settings for tracing, access logs and metrics, for each Gateway and for the mesh.
//
// Envoy's stats access logger counts requests, because a `stat_prefix` would miss Envoy's local replies, such as a
// guard's 403. Its counters have one label with the route's name, which the PodMonitor splits: Envoy extracts no
// further labels from such a statistic, and computing them would cost each request.
//
// No metric's name contains an object's name, since `a.b` and `a-b` would collide and Prometheus would reject the whole
// scrape. Regular expressions move names into labels. For clusters, regexes would cost too much, so cluster names have
// `_` for each dot, which Envoy's built-in rule needs. The operator reports expiring certificates, because Prometheus
// cannot reach an Envoy in the host's network.
import type { LoggedRoute, MeshConfig } from "@gatewright/crd-types/config/v1";
import type { XTelemetryPolicy } from "@gatewright/crd-types/gateway-x/v1alpha1";
import { objectKey } from "../../core/kubernetes-facts/index.ts";
import { configurationTraits, type GatewayKey, type Telemetry } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { type Store, storedKinds, storeKeyOf } from "../../core/store/index.ts";
import {
  type BackendReader,
  backendResolverFor,
  clientCertClusterName,
  formatBackendKey,
  type ResolveBackend,
} from "../backends/index.ts";
import {
  accessLogOf,
  type BackendLimits,
  type GatewayParameters,
  loggedRequestsOf,
  restrictBackends,
} from "../gateway/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import type { MeshView } from "../mesh/index.ts";
import { type Problem, warningOf } from "../problem.ts";
import { isInFolder } from "../proxy-settings.ts";
import type { Grants } from "../refs/index.ts";
import { routePrefixes, ruleLabelOf } from "../route-prefixes.ts";
import { unreadProblem } from "../unread.ts";
import type { ClassView, TelemetryView } from "../views.ts";
import { resolveCollector } from "./collector.ts";
import { createTelemetryPolicyLookup } from "./policies.ts";
import { translateTracing } from "./tracing.ts";

export type TelemetrySources = {
  readonly classes: Table<ClassView>;
  readonly mesh: Table<MeshView>;
  readonly parameters: Table<GatewayParameters>;
  readonly grants: Grants;
  readonly readBackend: BackendReader;
  readonly backendLimits: Table<BackendLimits, GatewayKey>;
  readonly clientCertificates: Table<string>;
};

type TelemetryOwner = MeshConfig | XTelemetryPolicy;

type Diagnostics = { readonly problem?: Problem | undefined; readonly warnings?: readonly Problem[] };

/** The telemetry of each Gateway by its key, and that of the mesh under `nodesConfiguration`. */
export function createTelemetry(
  graph: Graph,
  inputs: TranslationInputs,
  sources: TelemetrySources,
): Table<TelemetryView> {
  const { backendLimits, classes, mesh, parameters } = sources;
  const policyOf = createTelemetryPolicyLookup(graph, inputs.store.objects.XTelemetryPolicy);
  return graph.map("telemetry", {
    // `backendLimits` has the same keys as the Gateways, but changes far less often.
    from: backendLimits,
    compute: (limits, key): TelemetryView => {
      const declared = parameters.get(key);
      const configs =
        configurationTraits(key).parentKind === "Gateway"
          ? [declared?.kind === "valid" ? declared.telemetry : undefined, classes.get(limits.className)?.mesh]
          : [mesh.get(key)?.config];
      const present = configs.filter((config) => config !== undefined);
      return translateTelemetry(key, present, policyOf(key), inputs, sources);
    },
  });
}

/** Translates the telemetry of one Gateway or of the mesh. The first of `configs` that has a field decides it. */
function translateTelemetry(
  key: string,
  configs: readonly MeshConfig[],
  policy: XTelemetryPolicy | undefined,
  inputs: TranslationInputs,
  sources: TelemetrySources,
): TelemetryView {
  const { settings } = inputs;
  const gateway = configurationTraits(key).parentKind === "Gateway" ? key : undefined;
  const backends: string[] = [];
  const problems: { object: string; problem: Problem }[] = [];
  const resolverOf = (object: TelemetryOwner) => collectorResolver(key, object, sources, backends);
  function recordProblems<T extends Diagnostics>(object: TelemetryOwner, result: T): T {
    for (const problem of [result.problem ?? [], result.warnings ?? []].flat())
      problems.push({ object: `${object.kind} ${storeKeyOf(object)}`, problem });
    return result;
  }

  function tracingOf() {
    if (policy && recordProblems(policy, { problem: unreadProblem(policy, "Invalid") }).problem) return undefined;
    const declared = [
      ...(policy ? [{ object: policy, config: policy.spec.tracing, field: "spec.tracing" }] : []),
      ...configs.map((object) => ({
        object,
        config: object.spec?.telemetry?.tracing,
        field: "spec.telemetry.tracing",
      })),
    ].find(({ config }) => config?.mode === "Enabled" || config?.mode === "Disabled");
    if (declared?.config === undefined) return undefined;
    const { object, config, field } = declared;
    return recordProblems(object, translateTracing(config, field, gateway, resolverOf(object))).tracing;
  }

  function logOf(serviceName = gateway ?? "mesh") {
    const [first, ofClass] = configsWithAccessLog(configs);
    const inherits = ofClass !== undefined && !first?.spec?.telemetry?.accessLog?.collector;
    // The MeshConfig that says where the log goes.
    const object = inherits ? ofClass : first;
    const log = writableLogOf(first, object);
    const declared = object?.spec?.telemetry?.accessLog?.collector;
    if (!log || !object || !declared || settings.accessLogPath !== undefined) return log;
    const field = "spec.telemetry.accessLog.collector";
    const { collector } = recordProblems(object, resolveCollector(declared, field, resolverOf(object)));
    return { ...log, ...(collector && { collector, serviceName }) };
  }

  function writableLogOf(layout: MeshConfig | undefined, object: MeshConfig | undefined) {
    const log = accessLogOf(layout, settings);
    if (!log || !object) return log;
    const { path, origin } = accessLogOf(object, settings) ?? log;
    const { problem } = recordProblems(object, { problem: missingLogVolumeWarning(key, path, object, inputs) });
    // If Envoy rejects a file, that is the fault of the MeshConfig that names it.
    return { ...log, path: problem === undefined ? path : "stdout", ...(path !== "stdout" && origin && { origin }) };
  }

  const tracing = tracingOf();
  const accessLog = logOf(tracing?.serviceName);
  for (const config of configs) recordProblems(config, { warnings: unknownRouteWarnings(config, inputs.store) });
  return {
    ...(tracing && { tracing: { ...tracing, ...untracedRoutesOf(configs) } }),
    ...(accessLog && {
      accessLog: {
        ...inheritedLogSelection(configs),
        ...accessLog,
        ...(flagOf(configs, "failureDetails") && { hasAttempts: true }),
      },
    }),
    ...metricsOf(configs, inputs),
    ...(policy && { policy: storeKeyOf(policy) }),
    problems,
    backends,
  };
}

/** The MeshConfigs that have an access log. Empty if the first one that mentions the log disables it. */
function configsWithAccessLog(configs: readonly MeshConfig[]): readonly MeshConfig[] {
  const stating = configs.filter(({ spec }) => spec?.telemetry?.accessLog);
  const enabled = stating.filter(({ spec }) => spec?.telemetry?.accessLog?.enabled !== false);
  return enabled[0] === stating[0] ? enabled : [];
}

const flagOf = (
  configs: readonly MeshConfig[],
  field: "routeMetrics" | "backendResponseMetrics" | "failureDetails" | "dropIdleMetrics",
) => configs.map(({ spec }) => spec?.telemetry?.[field]).find((declared) => declared !== undefined);

function untracedRoutesOf(configs: readonly MeshConfig[]) {
  const config = configs.find(({ spec }) => spec?.telemetry?.untracedRoutes);
  const routes = config?.spec?.telemetry?.untracedRoutes;
  return config && routes && { exceptRoutes: routePrefixes(config, routes) };
}

const inheritedLogSelection = ([, ofClass]: readonly MeshConfig[]) => (ofClass ? loggedRequestsOf(ofClass) : {});

function metricsOf(configs: readonly MeshConfig[], { settings }: TranslationInputs): Telemetry {
  const counts = flagOf(configs, "routeMetrics");
  const observation = counts === false ? undefined : (settings.observation ?? (counts && {}));
  const hasDetails = flagOf(configs, "failureDetails");
  const dropsIdleMetrics = flagOf(configs, "dropIdleMetrics");
  const options = { ...(hasDetails && { hasDetails }), ...(dropsIdleMetrics && { dropsIdleMetrics }) };
  return {
    ...(observation && { observation: { ...observation, ...options } }),
    ...(flagOf(configs, "backendResponseMetrics") === false && { countsOnlyErrors: true }),
  };
}

/**
 * Returns a function that resolves a collector like the server of a listener's filter, and adds its backend to `used`.
 */
function collectorResolver(
  key: string,
  { kind, metadata: { namespace = "" } }: TelemetryOwner,
  { grants, readBackend, backendLimits, clientCertificates }: TelemetrySources,
  used: string[],
): ResolveBackend {
  return (ref, purpose, transport) => {
    const { get } = restrictBackends({ get: readBackend }, backendLimits.get(key));
    const resolve = backendResolverFor({ group: storedKinds[kind].group, kind, namespace }, grants, get);
    const resolved = resolve(ref, purpose, transport);
    if (resolved.kind === "unresolved") return resolved;
    used.push(formatBackendKey(resolved.backend, transport));
    const name = clientCertClusterName(resolved.cluster.name, clientCertificates.get(key));
    return { ...resolved, cluster: { ...resolved.cluster, name } };
  };
}

/**
 * Warns if the log's file is on a volume that some Envoys of the Gateway or mesh lack; the caller then logs to the
 * standard output. Otherwise those Envoys would reject the file, and all Gateways of the class would lose it until the
 * MeshConfig changes.
 */
function missingLogVolumeWarning(
  key: string,
  path: string,
  { spec }: MeshConfig,
  { placements }: TranslationInputs,
): Problem | undefined {
  const mounts = (spec?.proxy?.volumeMounts ?? []).filter(({ mountPath }) => isInFolder(path, mountPath));
  if (mounts.length === 0) return undefined;
  if (!configurationTraits(key).hasVolumes)
    return warning("the mesh has no volumes, so it logs to the standard output");
  const mounted = placements.get(key)?.mountPaths;
  return mounted === undefined || mounts.every(({ mountPath }) => mounted.includes(mountPath))
    ? undefined
    : warning(`requests are logged to the standard output until all Envoys of Gateway ${key} have the volume`);
}

const warning = (message: string): Problem => ({
  reason: "NoEffect",
  field: "spec.telemetry.accessLog.path",
  isWarning: true,
  message,
});

/** Warns of each route or rule that `telemetry` names, but that does not exist. */
function unknownRouteWarnings({ metadata, spec }: MeshConfig, { objects }: Store): readonly Problem[] {
  const { accessLog, untracedRoutes } = spec?.telemetry ?? {};
  const lists = {
    "accessLog.only.routes": accessLog?.only?.routes,
    "accessLog.exceptRoutes": accessLog?.exceptRoutes,
    untracedRoutes,
  };
  function whyMissing({
    kind,
    name,
    namespace = metadata.namespace ?? "",
    sectionName,
  }: LoggedRoute): string | undefined {
    const key = objectKey(namespace, name);
    const routes = (kind ? [kind] : (["HTTPRoute", "GRPCRoute"] as const)).flatMap(
      (each) => objects[each].get(key) ?? [],
    );
    if (routes.length === 0) return `there is no ${kind ?? "route"} ${key}`;
    const rules = routes.flatMap(({ spec: { rules: all = [] } }) => all.map((_, index) => ruleLabelOf(all, index)));
    return sectionName === undefined || rules.includes(sectionName) ? undefined : `${key} has no rule ${sectionName}`;
  }
  return Object.entries(lists).flatMap(([field, routes = []]) =>
    routes.flatMap((route, index) => {
      const lack = whyMissing(route);
      const fieldPath = `spec.telemetry.${field}[${index}]`;
      return lack === undefined ? [] : warningOf("unknown-logged-route", `has no effect: ${lack}`, fieldPath);
    }),
  );
}
