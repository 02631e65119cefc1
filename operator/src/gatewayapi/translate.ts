// Wires up the translation of Gateway API objects to the IR, from which xDS is built, and to statuses. Each step is a
// table that caches its results by key, and reads the steps before it.

import type { ClientSettings, Ir, Listener, MeshNode, ProviderFetchSpec } from "../core/ir/index.ts";
import type { Graph, Table } from "../core/lib/index.ts";
import type { WantedDatabase } from "../modules/index.ts";
import { type Budgets, weighRoutes } from "./budgets/index.ts";
import { createDesiredDatabases } from "./databases.ts";
import {
  type ExtensionPlans,
  type ServiceExtensions,
  type TranslatedExtensions,
  isGuardingExtension,
} from "./extensions/index.ts";
import { type ClassFilters, createDesiredProviders, type FilterTargets } from "./filters/index.ts";
import {
  type CertificateView,
  createBackendSecretUses,
  createClasslessGateways,
  createClusterUses,
  createHttp3,
  createInFlightLimits,
  createInFlightSettings,
  createListeners,
  createSecretTables,
  createWaitingGateways,
  type GatewayParameters,
  isDeniedCluster,
  withHttp3,
} from "./gateway/index.ts";
import type { TranslationInputs } from "./inputs.ts";
import type { BackendTlsView, ServicePolicies } from "./policies/index.ts";
import { createCapturedListeners, type XMeshView, type MeshView } from "./mesh/index.ts";
import { createMeshNodes, type Enrolments, withCallerIdentity } from "./mtls/index.ts";
import {
  createFastTables,
  createHttpsTables,
  createSmallBucketTables,
  createSplitTables,
  type RequiredGuards,
} from "./routes/index.ts";
import { withRouteAttributes } from "./observability/index.ts";
import { createServedRules, createStatuses, type ServedRules } from "./status/index.ts";
import type { HostShares } from "./attach/index.ts";
import type { TableForms } from "./table-form.ts";
import { createGatewaySide } from "./translate-gateways.ts";
import { createRouteSide } from "./translate-routes.ts";
import type { Authorities } from "./trust/index.ts";
import type {
  AttachmentView,
  ClassView,
  DesiredStatus,
  FilterView,
  GatewayView,
  ListenerGroup,
  RulesView,
} from "./views.ts";

export type Translation = {
  readonly ir: Ir;
  readonly extensionPlans: ExtensionPlans;
  /** The identity providers whose keys must be fetched, by the namespace of the HTTPFilters that use them. */
  readonly providerOrders: Table<readonly ProviderFetchSpec[]>;
  /** The GeoIP databases to fetch, by the name of the class. */
  readonly databaseOrders: Table<readonly WantedDatabase[]>;
  readonly sitesSelectedBy: TranslatedExtensions["selectedBy"];
  /** Keyed by `statusKey`. */
  readonly statuses: Table<DesiredStatus>;
  /** Keyed by name; only classes of ours. */
  readonly classes: Table<ClassView>;
  /** Keyed by Gateway key; only Gateways of ours. */
  readonly gateways: Table<GatewayView>;
  /** Keyed by Gateway key: Gateways whose class does not exist, so that their controller is unknown. */
  readonly unclaimed: Table<true>;
  /**
   * Keyed by Gateway key: our Gateways that lack valid parameters. They are not served, but the Kubernetes objects that
   * we have created for them are kept.
   */
  readonly waiting: Table<true>;
  /** Keyed by `parentKey`. */
  readonly listenerGroups: Table<ListenerGroup>;
  /** Keyed by `routeKey`. */
  readonly attachments: Table<AttachmentView>;
  /** Keyed by `routeKey`, for routes with a parent of ours. */
  readonly rules: Table<RulesView>;
  /** Keyed by HTTPFilter key. */
  readonly filters: Table<FilterView>;
  readonly filterTargets: FilterTargets;
  readonly serviceExtensions: ServiceExtensions;
  readonly settingsFor: ServicePolicies["settingsFor"];
  /** Keyed by Gateway key. */
  readonly classFilters: Table<ClassFilters>;
  /** The client settings of each Gateway, by its key, unless all settings have their defaults. */
  readonly clientSettings: Table<ClientSettings>;
  /** The parameters of each Gateway that names some, by its key. */
  readonly parameters: Table<GatewayParameters>;
  /** Which namespaces may use which hosts. */
  readonly hostShares: HostShares;
  /** Keyed by BackendTLSPolicy key. */
  readonly tlsPolicies: Table<BackendTlsView>;
  /** The mesh's settings. Read them with `meshSettingsOf`. */
  readonly mesh: Table<MeshView>;
  readonly enrolments: Enrolments;
  /** What each node needs for mTLS, by its name. */
  readonly meshNodes: Table<MeshNode>;
  /** Keyed by name; only ours. */
  readonly xmeshes: Table<XMeshView>;
  /** Which rules have guards, and which fail closed for lack of one. */
  readonly guards: RequiredGuards;
  readonly runningExtensions: TranslatedExtensions["running"];
  /** What becomes of a route's rules at a parent, and why some fail closed. */
  readonly rulesAt: ServedRules["rulesAt"];
  readonly closedRules: ServedRules["closedRules"];
  /** What the routes of each namespace cost, and which do not fit. */
  readonly budgets: Budgets;
  /** The TLS Secrets in use, by key. */
  readonly certificates: Table<CertificateView>;
  /** The CA certificates of each object in use, by a key such as `ConfigMap infra/ca`. */
  readonly authorityDates: Authorities["dates"];
  readonly listDates: Authorities["listDates"];
  /** By the key of a Gateway: what must be remembered of its route tables. */
  readonly tableForms: Table<TableForms>;
  /** The times at which statuses or route tables change without an edit, in milliseconds. */
  readonly deadlines: Table<number>;
};

const earliestDeadlines = (graph: Graph, tables: readonly Table<number>[]): Table<number> =>
  graph.join<number>("deadlines", {
    keysOf: tables,
    compute: (key) => Math.min(...tables.map((table) => table.get(key) ?? Infinity)),
  });

/** Creates the tables. Work happens when the graph settles, and only for entries whose inputs changed. */
export function createTranslation(graph: Graph, inputs: TranslationInputs): Translation {
  // Gateways first: routes need to know where they are attached.
  const gatewaySide = createGatewaySide(graph, inputs);
  const { classes, gateways, listenerGroups, attachments, proxies, mesh, enrolments, telemetry } = gatewaySide;
  const { classFilters, clientSettings, clientCertificates, backendLimits, xmeshes } = gatewaySide;
  const inFlightSettings = createInFlightSettings(graph, gatewaySide.proxies);
  const routes = createRouteSide(graph, inputs, { ...gatewaySide, inFlightSettings });
  const { rules, filters, virtualHosts, clusters, endpoints, guards, budgets } = routes;
  // Listeners come after rules, because their filter chains contain the backends of TCP, TLS and UDP routes.
  const listeners = createListeners(graph, inputs, {
    gateways,
    listenerGroups,
    clientSettings,
    clientCertificates,
    attachments,
    rules,
    guards,
    standInsAt: budgets.standInsAt,
    borders: gatewaySide.borders,
    telemetry,
  });
  const meshServiceListeners = createCapturedListeners(graph, inputs, {
    mesh,
    attachments,
    rules,
    routeObjects: gatewaySide.routeObjects,
    filteredPorts: gatewaySide.filteredPorts,
    filterTargets: gatewaySide.filterTargets,
    isGuardingExtension,
    telemetry,
  });
  const meshListeners = withCallerIdentity(graph, meshServiceListeners, enrolments, { virtualHosts, clusters });
  const extendedListeners = graph.join<Listener>("extendedListeners", {
    keysOf: [listeners, meshListeners],
    compute: (key) => routes.extensions.extendListener(key, listeners.get(key) ?? meshListeners.get(key)),
    equal: Object.is,
  });
  // HTTP/3 comes after extensions, some of which rule it out.
  const http3 = createHttp3(graph, inputs, extendedListeners, proxies);
  const allListeners = graph.join<Listener>("allListeners", {
    keysOf: [extendedListeners, http3.listeners, routes.receivers.listener],
    compute: (key) => extendedListeners.get(key) ?? http3.listeners.get(key) ?? routes.receivers.listener.get(key),
    equal: Object.is,
  });
  const clusterUses = createClusterUses(graph, routes.clusterUses, allListeners, (use) =>
    isDeniedCluster(use, backendLimits, clusters),
  );
  const inFlight = createInFlightLimits(graph, inputs, inFlightSettings, {
    ...routes,
    clusters,
    listeners,
    clusterUses,
  });
  const chains = { proxies, http3: http3.views, httpsTables: createHttpsTables(graph, listenerGroups) };
  const fast = createFastTables(graph, { ...routes, ...chains, listenerGroups, shares: gatewaySide.shares });
  const split = createSplitTables(graph, { ...routes, ...chains, ...fast, weighRoutes }, inputs);
  const [{ chainLimits }, { splitViews, routeTables }] = [fast, split];
  const smallLimitTables = createSmallBucketTables(graph, { ...chains, virtualHosts });
  const backendSecrets = createBackendSecretUses(graph, clusterUses, clusters);
  const servedRules = createServedRules(graph, inputs, { ...gatewaySide, ...routes });
  return {
    ir: {
      proxies,
      listeners: allListeners,
      ...createSecretTables(graph, listeners, gatewaySide.certificates, clientCertificates, backendSecrets),
      routeTables: withRouteAttributes(graph, withHttp3(graph, routeTables, http3), telemetry),
      virtualHosts,
      virtualHostsOf: routes.virtualHostsOf,
      smallLimitTables,
      chainLimits,
      clusters,
      endpoints,
      clusterUses,
      clusterBounds: inFlight.bounds,
    },
    // Statuses report what all steps have found.
    statuses: graph.deferrable(() =>
      createStatuses(
        graph,
        inputs,
        {
          ...gatewaySide,
          ...routes,
          clusters,
          listeners: extendedListeners,
          ...chains,
          inFlight,
          splitViews,
          smallLimitTables,
          chainLimits,
        },
        servedRules,
      ),
    ),
    ...servedRules,
    classes,
    listenerGroups,
    extensionPlans: routes.extensions.plans,
    runningExtensions: routes.extensions.running,
    providerOrders: createDesiredProviders(graph, filters, endpoints),
    databaseOrders: createDesiredDatabases(graph, inputs.store, classes, classFilters),
    sitesSelectedBy: routes.extensions.selectedBy,
    gateways,
    unclaimed: createClasslessGateways(graph, inputs),
    waiting: createWaitingGateways(graph, gateways),
    attachments,
    rules,
    filters,
    filterTargets: gatewaySide.filterTargets,
    serviceExtensions: gatewaySide.serviceExtensions,
    settingsFor: gatewaySide.servicePolicies.settingsFor,
    classFilters,
    clientSettings,
    parameters: gatewaySide.parameters,
    hostShares: gatewaySide.shares,
    tlsPolicies: routes.tlsPolicies,
    mesh,
    enrolments,
    meshNodes: createMeshNodes(graph, inputs, enrolments, routes.enrolledPods),
    xmeshes,
    guards,
    budgets,
    certificates: gatewaySide.certificates,
    authorityDates: gatewaySide.authorityDates,
    listDates: gatewaySide.listDates,
    tableForms: split.tableForms,
    deadlines: earliestDeadlines(graph, [...gatewaySide.deadlines, split.deadlines]),
  };
}
