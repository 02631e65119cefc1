// Wires up the first half of translation: classes, Gateways, listeners, backends and the attachment of routes. Each
// step is a table, which caches its results by key and recomputes only those whose inputs change.

import type { GatewayKey } from "../core/ir/index.ts";
import type { Graph, Table } from "../core/lib/index.ts";
import {
  createAttachments,
  createAttachPoints,
  createHostBorders,
  createListenerHosts,
  createNamespaceLabels,
  createServedHosts,
  type HostBorders,
  type HostShares,
  type ServedHosts,
} from "./attach/index.ts";
import {
  type BackendReports,
  createGuardBypassChecks,
  createPodSelection,
  indexTlsRefs,
  policyTargetsIn,
  createLostTlsLookup,
  withLostGuards,
  translateBackendKinds,
} from "./backends/index.ts";
import { createClasses } from "./classes.ts";
import { createServiceExtensions, withExtensionGuards, withServiceExtensions } from "./extensions/index.ts";
import {
  createBackendGuards,
  createClassFilters,
  createFetchAuthorities,
  createFilters,
  createFilterServers,
  createFilterTargets,
  createRateLimitService,
  createServiceFilters,
  createUrlCaDeadlines,
  type FilterTargets,
  indexUrlBackends,
  type RateLimitService,
  type ServiceFilters,
  withJwksServers,
  withUrlBackends,
} from "./filters/index.ts";
import {
  type BackendLimits,
  backendLimitsOf,
  type CertificateTables,
  clientCertificateOf,
  clientCertificateWarnings,
  createAttachedFilters,
  createBackendLimits,
  createCertificates,
  createClientSettings,
  createDeclaredListeners,
  createGatewayHostShares,
  createGatewayPorts,
  createGateways,
  createGatewayTls,
  createGuardedRouteCheck,
  createGuardRequirements,
  createListenerBackends,
  createListenerClaims,
  createListenerClusters,
  createListenerGroups,
  createListenerSetAdmissions,
  createListenerSets,
  createOverlaps,
  createOwnGateways,
  createParameters,
  createPortsWithHttp3,
  createTakenGuards,
  type GatewayParameters,
  indexDefaultGateways,
  indexFrontendAuthorities,
  indexListenerAuthorities,
  type OverlapsOf,
  translateProxies,
} from "./gateway/index.ts";
import type { TranslationInputs } from "./inputs.ts";
import {
  type BackendTrafficPolicies,
  createBackendTls,
  createBackendTraffic,
  createServicePolicies,
  indexPolicyAuthorities,
  type ServicePolicies,
} from "./policies/index.ts";
import {
  createMesh,
  createMeshRoutes,
  createXMeshes,
  type FilteredPorts,
  meshSettingsOf,
  type MeshView,
  withMeshEntry,
  type XMeshView,
} from "./mesh/index.ts";
import { createEnrolments, type Enrolments, exemptMtlsImports, withMtls } from "./mtls/index.ts";
import { createTelemetry } from "./observability/index.ts";
import { createGrants, type Grants } from "./refs/index.ts";
import { readerWithCredentials } from "./routes/index.ts";
import { type Authorities, authorityKey, createAuthorities } from "./trust/index.ts";
import type { RouteSources } from "./translate-routes.ts";
import type { ClassView, GatewaySide, ListenerSetView, TakenListener, TelemetryView } from "./views.ts";

/** Translates classes, Gateways and attachments, without reading the rules of routes. */
export function createGatewaySide(
  graph: Graph,
  inputs: TranslationInputs,
): GatewaySide &
  Omit<Required<CertificateTables>, "deadlines"> &
  RouteSources & {
    /** The times at which results change without an edit. */
    readonly deadlines: readonly Table<number>[];
    readonly backendLimits: Table<BackendLimits, GatewayKey>;
    /** Keyed by ListenerSet key. */
    readonly listenerSets: Table<ListenerSetView>;
    /** Keyed by `parentKey`. */
    readonly takenListeners: Table<readonly TakenListener[]>;
    readonly servicePolicies: ServicePolicies;
    readonly backendTraffic: BackendTrafficPolicies;
    readonly backendReports: BackendReports;
    readonly overlapsOf: OverlapsOf;
    readonly served: ServedHosts;
    readonly shares: HostShares;
    readonly borders: HostBorders;
    readonly grants: Grants;
    readonly serviceFilters: Table<ServiceFilters>;
    readonly telemetry: Table<TelemetryView>;
    readonly filteredPorts: FilteredPorts;
    readonly filterTargets: FilterTargets;
    readonly enrolments: Enrolments;
    readonly parameters: Table<GatewayParameters>;
    readonly xmeshes: Table<XMeshView>;
    readonly rateLimitService: RateLimitService;
    readonly authorityDates: Authorities["dates"];
    readonly listDates: Authorities["listDates"];
  } {
  // Classes first: they say which Gateways are ours, and nothing is computed for others.
  const { rootNamespace } = inputs.settings;
  const classes = createClasses(graph, inputs);
  const ownGateways = createOwnGateways(graph, inputs, classes);
  const xmeshes = createXMeshes(graph, inputs);
  const mesh = createMesh(graph, classes, xmeshes, rootNamespace);
  // Grants and labels of namespaces decide who may refer to whom, so they come before any reference.
  const grants = createGrants(graph, inputs.store, inputs.settings);
  const labels = createNamespaceLabels(graph, inputs.store.objects.Namespace);
  // ListenerSets that a Gateway admits have listeners and certificates like its own.
  const admissions = createListenerSetAdmissions(graph, inputs, ownGateways, labels);
  const certificates = createCertificates(graph, inputs, ownGateways, admissions);
  const authorities = createAuthorities(graph, inputs, [
    indexFrontendAuthorities(graph, ownGateways),
    indexListenerAuthorities(graph, ownGateways),
    indexListenerAuthorities(graph, inputs.store.objects.ListenerSet),
    indexPolicyAuthorities(graph, inputs.store),
    ...indexTlsRefs(graph, inputs.store, "authorities", (refs) => refs.authorities.map(authorityKey)),
  ]);
  // TLS settings for clients and backends apply to all listeners of a Gateway.
  const { gatewayTls, clientCertificates } = createGatewayTls(graph, {
    own: ownGateways,
    grants,
    certificates,
    authorities,
  });
  // The mesh always denies external names: a node's Envoy runs in the node's network, where a tenant's DNS name could
  // lead it to the node's own loopback.
  const backendLimits = withMeshEntry(graph, createBackendLimits(graph, ownGateways, classes), mesh, ({ config }) =>
    backendLimitsOf("the mesh", { ...config.spec?.backends, externalNames: "Deny" }),
  );
  // Filters and backends come before listeners, which may refer to both.
  const classFilters = withMeshEntry(
    graph,
    createClassFilters(graph, ownGateways, classes, rootNamespace),
    mesh,
    (view) => view.filters,
  );
  // Ports with mTLS come before backends, whose clusters they change.
  const enrolments = createEnrolments(graph, inputs, mesh);
  const filterTargets = createFilterTargets(graph, inputs.store);
  const { readService, ...backends } = createBackendSide(graph, inputs, {
    mesh,
    classes,
    grants,
    authorities,
    certificates,
    enrolments,
    filterTargets,
  });
  const rateLimitService = createRateLimitService(graph, classes, rootNamespace);
  const fetchAuthorities = createFetchAuthorities(graph, classes);
  const filters = createFilters(graph, { ...inputs, fetchAuthorities }, grants, readService, rateLimitService);
  const readBackend = withJwksServers(graph, withUrlBackends(readService, filters), filters);
  const filterServers = createFilterServers(graph, inputs.store.objects.HTTPFilter, rateLimitService);
  const listenerCallouts = createListenerBackends(
    graph,
    inputs.store,
    ownGateways,
    readBackend,
    [indexUrlBackends(graph, filters)],
    filterServers,
  );
  const attachedFilters = createAttachedFilters(graph, inputs.store.objects.HTTPFilter, filterTargets.selectingParent);
  const filterTables = { filters, classFilters, attachedFilters, listenerBackends: listenerCallouts.listenerBackends };
  // Parameters decide whether a Gateway is served at all.
  const parameters = createParameters(graph, inputs, ownGateways, classes);
  const clientSettings = createClientSettings(graph, { own: ownGateways, classes, parameters });
  const serviceFilters = createServiceFilters(graph, inputs.store, filters, filterTargets);
  const telemetry = createTelemetry(graph, inputs, {
    classes,
    mesh,
    parameters,
    grants,
    readBackend: readerWithCredentials(readBackend, serviceFilters),
    backendLimits,
    clientCertificates,
  });
  const shares = createGatewayHostShares(graph, { own: ownGateways, classes, parameters });
  // Listeners are validated before conflict detection, which depends on whether each can serve.
  const { stated: validatedListeners, check } = createDeclaredListeners(graph, inputs, {
    own: ownGateways,
    admissions,
    grants,
    certificates,
    authorities,
    filterTables,
    gatewayTls,
    backendLimits,
    shares,
  });
  const guardRequirements = createGuardRequirements(graph, { own: ownGateways, classes, parameters });
  const listenerSources = {
    stated: validatedListeners,
    conflictsOf: createListenerClaims(graph, validatedListeners),
    hasGuardedRoute: createGuardedRouteCheck(
      graph,
      inputs.store,
      filterTargets,
      labels,
      guardRequirements,
      validatedListeners,
    ),
  };
  // A ListenerSet is served only if its Gateway is.
  const gateways = createGateways(graph, inputs, {
    ...listenerSources,
    own: ownGateways,
    classes,
    gatewayTls,
    parameters,
  });
  // Only without conflicts is it clear from which wider listener a ListenerSet takes a host, and so which guards.
  const { takenListeners, listenersOfSet } = createTakenGuards(graph, inputs.store, {
    ...listenerSources,
    check,
    shares,
  });
  const listenerSets = createListenerSets(graph, inputs, { ...listenerSources, listenersOfSet, admissions, gateways });
  const listenerGroups = createListenerGroups(graph, gateways, listenerSets, shares);
  // Attachment needs the hostnames of all listeners of a port, because the most specific listener gets a request.
  const served = createServedHosts(graph, listenerGroups);
  const { routeObjects, services, filteredPorts } = createMeshRoutes(
    graph,
    inputs,
    mesh,
    enrolments.portsOf,
    filterTargets,
  );
  const attachPoints = createAttachPoints(graph, listenerGroups, served, shares);
  const defaultGateways = indexDefaultGateways(graph, gateways);
  const attachments = createAttachments(
    graph,
    routeObjects,
    attachPoints,
    labels,
    services,
    defaultGateways,
    shares,
    inputs.losses,
  );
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
    takenListeners,
    attachments,
    served,
    shares,
    borders: createHostBorders(graph, attachments, shares, served),
    ...createListenerHosts(graph, listenerGroups, served),
    overlapsOf: createOverlaps(listenerGroups, served),
    ...certificates,
    authorityDates: authorities.dates,
    listDates: authorities.listDates,
    deadlines: [
      certificates.deadlines,
      authorities.deadlines,
      createUrlCaDeadlines(graph, { ...inputs, fetchAuthorities }, filters),
    ].flat(),
    clientCertificates,
    clientSettings,
    guardRequirements,
    parameters,
    backendLimits,
    filters,
    filterServers,
    filterTargets,
    rateLimitService,
    ...backends,
    readBackend,
    grants,
    serviceFilters,
    telemetry,
    listenerBackendKeys: [
      ...listenerCallouts.listenerBackendKeys,
      graph.index("backendsOfTelemetry", telemetry, (view) => view.backends),
    ],
    listenerClusters: createListenerClusters(graph, { listenerGroups, clientCertificates }),
    proxies: translateProxies(graph, inputs, {
      own: ownGateways,
      classes,
      parameters,
      clientSettings,
      gateways,
      ports: createPortsWithHttp3(graph, createGatewayPorts(graph, listenerGroups), listenerGroups, clientSettings),
    }),
  };
}

type BackendSideSources = {
  readonly classes: Table<ClassView>;
  readonly grants: Grants;
  readonly authorities: Authorities;
  readonly certificates: CertificateTables;
  readonly enrolments: Enrolments;
  readonly mesh: Table<MeshView>;
  readonly filterTargets: FilterTargets;
};

/** Translates backends and their policies, which do not depend on who refers to them. */
function createBackendSide(
  graph: Graph,
  { store, settings, losses }: TranslationInputs,
  { classes, grants, authorities, certificates, enrolments, filterTargets, mesh }: BackendSideSources,
) {
  const targets = policyTargetsIn(store);
  const backendTls = createBackendTls(graph, store, authorities, targets);
  const servicePolicies = createServicePolicies(
    graph,
    store,
    backendTls,
    targets,
    () => meshSettingsOf(mesh) !== undefined,
  );
  const backendTraffic = createBackendTraffic(graph, store, targets);
  const podsOf = createPodSelection(graph, store);
  const serviceExtensions = createServiceExtensions(graph, store, classes);
  const present = withExtensionGuards(graph, createBackendGuards(graph, store, filterTargets), serviceExtensions);
  const guards = withLostGuards(graph, store, present, losses);
  const { read, reports } = translateBackendKinds(
    graph,
    store,
    {
      policyFor: backendTls.policyFor,
      settingsFor: servicePolicies.settingsFor,
      lostTlsOf: createLostTlsLookup(losses, enrolments.ports),
      trafficFor: backendTraffic.trafficFor,
      authorities,
      guards,
      certificateOf: (namespace, ref) =>
        clientCertificateOf({ kind: "XBackend", namespace }, ref, grants, certificates),
      certificateWarningsOf: (namespace, ref) =>
        clientCertificateWarnings({ kind: "XBackend", namespace }, ref, grants, certificates),
      bypasses: exemptMtlsImports(createGuardBypassChecks(graph, store, guards, podsOf), enrolments),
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
