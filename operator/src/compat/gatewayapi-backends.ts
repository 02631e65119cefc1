// Keeps the deprecated exports for resolving backendRefs working, for programs that use earlier releases' API.
import { LabelServiceName } from "@gatewright/crd-types/discovery/v1";
import type { BackendObjectReference } from "@gatewright/crd-types/gateway/v1";
import { LabelServiceName as LabelImportName } from "@gatewright/crd-types/multicluster/v1beta1";
import {
  type BackendReader,
  type BackendTransport,
  formatBackendKey,
  parseBackendKey as parse,
  type ResolveBackend,
  backendResolverFor,
} from "../gatewayapi/backends/index.ts";
import type { Graph, Table } from "../core/lib/index.ts";
import type { Store } from "../core/store/index.ts";
import { translateXBackendUse } from "../gatewayapi/backends/kinds/xbackend/cluster.ts";
import { createBackendReader as createReader, withTrafficPolicy } from "../gatewayapi/backends/reader.ts";
import { formatBackendName } from "../gatewayapi/backend-objects.ts";
import { xbackendAuthorityRefs, type XBackendView } from "../gatewayapi/backends/kinds/xbackend/view.ts";
import { authorityKey } from "../gatewayapi/trust/index.ts";

export {
  /** @deprecated */ backendAsService as asService,
  /** @deprecated */ type BackendGuard,
  /** @deprecated */ type BackendId,
  /** @deprecated */ backendKeyOf,
  /** @deprecated */ backendOfCallout,
  /** @deprecated */ backendOfCluster,
  /** @deprecated */ type BackendReader,
  /** @deprecated */ type BackendStatusSource as BackendReport,
  /** @deprecated */ type BackendReports,
  /** @deprecated */ backendsOfSlice,
  /** @deprecated */ type BackendTransport,
  /** @deprecated */ type BackendView,
  /** @deprecated */ type GuardBypassChecks as Bypasses,
  /** @deprecated */ calloutClusterName as calloutCluster,
  /** @deprecated */ inClusterDnsNamesOf as clusterNamesIn,
  /** @deprecated */ deriveClusterVariant as clusterVariant,
  /** @deprecated */ createBackends,
  /** @deprecated */ createGuardBypassChecks as createBypasses,
  /** @deprecated */ createClusters,
  /** @deprecated */ createSelectorMatcher as createMatcher,
  /** @deprecated */ createPodSelection,
  /** @deprecated */ credentialHeadersOf,
  /** @deprecated */ backendDefinitionOf as definitionOf,
  /** @deprecated */ describeKind,
  /** @deprecated */ failoverCluster,
  /** @deprecated */ filterOfUrlBackend,
  /** @deprecated */ formatBackendKey,
  /** @deprecated */ tokenClusterName as forTokens,
  /** @deprecated */ type ForwardingClusters as Forwarded,
  /** @deprecated */ sliceHasServicePort as hasPortOf,
  /** @deprecated */ hostnameProblem,
  /** @deprecated */ indexTlsRefs,
  /** @deprecated */ isSameDestination,
  /** @deprecated */ isUnverifiedCluster as isUnverified,
  /** @deprecated */ type RouteClusterRefs as NamedClusters,
  /** @deprecated */ implicitPort as onlyPort,
  /** @deprecated */ mtlsClusterName as overMtls,
  /** @deprecated */ parseAppProtocol,
  /** @deprecated */ parseClusterVariant as parseVariant,
  /** @deprecated */ type BackendEndpointPicker as Picker,
  /** @deprecated */ type PodsOf,
  /** @deprecated */ policyTargetsIn,
  /** @deprecated */ clientCertClusterName as presenting,
  /** @deprecated */ type BackendPurpose as Purpose,
  /** @deprecated */ reportedBackendKinds,
  /** @deprecated */ type ResolveBackend as Resolve,
  /** @deprecated */ backendResolverFor as resolverFor,
  /** @deprecated */ type PodSelector as Selector,
  /** @deprecated */ selectorKey,
  /** @deprecated */ serverKeysOfBackend,
  /** @deprecated */ sessionFailoverCluster as sessionCluster,
  /** @deprecated */ sliceLabelsByKind as sliceOwners,
  /** @deprecated */ tlsUseOf,
  /** @deprecated */ podClusterName as toPod,
  /** @deprecated */ translateBackendKinds,
  /** @deprecated */ type UnresolvedBackendRef as Unresolved,
  /** @deprecated */ unverifiedClusterName as unverified,
  /** @deprecated */ upgradeClusterNames as upgradeClustersOf,
  /** @deprecated */ urlBackend,
  /** @deprecated */ urlBackendKey,
  /** @deprecated */ weightedClusterName,
  /** @deprecated */ credentialsClusterName as withCredentials,
  /** @deprecated */ withGuards,
  /** @deprecated */ stripClientCertSuffix as withoutCertificate,
  /** @deprecated */ ruleRetriesClusterName as withRuleRetries,
} from "../gatewayapi/backends/index.ts";
export {
  /** @deprecated */ createXBackends,
  /** @deprecated */ xbackendAuthorityRefs,
  /** @deprecated */ type XBackendView,
} from "../gatewayapi/backends/kinds/xbackend/view.ts";

/** @deprecated The CA objects that XBackends refer to, by `authorityKey`. */
export const indexXBackendAuthorities = (graph: Graph, { objects }: Store): Table<ReadonlySet<string>> =>
  graph.index("xbackendAuthorities", objects.XBackend, (backend) => xbackendAuthorityRefs(backend).map(authorityKey));

/** @deprecated Use `formatBackendKey`. */
export const backendKey = (namespace: string, service: string, port: number, transport?: BackendTransport): string =>
  formatBackendKey({ kind: "Service", key: `${namespace}/${service}`, port }, transport);

/**
 * Parses the key of a backend. The result's `service` is deprecated: use its `kind` and `key`.
 * @deprecated
 */
export function parseBackendKey(key: string): ReturnType<typeof parse> & { readonly service: string } {
  const backend = parse(key);
  return { ...backend, service: backend.key };
}

/** @deprecated Use `backendOfCluster`. */
export const serviceOfBackend = (backend: string): string => parse(backend).key;

/** @deprecated Use `ResolveBackend`, which takes the purpose of a reference. */
export type BackendResolver = (ref: BackendObjectReference, transport?: BackendTransport) => ReturnType<ResolveBackend>;

/** @deprecated Use `backendResolverFor`. This one resolves for requests that pass the backend's guards. */
export function createResolver(...sources: Parameters<typeof backendResolverFor>): BackendResolver {
  const resolve = backendResolverFor(...sources);
  return (ref, transport) => resolve(ref, "requests", transport);
}

type ReaderSources = Parameters<typeof createReader>[2] & { readonly xbackends?: Table<XBackendView> };

/**
 * Keeps the signature of earlier releases. The option `xbackends` is deprecated, since the reader now translates
 * XBackends itself.
 * @deprecated
 */
export function createBackendReader(
  graph: Graph,
  store: Store,
  { xbackends, ...sources }: ReaderSources,
  clusterDomain?: string,
): BackendReader {
  const read = createReader(graph, store, sources, clusterDomain);
  return (key) => {
    const backend = parse(key);
    if (xbackends === undefined || backend.kind !== "XBackend") return read(key);
    const view = translateXBackendUse(backend, xbackends.get(backend.key), sources.settingsFor);
    const hasRequests = backend.transport === "http" || backend.transport === "grpc";
    return hasRequests ? withTrafficPolicy(view, sources.trafficFor?.(formatBackendName(backend))) : view;
  };
}

/** @deprecated Use `sliceOwners`. */
export const ownerLabels = [
  ["Service", LabelServiceName],
  ["ServiceImport", LabelImportName],
] as const;
