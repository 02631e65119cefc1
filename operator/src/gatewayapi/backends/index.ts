export { parseAppProtocol } from "./app-protocol.ts";
export {
  type BackendReader,
  type BackendView,
  connectTimeoutMs,
  type ForwardingClusters,
  type Picker,
  urlBackend,
} from "./backend.ts";
export {
  type BackendId,
  type BackendTransport,
  filterOfUrlBackend,
  formatBackendKey,
  onlyPort,
  parseBackendKey,
  urlBackendKey,
} from "./backend-id.ts";
export {
  backendOfCallout,
  backendOfCluster,
  calloutCluster,
  isSameDestination,
  isUnverified,
  mtlsCluster,
  namespaceOfCluster,
  parseVariant,
  podCluster,
  tlsUseOf,
  tokenCluster,
  unverifiedCluster,
  upgradeClustersOf,
  weightedClusterName,
  withBuffer,
  withClientCertificate,
  withCredentials,
  withoutCertificate,
  withRuleRetries,
} from "./cluster-name.ts";
export { clusterVariant } from "./cluster-variant.ts";
export { clusterForNamespace, isLargeBuffer, ownBufferBytes } from "./namespace-copies.ts";
export { hasPortOf } from "./endpoint-port.ts";
export {
  backendKeyOf,
  describeKind,
  type ResolveBackend,
  resolverFor,
  serverKeysOfBackend,
  type Unresolved,
} from "./resolve.ts";
export { createBackends, createClusters, type NamedClusters } from "./tables.ts";
export {
  type BackendReports,
  clusterNamesIn,
  createBackendReader,
  translateBackendKinds,
} from "./reader.ts";
export { asService, definitionOf, sliceOwners, policyTargetsIn, reportedBackendKinds } from "./kinds/list.ts";
export { backendsOfSlice } from "./slices.ts";
export { indexTlsRefs } from "./tls-refs.ts";
export { hostnameProblem } from "./hostname.ts";
export { type BackendBypasses, type BackendGuard, createBackendBypasses } from "./bypass.ts";
export { createPodSelection } from "./pods.ts";
export { createSelectorMatcher, type PodSelector, type PodsOf, selectorKey } from "./selectors.ts";
export { withGuards } from "./guards.ts";
export type { BackendPurpose } from "./purposes.ts";
export type { BackendReport } from "./kinds/definition.ts";
export { credentialHeadersOf, failoverCluster, sessionCluster } from "./failover-cluster.ts";
