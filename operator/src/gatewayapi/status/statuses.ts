// Computes the desired status of every object, with a table for each kind, and merges these tables into one.
import { MeshConfigConditionAccepted, MeshConfigReasonAccepted } from "@gatewright/crd-types/config/v1";
import { configurationOf, gatewayOf, nodesConfiguration, preferredListenersKey } from "../../core/ir/index.ts";
import { databaseKinds } from "../../core/envoy-facts/index.ts";
import { fieldsOf, type Graph, listOf, type Table, textOf } from "../../core/lib/index.ts";
import {
  kindsWithGuardFields,
  type OptionalField,
  prunedFieldsOf,
  type Store,
  type StoredKind,
  type StoredKinds,
  storeKeyOf,
} from "../../core/store/index.ts";
import type { ReportedBackendKind } from "../backend-objects.ts";
import { falseCondition, trueCondition, withObservedGeneration, withWarnings } from "../conditions.ts";
import { hasGeoIpDatabases } from "../databases.ts";
import { withEnvoyConditions, withMeshProgrammed } from "../envoy-conditions.ts";
import { createExtensionStatuses } from "../extensions/index.ts";
import { fetchCaWarnings, ignoredRateLimitService } from "../filters/index.ts";
import { listenerKeyOf } from "../gateway/index.ts";
import { objectVersionOf, type TranslationInputs } from "../inputs.ts";
import { parentKey, type ParentKey } from "../listener-parents.ts";
import { describePruned, prunedAdvice } from "../last-known-good.ts";
import { retiredAnnotation } from "../../stored/index.ts";
import { ignoredSettingsProblem, meshConfigProblem, overriddenFieldWarnings } from "../mesh-config.ts";
import { meshSettingsOf, type XMeshView } from "../mesh/index.ts";
import { cutMessage } from "../messages.ts";
import { peerBundleProblems } from "../mtls/index.ts";
import { routesRejectionKey } from "../rejections.ts";
import { routeKey, type RouteKindName } from "../route-objects.ts";
import { createRuleAffectingFilters, type RuleAffectingFilters, warningsAtParent } from "../routes/index.ts";
import type { ClassView, DesiredStatus, ListenerSetView, ParentView } from "../views.ts";
import { createWarnings, type WarningFinder } from "../warnings/index.ts";
import { withAcknowledgements } from "./acknowledged.ts";
import { createEnvoyLagAnnotator, createParentAffectedLookup } from "./affected.ts";
import { createAncestorFinder, createBackendTlsStatuses } from "./backend-tls.ts";
import { createBackendStatuses } from "./backends.ts";
import { createCostlyNamespaces } from "./costly-namespaces.ts";
import { databaseConditions } from "./databases.ts";
import { deriveStatuses, statusWithConditions } from "./derive.ts";
import { envoyConditions } from "./envoy-faults.ts";
import { ineffectiveHttpsPorts } from "./ineffective-settings.ts";
import { gatewayStatus } from "./gateway.ts";
import { createFilterStatuses } from "./http-filter.ts";
import { rewordMissingAsInvalid } from "./invalid-objects.ts";
import { listenerSetStatus, type ListenerStatusContext } from "./listener.ts";
import { createIgnoredExceptions } from "./lost-exceptions.ts";
import { createMemoryWarnings, type MemoryWarnings } from "./memory-limit.ts";
import { hasParentStatusOf, isAccepted, parentConditions, type ParentConditions } from "./route.ts";
import { closedRuleWarnings, createServedRules, type ServedRules } from "./rules-at.ts";
import { createPrimaryLookup, createServicePolicyStatuses } from "./service-policy.ts";
import type { StatusSources } from "./sources.ts";
import { availableBackendFeatures, availableFeatures, meshFeatures } from "./supported-features.ts";
import { createTelemetryPolicyStatuses } from "./telemetry-policy.ts";
import { createUnusedSettings, type UnusedSettings } from "./unused-settings.ts";
import { createWithheldLookup, type WithheldLookup } from "./withheld.ts";

export const statusKey = (kind: DesiredStatus["kind"], key: string): string => `${kind} ${key}`;

/** The tables of statuses, by kind. The type omits the kinds of backends, whose tables `createBackendStatuses` adds. */
type StatusTables = { readonly [K in Exclude<DesiredStatus["kind"], ReportedBackendKind>]: Table<DesiredStatus> };

export function createStatuses(
  graph: Graph,
  inputs: TranslationInputs,
  sources: StatusSources,
  { rulesAt }: ServedRules = createServedRules(graph, inputs, sources),
): Table<DesiredStatus> {
  const affecting = createRuleAffectingFilters(graph, sources.listenerGroups);
  const warnings = createWarnings(graph, inputs.store, sources, affecting);
  const routes = createRouteConditions(graph, { affecting, warnings }, rulesAt, sources);
  const contextOf = createListenerContexts(graph, inputs, sources, routes);
  const ancestors = createAncestorFinder(
    graph,
    sources,
    createPrimaryLookup(graph, inputs.store, sources.servicePolicies),
  );
  const unused = createUnusedSettings(graph, inputs);
  const lostExceptionsOf = createIgnoredExceptions(graph, inputs.store, sources.virtualHosts);
  const memory = createMemoryWarnings(graph, sources);
  const withheldAt = createWithheldLookup(graph, sources.virtualHosts);
  const tables: StatusTables = {
    GatewayClass: createClassStatuses(graph, inputs, sources.classes, unused),
    XMesh: createXMeshStatuses(graph, inputs, sources.xmeshes),
    Gateway: createGatewayStatuses(graph, inputs, { ...sources, warnings }, contextOf, memory),
    ListenerSet: createListenerSetStatuses(graph, sources.listenerSets, contextOf, warnings),
    HTTPRoute: createRouteStatuses(graph, "HTTPRoute", inputs, routes, withheldAt),
    GRPCRoute: createRouteStatuses(graph, "GRPCRoute", inputs, routes, withheldAt),
    TLSRoute: createRouteStatuses(graph, "TLSRoute", inputs, routes),
    TCPRoute: createRouteStatuses(graph, "TCPRoute", inputs, routes),
    UDPRoute: createRouteStatuses(graph, "UDPRoute", inputs, routes),
    BackendTLSPolicy: createBackendTlsStatuses(graph, inputs, sources, ancestors),
    ServicePolicy: createServicePolicyStatuses(graph, inputs, sources, ancestors),
    HTTPFilter: createFilterStatuses(graph, inputs, { ...sources, warnings, lostExceptionsOf, memory }, ancestors),
    ...createExtensionStatuses(graph, inputs, {
      ...sources,
      warningsOf: (object) => [
        ...(object.spec.except ? lostExceptionsOf(object) : []),
        ...warnings.ofExtension(object),
      ],
    }),
    MeshConfig: createMeshConfigStatuses(graph, inputs, sources, unused),
    ...createBackendStatuses(graph, inputs, sources, ancestors),
    XTelemetryPolicy: createTelemetryPolicyStatuses(graph, inputs, sources.telemetry),
  };
  return mergeStatuses(graph, tables, inputs);
}

function mergeStatuses(
  graph: Graph,
  tables: StatusTables,
  { invalidObjects, store }: TranslationInputs,
): Table<DesiredStatus> {
  const byKind = new Map<string, Table<DesiredStatus>>(Object.entries(tables));
  return graph.join<DesiredStatus>("statuses", {
    keysOf: Object.values(tables).map((table) =>
      graph.index(`${table.name}Keys`, table, ({ kind, key }) => [statusKey(kind, key)]),
    ),
    compute: (merged) => {
      const spaceIndex = merged.indexOf(" ");
      const found = byKind.get(merged.slice(0, spaceIndex))?.get(merged.slice(spaceIndex + 1));
      const status = found && withPrunedFields(withAcknowledgements(found, store), store);
      return status && invalidObjects
        ? rewordMissingAsInvalid(status, (name) => invalidObjects.get(name) !== undefined)
        : status;
    },
    equal: Object.is,
  });
}

function createClassStatuses(
  graph: Graph,
  { store, unavailable }: TranslationInputs,
  classes: Table<ClassView>,
  unused: UnusedSettings,
): Table<DesiredStatus> {
  const isAbsent = (what: StoredKind | OptionalField) => unavailable?.get(what)?.kind === "absent";
  return deriveStatuses(graph, "GatewayClass", {
    from: classes,
    compute: (view, name) => {
      const object = store.objects.GatewayClass.get(name);
      if (object === undefined) return undefined;
      const features = [...availableFeatures(isAbsent), ...availableBackendFeatures(isAbsent)].toSorted();
      const conditions = view.conditions.map((each) =>
        each.type === "Accepted"
          ? withWarnings(each, [...retiredAnnotation(object.metadata), ...unused.ofClass(view)])
          : each,
      );
      return statusWithConditions(object, conditions, {
        supportedFeatures: features.map((feature) => ({ name: feature })),
      });
    },
  });
}

/** The conditions of each route, by `routeKey`; only for routes with parents of ours. */
function createRouteConditions(
  graph: Graph,
  { affecting, warnings }: { readonly affecting: Table<RuleAffectingFilters>; readonly warnings: WarningFinder },
  rulesAt: ServedRules["rulesAt"],
  { attachments, rules, clientSettings }: StatusSources,
): Table<readonly ParentConditions[]> {
  return graph.map("routeConditions", {
    sharesParts: true,
    from: attachments,
    compute: (attachment, key): readonly ParentConditions[] => {
      const routeRules = rules.get(key);
      if (routeRules === undefined) return parentConditions(attachment, () => undefined);
      const { parents } = attachment;
      const viewAt = (parent: ParentView) => {
        const remarks = warningsAtParent(routeRules, parent, affecting.get(parent.parent), clientSettings);
        const reported =
          remarks.length > 0 ? { ...routeRules, remarks: [...(routeRules.remarks ?? []), ...remarks] } : routeRules;
        return rulesAt(key, parent, reported);
      };
      const views = new Map(parents.map((parent) => [parent, viewAt(parent)]));
      return parentConditions(
        attachment,
        (_, parent) => views.get(parent),
        (parent) => [
          ...closedRuleWarnings(views.get(parent)?.otherCauses ?? []),
          ...warnings.ofRoute(key, routeRules, parent, parents),
        ],
      );
    },
  });
}

function createRouteStatuses(
  graph: Graph,
  kind: RouteKindName,
  inputs: TranslationInputs,
  routes: Table<readonly ParentConditions[]>,
  withheldAt?: WithheldLookup,
): Table<DesiredStatus> {
  const { controllerName } = inputs.settings;
  const objects: Table<StoredKinds[RouteKindName]> = inputs.store.objects[kind];
  const withLag = createEnvoyLagAnnotator(graph, inputs.proxyStates);
  return deriveStatuses(graph, kind, {
    from: objects,
    compute: (route, key) => {
      const entries = routes.get(routeKey(kind, key)) ?? [];
      // Remove our entries from a route that is no longer ours. Write nothing for a route that never was.
      if (entries.length === 0 && !hasParentStatusOf(controllerName, route)) return undefined;
      const generation = route.metadata.generation ?? 0;
      const parents = entries.map(({ parentRef, gateway, conditions }) => ({
        parentRef,
        controllerName,
        conditions: withObservedGeneration(generation, [
          ...withEnvoyConditions(gateway, withLag(gateway, conditions), inputs),
          ...(withheldAt?.(gateway, kind, key) ?? []),
        ]),
      }));
      const problems = entries.flatMap(({ conditions }) => conditions.flatMap(({ warnings = [] }) => warnings));
      return { generation, status: { parents }, ...(problems.length > 0 && { problems }) };
    },
  });
}

/** Returns a function that gives what the statuses of a Gateway's or ListenerSet's listeners need from elsewhere. */
function createListenerContexts(
  graph: Graph,
  { store, placements, proxyStates, refusedListeners }: TranslationInputs,
  { overlapsOf, http3, splitViews, filterTargets }: StatusSources,
  routes: Table<readonly ParentConditions[]>,
): (gateway: string, parent: ParentKey) => ListenerStatusContext {
  const { Gateway } = store.objects;
  const affected = createParentAffectedLookup(graph, store.objects.HTTPFilter, filterTargets.selectingParent);
  const bucketOf = (parent: string, listener: string) => `${parent} ${listener}`;
  const attached = graph.index("attachedRoutes", routes, (parents) =>
    parents
      .filter(isAccepted)
      .flatMap(({ parent, listeners }) => listeners.map(({ listener }) => bucketOf(parent, listener))),
  );
  return (gateway, parent) => {
    const configuration = configurationOf(gateway);
    return {
      placement: placements.get(gateway),
      state: proxyStates.get(gateway),
      refusal: (listener) => {
        const refused =
          refusedListeners.get(listenerKeyOf(configuration, listener)) ??
          refusedListeners.get(routesRejectionKey(listener.routeTable ?? ""));
        // Read the Gateway only if there is a rejection, so that an edit of the Gateway does not recompute the statuses
        // of all its ListenerSets.
        const object = refused && Gateway.get(gateway);
        return object && refused.content === objectVersionOf(object) ? refused.message : undefined;
      },
      attachedRoutes: (listener) => attached.get(bucketOf(parent, listener))?.size ?? 0,
      http3: ({ routeTable = "" }) => http3.get(routeTable),
      split: ({ routeTable = "" }) => splitViews.get(routeTable),
      fallbackError: () => refusedListeners.get(preferredListenersKey(configuration))?.message,
      overlaps: (listener) => overlapsOf(gateway, parent, listener),
      affected: (listener) => affected(parent, listener),
    };
  };
}

type ListenerContextOf = ReturnType<typeof createListenerContexts>;

function createGatewayStatuses(
  graph: Graph,
  { store, unavailable }: TranslationInputs,
  sources: StatusSources & { readonly warnings: WarningFinder },
  contextOf: ListenerContextOf,
  memory: MemoryWarnings,
): Table<DesiredStatus> {
  const { budgets, gateways, listenerSets, proxies, clientSettings } = sources;
  const { Gateway } = store.objects;
  const sets = graph.index("attachedListenerSets", listenerSets, ({ gateway, accepted: { status } }) =>
    status === "True" ? [gateway] : [],
  );
  const costly = createCostlyNamespaces(graph, budgets.costs);
  return deriveStatuses(graph, "Gateway", {
    from: gateways,
    compute: (view, key) => {
      const gateway = Gateway.get(key);
      if (gateway === undefined) return undefined;
      const attachedListenerSets = sets.get(key)?.size ?? 0;
      const hasRoutability = unavailable?.get("Gateway.status.addresses.routability")?.kind !== "absent";
      const proxyWithHttpsPorts = clientSettings.get(key)?.httpsPorts && proxies.get(key);
      const context = {
        ...contextOf(key, parentKey("Gateway", key)),
        costly: costly.get(key),
        attachedListenerSets,
        hasRoutability,
        ports: () => proxies.get(key)?.ports ?? [],
        warnings: [
          proxyWithHttpsPorts ? ineffectiveHttpsPorts(proxyWithHttpsPorts) : [],
          memory.ofGateway(key),
          sources.warnings.ofParent(parentKey("Gateway", key)),
        ].flat(),
      };
      return { generation: view.generation, ...gatewayStatus(view, gateway, context) };
    },
  });
}

const createListenerSetStatuses = (
  graph: Graph,
  listenerSets: Table<ListenerSetView>,
  contextOf: ListenerContextOf,
  warnings: WarningFinder,
): Table<DesiredStatus> =>
  deriveStatuses(graph, "ListenerSet", {
    from: listenerSets,
    compute: (view, key) => {
      const parent = parentKey("ListenerSet", key);
      const status = listenerSetStatus(view, contextOf(view.gateway, parent), warnings.ofParent(parent));
      return { generation: view.generation, ...status };
    },
  });

function createMeshConfigStatuses(
  graph: Graph,
  inputs: TranslationInputs,
  { classes, mesh, telemetry, rateLimitService }: StatusSources,
  unused: UnusedSettings,
): Table<DesiredStatus> {
  const classesWithDatabases = graph.index("classesWithDatabases", classes, (view) =>
    view.mesh && hasGeoIpDatabases(view.mesh) ? [storeKeyOf(view.mesh)] : [],
  );
  const affected = graph.index("telemetryWithProblems", telemetry, ({ problems }) =>
    problems.map(({ object }) => object),
  );
  function telemetryProblems(name: string) {
    const all = [...(affected.get(name) ?? [])].toSorted().flatMap((key) => telemetry.get(key)?.problems ?? []);
    // Each Gateway of a class reports the same problems, so keep only the first for each field.
    const own = all.flatMap(({ object, problem }) => (object === name ? problem : []));
    return [...Map.groupBy(own, ({ field }) => field).values()].flatMap((same) => same.slice(0, 1));
  }
  const { store, settings, quarantine } = inputs;
  const { MeshConfig } = store.objects;
  return deriveStatuses(graph, "MeshConfig", {
    from: MeshConfig,
    compute: (object, key) => {
      const telemetryIssues = telemetryProblems(statusKey("MeshConfig", key));
      const problem =
        meshConfigProblem(object, settings.rootNamespace) ??
        ignoredSettingsProblem(object, quarantine) ??
        ignoredRateLimitService(object, rateLimitService) ??
        telemetryIssues.find(({ isWarning }) => !isWarning);
      const databaseFreshness = databaseConditions(
        databaseKinds,
        [...(classesWithDatabases.get(key) ?? [])],
        classes,
        inputs.databases,
      );
      if (problem !== undefined)
        return statusWithConditions(object, [
          falseCondition(MeshConfigConditionAccepted, problem),
          ...databaseFreshness,
        ]);
      const conditions = [
        trueCondition(MeshConfigConditionAccepted, MeshConfigReasonAccepted, [
          ...unused.ofConfig(object),
          ...overriddenFieldWarnings(object),
          ...fetchCaWarnings(object),
          ...telemetryIssues,
          ...peerBundleProblems(object, store),
        ]),
        ...databaseFreshness,
      ];
      const inEffect = meshSettingsOf(mesh)?.config;
      return statusWithConditions(
        object,
        inEffect && storeKeyOf(inEffect) === key ? withMeshProgrammed(conditions, inputs) : conditions,
      );
    },
  });
}

/** Lets the condition `Accepted` name the fields that are in effect although the cluster no longer shows them. */
function withPrunedFields(desired: DesiredStatus, { objects }: Store): DesiredStatus {
  const { kind, key, status } = desired;
  const pruned = kindsWithGuardFields.includes(kind) ? prunedFieldsOf(objects[kind].get(key)) : [];
  // A route has conditions only for each of its parents.
  if (pruned.length === 0 || status["conditions"] === undefined) return desired;
  const conditions = listOf(status["conditions"]).map((each) => {
    const condition = fieldsOf(each);
    const parts = [describePruned(pruned), prunedAdvice, textOf(condition["message"]) || []].flat();
    return condition["type"] === "Accepted" ? { ...condition, message: cutMessage(parts.join("; ")) } : each;
  });
  return { ...desired, status: { ...status, conditions } };
}

const createXMeshStatuses = (graph: Graph, inputs: TranslationInputs, views: Table<XMeshView>): Table<DesiredStatus> =>
  deriveStatuses(graph, "XMesh", {
    from: views,
    compute: (view, key) => {
      const faults = envoyConditions(inputs.proxyStates.get(gatewayOf(nodesConfiguration)));
      const conditions = [
        ...withMeshProgrammed([view.accepted], inputs),
        ...(view.accepted.status === "True" ? faults : []),
      ];
      return statusWithConditions(inputs.store.objects.XMesh.get(key), conditions, {
        supportedFeatures: meshFeatures.map((name) => ({ name })),
      });
    },
  });
