// The order of translation: each step reads those before it.

import type { ClientSettings, GatewayKey, Ir, Listener, MeshNode, ProviderOrder } from "../core/ir/index.ts";
import type { Graph, Table } from "../core/lib/index.ts";
import type { DatabaseOrder } from "../modules/index.ts";
import {
  createAttachments,
  createAttachPoints,
  createListenerHosts,
  createNamespaceLabels,
  createServedHosts,
} from "./attach/index.ts";
import {
  type BackendReports,
  createBypasses,
  createPodSelection,
  indexTlsRefs,
  policyTargetsIn,
  translateBackendKinds,
} from "./backends/index.ts";
import { createClasses } from "./classes.ts";
import { createDatabaseOrders } from "./databases.ts";
import {
  createServiceExtensions,
  type ExtensionPlans,
  type Extensions,
  withExtensionGuards,
  withServiceExtensions,
} from "./extensions/index.ts";
import {
  type ClassFilters,
  createBackendGuards,
  createClassFilters,
  createFilters,
  createFilterServers,
  createFilterTargets,
  createProviderOrders,
  createRateLimitService,
  type FilterTargets,
  type RateLimitService,
  indexUrlBackends,
  withKeyServers,
  withUrlBackends,
} from "./filters/index.ts";
import {
  type BackendLimits,
  backendLimitsOf,
  type CertificateTables,
  clientCertificateOf,
  createAdmissions,
  createBackendSecretUses,
  createAttachedFilters,
  createCertificates,
  createClaims,
  createClientSettings,
  createClusterUses,
  createGateways,
  createGatewayTls,
  createHttp3,
  createListenerBackends,
  createListenerClusters,
  createListenerGroups,
  createListenerNeeds,
  createListeners,
  createListenerSets,
  createBackendLimits,
  createOverlaps,
  createOwnGateways,
  createParameters,
  createPorts,
  createPortsWithHttp3,
  createProxies,
  createStatedListeners,
  createUnclaimedGateways,
  createWaitingGateways,
  indexDefaultGateways,
  indexFrontendAuthorities,
  indexListenerAuthorities,
  isDeniedCluster,
  type OverlapsOf,
  withHttp3,
} from "./gateway/index.ts";
import type { Inputs } from "./inputs.ts";
import {
  type BackendTlsView,
  type BackendTrafficPolicies,
  createBackendTls,
  createBackendTraffic,
  createServicePolicies,
  indexPolicyAuthorities,
  type ServicePolicies,
} from "./policies/index.ts";
import {
  createCapturedListeners,
  createMesh,
  createMeshRoutes,
  createXMeshes,
  type XMeshView,
  type FilteredPorts,
  type MeshView,
  withNodes,
} from "./mesh/index.ts";
import {
  createEnrolments,
  createMeshNodes,
  type Enrolments,
  withCallerIdentity,
  withMtls,
  withReceivedImports,
} from "./mtls/index.ts";
import { createTelemetry, withRouteAttributes } from "./observability/index.ts";
import { createGrants, type Grants } from "./refs/index.ts";
import { createStatuses } from "./status/index.ts";
import { type Authorities, authorityKey, createAuthorities } from "./trust/index.ts";
import { createRouteSide, type RouteSources } from "./translate-routes.ts";
import type {
  AttachmentView,
  ClassView,
  DesiredStatus,
  FilterView,
  GatewaySide,
  GatewayView,
  ListenerGroup,
  ListenerSetView,
  RulesView,
  TelemetryView,
} from "./views.ts";

export type Translation = {
  readonly ir: Ir;
  readonly extensionPlans: ExtensionPlans;
  /** The identity providers whose keys must be fetched, by the namespace of the HTTPFilters that use them. */
  readonly providerOrders: Table<readonly ProviderOrder[]>;
  /**
   * The GeoIP databases to fetch, by the name of the class. It is optional because programs written for earlier
   * releases build a `Translation` without it.
   */
  readonly databaseOrders?: Table<readonly DatabaseOrder[]>;
  readonly sitesSelectedBy: Extensions["selectedBy"];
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
  /** Keyed by Gateway key. */
  readonly classFilters: Table<ClassFilters>;
  /**
   * The client settings of each Gateway, by its key, unless all settings have their defaults. It is optional because
   * programs of earlier releases build a translation without it.
   */
  readonly clientSettings?: Table<ClientSettings>;
  /** Keyed by BackendTLSPolicy key. */
  readonly tlsPolicies: Table<BackendTlsView>;
  /** The mesh's settings. Read them with `meshSettingsOf`. */
  readonly mesh: Table<MeshView>;
  readonly enrolments: Enrolments;
  /** What each node needs for mTLS, by its name. */
  readonly meshNodes: Table<MeshNode>;
  /** Keyed by name; only ours. */
  readonly xmeshes: Table<XMeshView>;
  /** The times at which statuses change without an edit, in milliseconds. */
  readonly deadlines: Table<number>;
};

/**
 * The tables that `check` and `explain` read. Those for mTLS are not required, because programs written for earlier
 * releases build this value without them.
 */
export type Inspected = Omit<Translation, "enrolments" | "meshNodes"> & Partial<Pick<Translation, "enrolments">>;

/**
 * Translates Gateway API objects to the IR and desired statuses. Work happens when the graph settles, and only for entries whose inputs
 * changed.
 */
export function createTranslation(graph: Graph, inputs: Inputs): Translation {
  // Gateways first: routes need to know where they are attached.
  const side = createGatewaySide(graph, inputs);
  const { gateways, attachments, proxies } = side;
  const routes = createRouteSide(graph, inputs, side);
  const { rules, filters } = routes;
  // Listeners come after rules, because their filter chains contain the backends of TCP, TLS and UDP routes.
  const listeners = createListeners(graph, inputs, { ...side, rules });
  const { enrolments } = side;
  const captured = withCallerIdentity(
    graph,
    createCapturedListeners(graph, inputs, { ...side, rules }),
    enrolments,
    routes,
  );
  const extended = graph.join<Listener>("extendedListeners", {
    keysOf: [listeners, captured],
    compute: (key) => routes.extensions.extendListener(key, listeners.get(key) ?? captured.get(key)),
    equal: Object.is,
  });
  // HTTP/3 comes after extensions, some of which rule it out.
  const http3 = createHttp3(graph, inputs, extended, proxies);
  const allListeners = graph.join<Listener>("allListeners", {
    keysOf: [extended, http3.listeners, routes.receivers.listener],
    compute: (key) => extended.get(key) ?? http3.listeners.get(key) ?? routes.receivers.listener.get(key),
    equal: Object.is,
  });
  const clusterUses = createClusterUses(graph, routes.clusterUses, allListeners, (use) =>
    isDeniedCluster(use, side.backendLimits, routes.clusters),
  );
  const backendSecrets = createBackendSecretUses(graph, clusterUses, routes.clusters);
  return {
    ir: {
      proxies,
      listeners: allListeners,
      ...createListenerNeeds(graph, listeners, side.certificates, side.clientCertificates, backendSecrets),
      routeTables: withRouteAttributes(graph, withHttp3(graph, routes.routeTables, http3), side.telemetry),
      virtualHosts: routes.virtualHosts,
      virtualHostsOf: routes.virtualHostsOf,
      clusters: routes.clusters,
      endpoints: routes.endpoints,
      clusterUses,
    },
    // Statuses report what all steps have found.
    statuses: graph.deferrable(() =>
      createStatuses(graph, inputs, { ...routes, ...side, rules, filters, listeners: extended, http3: http3.views }),
    ),
    classes: side.classes,
    listenerGroups: side.listenerGroups,
    extensionPlans: routes.extensions.plans,
    providerOrders: createProviderOrders(graph, filters, routes.endpoints),
    databaseOrders: createDatabaseOrders(graph, inputs.store, side.classes, side.classFilters),
    sitesSelectedBy: routes.extensions.selectedBy,
    gateways,
    unclaimed: createUnclaimedGateways(graph, inputs),
    waiting: createWaitingGateways(graph, gateways),
    attachments,
    rules,
    filters,
    classFilters: side.classFilters,
    clientSettings: side.clientSettings,
    tlsPolicies: routes.tlsPolicies,
    mesh: side.mesh,
    enrolments,
    meshNodes: createMeshNodes(graph, inputs, enrolments, routes.enrolledPods),
    xmeshes: side.xmeshes,
    deadlines: side.deadlines,
  };
}

/** Merges tables of deadlines, which must have no key in common. */
const allDeadlines = (graph: Graph, tables: readonly Table<number>[]): Table<number> =>
  graph.join<number>("deadlines", {
    keysOf: tables,
    compute: (key) => tables.map((table) => table.get(key)).find((ms) => ms !== undefined),
  });

/** Translates classes, Gateways and attachments, without reading the rules of routes. */
export function createGatewaySide(
  graph: Graph,
  inputs: Inputs,
): GatewaySide &
  Required<CertificateTables> &
  RouteSources & {
    readonly backendLimits: Table<BackendLimits, GatewayKey>;
    /** Keyed by ListenerSet key. */
    readonly listenerSets: Table<ListenerSetView>;
    readonly servicePolicies: ServicePolicies;
    readonly backendTraffic: BackendTrafficPolicies;
    readonly backendReports: BackendReports;
    readonly overlapsOf: OverlapsOf;
    readonly telemetry: Table<TelemetryView>;
    readonly filteredPorts: FilteredPorts;
    readonly filterTargets: FilterTargets;
    readonly enrolments: Enrolments;
    readonly xmeshes: Table<XMeshView>;
    readonly rateLimitService: RateLimitService;
  } {
  // Classes first: they say which Gateways are ours, and nothing is computed for others.
  const { rootNamespace } = inputs.settings;
  const classes = createClasses(graph, inputs);
  const own = createOwnGateways(graph, inputs, classes);
  const xmeshes = createXMeshes(graph, inputs);
  const mesh = createMesh(graph, classes, xmeshes, rootNamespace);
  // Grants and labels of namespaces decide who may refer to whom, so they come before any reference.
  const grants = createGrants(graph, inputs.store, inputs.settings);
  const labels = createNamespaceLabels(graph, inputs.store.objects.Namespace);
  // ListenerSets that a Gateway admits have listeners and certificates like its own.
  const admissions = createAdmissions(graph, inputs, own, labels);
  const certificates = createCertificates(graph, inputs, own, admissions);
  const authorities = createAuthorities(graph, inputs, [
    indexFrontendAuthorities(graph, own),
    indexListenerAuthorities(graph, own),
    indexListenerAuthorities(graph, inputs.store.objects.ListenerSet),
    indexPolicyAuthorities(graph, inputs.store),
    ...indexTlsRefs(graph, inputs.store, "authorities", (refs) => refs.authorities.map(authorityKey)),
  ]);
  // TLS settings for clients and backends apply to all listeners of a Gateway.
  const { gatewayTls, clientCertificates } = createGatewayTls(graph, { own, grants, certificates, authorities });
  // The mesh always denies external names: a node's Envoy runs in the node's network, where a tenant's DNS name could
  // lead it to the node's own loopback.
  const backendLimits = withNodes(graph, createBackendLimits(graph, own, classes), mesh, ({ config }) =>
    backendLimitsOf("the mesh", { ...config.spec?.backends, externalNames: "Deny" }),
  );
  // Filters and backends come before listeners, which may refer to both.
  const classFilters = withNodes(
    graph,
    createClassFilters(graph, own, classes, rootNamespace),
    mesh,
    (view) => view.filters,
  );
  // Enrolled ports come before backends, whose clusters they change.
  const enrolments = createEnrolments(graph, inputs, mesh);
  const filterTargets = createFilterTargets(graph, inputs.store);
  const { readService, ...backends } = createBackendSide(graph, inputs, {
    classes,
    grants,
    authorities,
    certificates,
    enrolments,
    filterTargets,
  });
  const rateLimitService = createRateLimitService(graph, classes, rootNamespace);
  const filters = createFilters(graph, inputs, grants, readService, rateLimitService);
  const readBackend = withKeyServers(graph, withUrlBackends(readService, filters), filters);
  const filterServers = createFilterServers(graph, inputs.store.objects.HTTPFilter, rateLimitService);
  const asked = createListenerBackends(
    graph,
    inputs.store,
    own,
    readBackend,
    [indexUrlBackends(graph, filters)],
    filterServers,
  );
  const attachedFilters = createAttachedFilters(graph, inputs.store.objects.HTTPFilter, filterTargets.selectingParent);
  const filterTables = { filters, classFilters, attachedFilters, listenerBackends: asked.listenerBackends };
  // Parameters decide whether a Gateway is served at all.
  const parameters = createParameters(graph, inputs, own, classes);
  const clientSettings = createClientSettings(graph, inputs, { own, classes, parameters });
  const telemetrySources = { classes, mesh, parameters, grants, readBackend, backendLimits, clientCertificates };
  const telemetry = createTelemetry(graph, inputs, telemetrySources);
  // Listeners are validated before conflict detection, which depends on whether each can serve.
  const stated = createStatedListeners(graph, inputs, {
    own,
    admissions,
    grants,
    certificates,
    authorities,
    filterTables,
    gatewayTls,
    backendLimits,
  });
  const conflictsOf = createClaims(graph, stated);
  // A ListenerSet is served only if its Gateway is.
  const gateways = createGateways(graph, inputs, { own, classes, stated, conflictsOf, gatewayTls, parameters });
  const listenerSets = createListenerSets(graph, inputs, { admissions, stated, conflictsOf, gateways });
  const listenerGroups = createListenerGroups(graph, gateways, listenerSets);
  // Attachment needs the hostnames of all listeners of a port, because the most specific listener gets a request.
  const served = createServedHosts(graph, listenerGroups);
  const { routeObjects, services, filteredPorts } = createMeshRoutes(
    graph,
    inputs,
    mesh,
    enrolments.portsOf,
    filterTargets,
  );
  const attachPoints = createAttachPoints(graph, listenerGroups, served);
  return {
    classes,
    classFilters,
    mesh,
    enrolments,
    xmeshes,
    filteredPorts,
    routeObjects,
    gateways,
    listenerSets,
    listenerGroups,
    attachments: createAttachments(
      graph,
      routeObjects,
      attachPoints,
      labels,
      services,
      indexDefaultGateways(graph, gateways),
    ),
    ...createListenerHosts(graph, listenerGroups, served),
    overlapsOf: createOverlaps(listenerGroups, served),
    ...certificates,
    deadlines: allDeadlines(graph, [certificates.deadlines, authorities.deadlines ?? []].flat()),
    clientCertificates,
    clientSettings,
    backendLimits,
    filters,
    filterServers,
    filterTargets,
    rateLimitService,
    ...backends,
    readBackend,
    telemetry,
    listenerBackendKeys: [
      ...asked.listenerBackendKeys,
      graph.index("backendsOfTelemetry", telemetry, (view) => view.backends),
    ],
    listenerClusters: createListenerClusters(graph, { listenerGroups, clientCertificates }),
    proxies: createProxies(graph, inputs, {
      own,
      classes,
      parameters,
      clientSettings,
      gateways,
      ports: createPortsWithHttp3(graph, createPorts(graph, listenerGroups), listenerGroups, clientSettings),
    }),
  };
}

type BackendSources = {
  readonly classes: Table<ClassView>;
  readonly grants: Grants;
  readonly authorities: Authorities;
  readonly certificates: CertificateTables;
  readonly enrolments: Enrolments;
  readonly filterTargets: FilterTargets;
};

/** Translates backends and their policies, which do not depend on who refers to them. */
function createBackendSide(
  graph: Graph,
  { store, settings }: Inputs,
  { classes, grants, authorities, certificates, enrolments, filterTargets }: BackendSources,
) {
  const targets = policyTargetsIn(store);
  const backendTls = createBackendTls(graph, store, authorities, targets);
  const servicePolicies = createServicePolicies(graph, store, backendTls, targets);
  const backendTraffic = createBackendTraffic(graph, store, targets);
  const podsOf = createPodSelection(graph, store);
  const serviceExtensions = createServiceExtensions(graph, store, classes);
  const guards = withExtensionGuards(graph, createBackendGuards(graph, store, filterTargets), serviceExtensions);
  const { read, reports } = translateBackendKinds(
    graph,
    store,
    {
      ...backendTls,
      ...servicePolicies,
      ...backendTraffic,
      authorities,
      guards,
      certificateOf: (namespace, ref) =>
        clientCertificateOf({ kind: "XBackend", namespace }, ref, grants, certificates),
      bypasses: withReceivedImports(createBypasses(graph, store, guards, podsOf), enrolments),
      withMtls: (plain) => withMtls(plain, enrolments),
      isFromFiles: settings.isOnlyController === true,
    },
    settings.clusterDomain,
  );
  return {
    backendTls,
    servicePolicies,
    backendTraffic,
    podsOf,
    serviceExtensions,
    backendReports: reports,
    readService: withServiceExtensions(read, serviceExtensions),
  };
}
