export { type AddressList, admitsNobody } from "./address-list.ts";
export { type Buffers, defaultHttp2Windows } from "./buffers.ts";
export {
  type ClientSettings,
  defaultIdleMs,
  type RouteDefaults,
  type RuleDefaults,
  type SessionCookies,
} from "./client-settings.ts";
export {
  type AddressRange,
  mappedRange,
  parseRanges,
  proxiesIncludedIn,
  unmappedRange,
  withMappedRanges,
} from "./address-ranges.ts";
export { checkRules, describeRule, type RuleId, ruleOfReason } from "./check-rules.ts";
export { canonicalConfigJson, configSizeProblem, moduleConfigOf } from "./config-text.ts";
export type { CorsPolicy } from "./cors.ts";
export { withEncodedForms } from "./encoded-query.ts";
export type { Header, HeaderChange } from "./header-change.ts";
export type { HttpConnectionManager, KeptSlashes } from "./http-connection-manager.ts";
export {
  applyClusterBounds,
  type Cluster,
  type ClusterBounds,
  type EndpointAddress,
  type Endpoints,
  type FailoverMember,
  failoverMemberClusters,
  hashSourcesOf,
  hostOf,
  maySpeakHttp2,
  negotiatesHttp2,
  statsNameOf,
  type UpstreamTls,
  urlClusterMarker,
} from "./cluster.ts";
export {
  configurationKey,
  type ConfigurationKey,
  configurationOf,
  type GatewayKey,
  gatewayOf,
  nodesConfiguration,
  parseConfigurationKey,
} from "./configuration.ts";
export { configurationTraits } from "./configuration-traits.ts";
export {
  configurationOfNodeCluster,
  discoveryModeOf,
  keyOfPart,
  routeTablePartName,
  isFastPathTableName,
  listenerKey,
  listenerName,
  nodeClusterOf,
  parseListenerKey,
  parseResourceUseKey,
  gatewayOfTable,
  parseRouteTableKey,
  parseVirtualHostKey,
  preferredListenersKey,
  resourceUseKey,
  routeTableKey,
  routeTableKeyOf,
  routeTableName,
  virtualHostKey,
  virtualHostKeyOf,
  virtualHostName,
} from "./keys.ts";
export type {
  ExtensionProblem,
  ExtensionProblemReason,
  ExtensionSpec,
  ExtensionResult,
} from "./extension-check.ts";
export {
  bypassTimeouts,
  type CapturedConnections,
  capturedListenerKey,
  capturedListenerMetadataKey,
  type CapturedPort,
  capturedRouteTableKey,
  consumerChainName,
  filteredActionName,
  guardedActionName,
  namespaceOfConsumerChain,
  originalDstClusterName,
  parseCapturedRouteTable,
  passthroughChainName,
  type PodAddress,
  producerPortOf,
} from "./capture.ts";
export {
  defaultHeapBytes,
  heapLimitOf,
  heapShare,
  maxHeaders,
  maxModuleBytes,
  maxRegexProgramSize,
  memoryCosts,
} from "./limits.ts";
export {
  type Binding,
  type ClientValidation,
  computesFingerprints,
  type DownstreamTls,
  type FilterChain,
  fingerprintCommands,
  hasNetworkExtensions,
  type Listener,
  type TcpProxy,
  type UdpProxy,
  withTelemetry,
} from "./listener.ts";
export { describeRoute, formatOrigin, keyOfOrigin, type Origin, originAt } from "./origin.ts";
export {
  balancerTrafficPolicyOf,
  type ExtraContainer,
  type Proxy,
  type ProxyDeployment,
  type ProxyPort,
  type RequestedAddress,
  requestedAddressKey,
  reservedProxyFolders,
  reservedProxyPorts,
  type Toleration,
} from "./proxy.ts";
export {
  appliesToRule,
  coversHost,
  exceptedRouteKey,
  type ExceptionBypass,
  type FilterException,
  type HeaderTest,
  isSameRule,
} from "./filter-exception.ts";
export type { ExtensionConfig } from "./extension-config.ts";
export type { ChainLimit, Route, RouteTable, UnlistedHost, VirtualHost } from "./route.ts";
export {
  alwaysRespondsWithError,
  type BackendReceiver,
  failClosedCausesOf,
  type ForwardAction,
  isSubstituteResponse,
  mayHaveReceiverGuards,
  type Mirror,
  type PathChange,
  pathChangeOf,
  type RedirectAction,
  type RetryPolicy,
  type Rewrite,
  type RouteAction,
  type WeightedBackend,
} from "./route-action.ts";
export {
  hasValueConditions,
  matchesByPathAlone,
  type PathMatch,
  type RouteMatch,
  type ValueMatch,
} from "./route-match.ts";
export {
  type BackendFilters,
  type FilterServer,
  isAlwaysSkipped,
  isSkippedOnRule,
  type KeySource,
  maxPausingServiceFilters,
  type RequestFilter,
  type RouteExtension,
  type SessionPersistence,
  withRuleExceptions,
} from "./request-filter.ts";
export { type PathsToAuthorize, rewriteKeyOf, type RewritesByRoute, type RewriteToAuthorize } from "./second-run.ts";
export { ed25519NameSuffix, secretOfCertificate, type TlsCertificate } from "./secret.ts";
export type { Ir } from "./tables.ts";
export { tlsCiphers, type TlsParameters, tlsVersions } from "./tls-parameters.ts";
export {
  formatHashSources,
  type HashSource,
  type HealthCheck,
  type RetryBudget,
  type Shedding,
  type TrafficPolicy,
} from "./traffic-policy.ts";
export {
  buildSuffix,
  calloutsVariable,
  type ExtensionCode,
  extensionName,
  type HttpStage,
  httpStages,
  isGuardExtension,
  type ModuleFile,
  type ModuleOverride,
  type NativeCode,
  networkGuardMetadataKey,
  parseExtensionName,
  type TrafficExtension,
  type WasmCode,
  withoutBuildSuffix,
} from "./traffic-extension.ts";
export {
  defaultScriptLimits,
  luaGlobals,
  luaModules,
  luaOsFunctions,
  plainLuaGlobals,
  reservedStatePrefixes,
  type ScriptFailClosedMode,
  type ScriptLimitOverrides,
  type ScriptLimits,
  type ScriptLimitViolation,
  scriptNameOf,
} from "./lua-sandbox.ts";
export {
  type Provider,
  type ProviderFetchSpec,
  type ProviderState,
  providerStateKey,
  tenantPlaceholder,
} from "./provider.ts";
export {
  destinationOf,
  destinationsOf,
  type FilterList,
  type FilterListMap,
  filterListsOfBackend,
  type FilterPath,
  filterPathOf,
  filterPathsOf,
  filtersAfter,
  filtersBefore,
  filtersInOrder,
  filtersOfBackend,
  filtersOfHost,
  filtersOfRoute,
  filtersOfRule,
  filtersToBackend,
  listOwners,
  mapBackendFilters,
  mapBackends,
  mapRouteFilters,
  mapRuleFilters,
  withRuleFilters,
  namespaceOfDestination,
  routeBackendsOf,
  routeWithOnlyAction,
  serviceChecksOf,
  withBackendFilterLists,
} from "./filter-path.ts";
export { distrusting } from "./filter-placement.ts";
export { concurrencyOf, defaultTargetCPUPercent } from "./proxy-cpu.ts";
export { applyPatch, mergeKeysByList, type ProxyPatch } from "./proxy-patch.ts";
export {
  type AccessLog,
  type Collector,
  collectorsOf,
  type RouteObservation,
  type Telemetry,
  type Tracing,
} from "./telemetry.ts";
export { type Cause, causeKey, type CauseSubject, distinctCauses } from "./cause.ts";
export {
  type AdmittedCallers,
  callerIdentityFilterName,
  type CallerMatch,
  type DownstreamMtls,
  type EnrolledPodPort,
  enrolledPortKey,
  type EnrolmentStep,
  enrolmentSteps,
  gatewaySpiffeId,
  isIdentitySecretName,
  isReceiverRouteTable,
  meshClientAddressHeader,
  type MeshNode,
  meshPort,
  type MeshTrust,
  type MtlsPayload,
  type NodePod,
  nodeSpiffeId,
  ownIdentitySecretName,
  podUnreachedHeader,
  type ReceivedPort,
  receiverListenerKey,
  receiverListenerName,
  receiverRouteTableKey,
  rejectingChainName,
  serverNameOf,
  serviceAccountSpiffeId,
  serviceId,
  spiffeIdsAllowedOnNode,
  type UpstreamMtls,
} from "./mtls.ts";
export { type DialTarget, emptyNodeReport, type NodeReport, nodeReportPath, parseNodeReport } from "./node-report.ts";
export {
  isInEveryPart,
  type PartCount,
  keysInPart,
  partKeyOf,
  partKeys,
} from "./table-parts.ts";
export { isWarningRule, type WarningRule } from "./warning-rules.ts";
