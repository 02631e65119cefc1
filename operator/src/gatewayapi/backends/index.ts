export { parseAppProtocol } from "./app-protocol.ts";
export {
  type BackendReader,
  type BackendView,
  connectTimeoutMs,
  type Forwarded,
  type Picker,
  urlBackend,
} from "./backend.ts";
export { type BackendId, type BackendTransport, formatBackendKey, onlyPort, parseBackendKey } from "./backend-id.ts";
export {
  backendOfCallout,
  backendOfCluster,
  calloutCluster,
  forTokens,
  isSameDestination,
  namespaceOfCluster,
  isUnverified,
  overMtls,
  parseVariant,
  presenting,
  tlsUseOf,
  toPod,
  unverified,
  weightedClusterName,
  withBuffer,
  withCredentials,
  withoutCertificate,
  upgradeClustersOf,
  withRuleRetries,
} from "./cluster-name.ts";
export { clusterVariant } from "./cluster-variant.ts";
export { isLargeBuffer, ownBufferBytes, usedBy } from "./namespace-copies.ts";
export { hasPortOf } from "./endpoint-port.ts";
export {
  backendKeyOf,
  describeKind,
  serverKeysOfBackend,
  type Resolve,
  resolverFor,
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
export { filterOfUrlBackend, urlBackendKey } from "./backend-id.ts";
export { hostnameProblem } from "./hostname.ts";
export { type BackendGuard, type Bypasses, createBypasses } from "./bypass.ts";
export { createPodSelection } from "./pods.ts";
export { createMatcher, type PodsOf, type Selector, selectorKey } from "./selectors.ts";
export { withGuards } from "./guards.ts";
export type { Purpose } from "./purposes.ts";
export type { BackendReport } from "./kinds/definition.ts";
export { credentialHeadersOf, failoverCluster, sessionCluster } from "./failover-cluster.ts";
