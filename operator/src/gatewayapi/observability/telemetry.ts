// What the Envoys of each Gateway, and those of the mesh, report.
//
// Envoy's stats access logger counts requests, because a `stat_prefix` would miss Envoy's local replies, such as a
// guard's 403. Its counters have one label with the route's name, which the PodMonitor splits: Envoy extracts no
// further labels from such a statistic, and computing them would cost each request.
//
// No metric's name contains an object's name, since `a.b` and `a-b` would collide and Prometheus would reject the whole
// scrape. Regular expressions move names into labels. For clusters, regexes would cost too much, so cluster names have
// `_` for each dot, which Envoy's built-in rule needs. The operator reports expiring certificates, because Prometheus
// cannot reach an Envoy in the host's network.
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { XTelemetryPolicy } from "@gatewright/crd-types/gateway-x/v1alpha1";
import { configurationTraits, type GatewayKey, type Telemetry } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { keyOf, storedKinds } from "../../core/store/index.ts";
import { type BackendReader, type Resolve, resolverFor, formatBackendKey, presenting } from "../backends/index.ts";
import {
  accessLogOf,
  type BackendLimits,
  backendsWithin,
  type GatewayParameters,
  loggedRequestsOf,
} from "../gateway/index.ts";
import type { Inputs } from "../inputs.ts";
import type { MeshView } from "../mesh/index.ts";
import type { Problem } from "../problem.ts";
import type { Grants } from "../refs/index.ts";
import { routePrefixes } from "../route-prefixes.ts";
import { unreadProblem } from "../unread.ts";
import type { ClassView, TelemetryView } from "../views.ts";
import { resolveCollector } from "./collector.ts";
import { missingLogVolume } from "./log-volume.ts";
import { unknownLoggedRoutes } from "./logged-routes.ts";
import { createPolicyChoice } from "./policies.ts";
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

type Stating = MeshConfig | XTelemetryPolicy;

type Noted = { readonly problem?: Problem | undefined; readonly warnings?: readonly Problem[] };

/** The telemetry of each Gateway by its key, and that of the mesh under `nodesConfiguration`. */
export function createTelemetry(graph: Graph, inputs: Inputs, sources: TelemetrySources): Table<TelemetryView> {
  const { backendLimits, classes, mesh, parameters } = sources;
  const policyOf = createPolicyChoice(graph, inputs.store.objects.XTelemetryPolicy);
  return graph.map("telemetry", {
    // `backendLimits` has the same keys as the Gateways, but changes far less often.
    from: backendLimits,
    compute: (limits, key): TelemetryView => {
      const stated = parameters.get(key);
      const configs =
        configurationTraits(key).parentKind === "Gateway"
          ? [stated?.kind === "valid" ? stated.telemetry : undefined, classes.get(limits.className)?.mesh]
          : [mesh.get(key)?.config];
      const present = configs.filter((config) => config !== undefined);
      return translate(key, present, policyOf(key), inputs, sources);
    },
  });
}

/** Translates the telemetry of one Gateway or of the mesh. The first of `configs` that has a field decides it. */
function translate(
  key: string,
  configs: readonly MeshConfig[],
  policy: XTelemetryPolicy | undefined,
  inputs: Inputs,
  sources: TelemetrySources,
): TelemetryView {
  const { settings } = inputs;
  const gateway = configurationTraits(key).parentKind === "Gateway" ? key : undefined;
  const backends: string[] = [];
  const problems: { object: string; problem: Problem }[] = [];
  const resolverOf = (object: Stating) => collectorResolver(key, object, sources, backends);
  function noting<T extends Noted>(object: Stating, result: T): T {
    for (const problem of [result.problem ?? [], result.warnings ?? []].flat())
      problems.push({ object: `${object.kind} ${keyOf(object)}`, problem });
    return result;
  }

  function tracingOf() {
    if (policy && noting(policy, { problem: unreadProblem(policy, "Invalid") }).problem) return undefined;
    const stated = [
      ...(policy ? [{ object: policy, config: policy.spec.tracing, field: "spec.tracing" }] : []),
      ...configs.map((object) => ({
        object,
        config: object.spec?.telemetry?.tracing,
        field: "spec.telemetry.tracing",
      })),
    ].find(({ config }) => config?.mode === "Enabled" || config?.mode === "Disabled");
    if (stated?.config === undefined) return undefined;
    const { object, config, field } = stated;
    return noting(object, translateTracing(config, field, gateway, resolverOf(object))).tracing;
  }

  function logOf(serviceName = gateway ?? "mesh") {
    const [first, ofClass] = withLogs(configs);
    const inherits = ofClass?.spec?.gatewayOverrides === "Merge" && !first?.spec?.telemetry?.accessLog?.collector;
    // The MeshConfig that says where the log goes.
    const object = inherits ? ofClass : first;
    const log = writableLogOf(first, object);
    const stated = object?.spec?.telemetry?.accessLog?.collector;
    if (!log || !object || !stated || settings.accessLogPath !== undefined) return log;
    const field = "spec.telemetry.accessLog.collector";
    const { collector } = noting(object, resolveCollector(stated, field, resolverOf(object)));
    return { ...log, ...(collector && { collector, serviceName }) };
  }

  function writableLogOf(layout: MeshConfig | undefined, object: MeshConfig | undefined) {
    const log = accessLogOf(layout, settings);
    if (!log || !object) return log;
    const { path, origin } = accessLogOf(object, settings) ?? log;
    const { problem } = noting(object, { problem: missingLogVolume(key, path, object, inputs) });
    // If Envoy rejects a file, that is the fault of the MeshConfig that names it.
    return { ...log, path: problem === undefined ? path : "stdout", ...(path !== "stdout" && origin && { origin }) };
  }

  const tracing = tracingOf();
  const accessLog = logOf(tracing?.serviceName);
  for (const config of configs) noting(config, { warnings: unknownLoggedRoutes(config, inputs.store) });
  return {
    ...(tracing && { tracing: { ...tracing, ...untracedRoutesOf(configs) } }),
    ...(accessLog && {
      accessLog: {
        ...inheritedSelection(configs),
        ...accessLog,
        ...(switchOf(configs, "failureDetails") && { hasAttempts: true }),
      },
    }),
    ...metricsOf(configs, inputs),
    ...(policy && { policy: keyOf(policy) }),
    problems,
    backends,
  };
}

/** The MeshConfigs that have an access log. Empty if the first one that mentions the log disables it. */
function withLogs(configs: readonly MeshConfig[]): readonly MeshConfig[] {
  const stating = configs.filter(({ spec }) => spec?.telemetry?.accessLog);
  const enabled = stating.filter(({ spec }) => spec?.telemetry?.accessLog?.enabled !== false);
  return enabled[0] === stating[0] ? enabled : [];
}

const switchOf = (
  configs: readonly MeshConfig[],
  field: "routeMetrics" | "backendResponseMetrics" | "failureDetails" | "dropIdleMetrics",
) => configs.map(({ spec }) => spec?.telemetry?.[field]).find((stated) => stated !== undefined);

function untracedRoutesOf(configs: readonly MeshConfig[]) {
  const config = configs.find(({ spec }) => spec?.telemetry?.untracedRoutes);
  const routes = config?.spec?.telemetry?.untracedRoutes;
  return config && routes && { exceptRoutes: routePrefixes(config, routes) };
}

const inheritedSelection = ([, ofClass]: readonly MeshConfig[]) =>
  ofClass?.spec?.gatewayOverrides === "Merge" ? loggedRequestsOf(ofClass) : {};

function metricsOf(configs: readonly MeshConfig[], { settings }: Inputs): Telemetry {
  const counts = switchOf(configs, "routeMetrics");
  const observation = counts === false ? undefined : (settings.observation ?? (counts && {}));
  const hasDetails = switchOf(configs, "failureDetails");
  const dropsIdleMetrics = switchOf(configs, "dropIdleMetrics");
  const options = { ...(hasDetails && { hasDetails }), ...(dropsIdleMetrics && { dropsIdleMetrics }) };
  return {
    ...(observation && { observation: { ...observation, ...options } }),
    ...(switchOf(configs, "backendResponseMetrics") === false && { countsOnlyErrors: true }),
  };
}

/**
 * Returns a function that resolves a collector like the server of a listener's filter, and adds its backend to `used`.
 */
function collectorResolver(
  key: string,
  { kind, metadata: { namespace = "" } }: Stating,
  { grants, readBackend, backendLimits, clientCertificates }: TelemetrySources,
  used: string[],
): Resolve {
  return (ref, purpose, transport) => {
    const { get } = backendsWithin({ get: readBackend }, backendLimits.get(key));
    const resolve = resolverFor({ group: storedKinds[kind].group, kind, namespace }, grants, get);
    const resolved = resolve(ref, purpose, transport);
    if (resolved.kind === "unresolved") return resolved;
    used.push(formatBackendKey(resolved.backend, transport));
    const name = presenting(resolved.cluster.name, clientCertificates.get(key));
    return { ...resolved, cluster: { ...resolved.cluster, name } };
  };
}
