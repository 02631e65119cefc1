export { type AddressList, admitsNobody } from "./address-list.ts";
export { type Buffers, usualWindows } from "./buffers.ts";
export {
  type ClientSettings,
  defaultIdleMs,
  type RouteDefaults,
  type RuleDefaults,
  type SessionCookies,
} from "./client-settings.ts";
export { type AddressRange, mappedRange, parseRanges, unmappedRange, withMappedRanges } from "./address-ranges.ts";
export { checkRules, describeRule, type RuleId, ruleOfReason } from "./check-rules.ts";
export { configSizeProblem, configText, moduleConfigOf } from "./config-text.ts";
export type { CorsPolicy } from "./cors.ts";
export type { Header, HeaderChange } from "./header-change.ts";
export type { HttpConnectionManager, KeptSlashes } from "./http-connection-manager.ts";
export {
  type Cluster,
  type ClusterBounds,
  type EndpointAddress,
  type Endpoints,
  type FailoverMember,
  hostOf,
  maySpeakHttp2,
  membersOf,
  negotiatesHttp2,
  statsNameOf,
  type UpstreamTls,
  urlMark,
  withBounds,
} from "./cluster.ts";
export {
  configurationKey,
  type ConfigurationKey,
  type ConfigurationKey as ProxyKey,
  configurationOf,
  type ConfigurationOwner,
  type GatewayKey,
  gatewayOf,
  nodesConfiguration,
  parseConfigurationKey,
} from "./configuration.ts";
export { configurationTraits } from "./configuration-traits.ts";
/** `ProxyKey` is the name that release 0.1 had for this type, kept for programs that use it. */
export {
  configurationOfNodeCluster,
  nodeClusterOf,
  runsTableLists,
  preferredListenersKey,
  discoveryOf,
  isOfEarlierChain,
  listenerKey,
  isFastTable,
  listenerName,
  parseListenerKey,
  parseRouteTableKey,
  parseUseKey,
  parseVirtualHostKey,
  routeTableKey,
  routeTableKeyOf,
  routeTableName,
  useKey,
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
  capturedMetadata,
  type CapturedPort,
  capturedRouteTable,
  consumerChain,
  consumerOf,
  filteredAction,
  originalDestination,
  parseCapturedRouteTable,
  passedOnChain,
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
  type ExtraContainer,
  ownFolders,
  ownPorts,
  type Proxy,
  type ProxyDeployment,
  type ProxyPort,
  type RequestedAddress,
  requestKey,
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
export type { ChainLimit, Route, RouteExtension, RouteTable, VirtualHost } from "./route.ts";
export {
  type BackendReceiver,
  causesOf,
  type ForwardAction,
  isClosed,
  isGuardedLater,
  isSubstituteResponse,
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
  maxWaitingOfService,
  type RequestFilter,
  type SessionPersistence,
  withRuleExceptions,
} from "./request-filter.ts";
export { ed25519Mark, secretOfCertificate, type TlsCertificate } from "./secret.ts";
export type { Ir } from "./tables.ts";
export { tlsCiphers, type TlsParameters, type TlsVersion, tlsVersions } from "./tls-parameters.ts";
export {
  formatHashSources,
  type HashSource,
  type HealthCheck,
  type RetryBudget,
  type Shedding,
  type TrafficPolicy,
} from "./traffic-policy.ts";
export {
  type ExtensionCode,
  buildSuffix,
  calloutsVariable,
  extensionName,
  guardKey,
  withoutBuildSuffix,
  type HttpStage,
  httpStages,
  type ModuleFile,
  type ModuleOverride,
  type NativeCode,
  parseExtensionName,
  isGuardExtension,
  type TrafficExtension,
  type WasmCode,
} from "./traffic-extension.ts";
export {
  defaultScriptLimits,
  type OwnLimits,
  type ScriptClosure,
  type ScriptLimits,
  type ScriptStop,
  luaGlobals,
  luaModules,
  luaOsFunctions,
  plainLuaGlobals,
  reservedStatePrefixes,
  scriptNameOf,
} from "./lua-sandbox.ts";
export {
  type Provider,
  type WantedProvider,
  type ProviderState,
  providerStateKey,
  tenantPlaceholder,
} from "./provider.ts";
export {
  bareRoute,
  destinationOf,
  destinationsOf,
  type FilterList,
  type FilterListMap,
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
  listsOfBackend,
  mapBackendFilters,
  mapBackends,
  mapRouteFilters,
  mapRuleFilters,
  namespaceOfDestination,
  routeBackendsOf,
  serviceChecksOf,
  withLists,
} from "./filter-path.ts";
export { concurrencyOf, defaultTargetCPUPercent } from "./proxy-cpu.ts";
export { applyPatch, patchKeys, type ProxyPatch } from "./proxy-patch.ts";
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
  accountId,
  type AdmittedCallers,
  callerFilter,
  type CallerMatch,
  clientHeader,
  closingChain,
  type DownstreamMtls,
  type EnrolledPodPort,
  enrolledPortKey,
  type EnrolmentStep,
  enrolmentSteps,
  gatewayId,
  isKeyName,
  isReceivedTable,
  keysOfNode,
  type MeshNode,
  meshPort,
  type MeshTrust,
  type MtlsPayload,
  nodeId,
  type NodePod,
  ownKeyName,
  type ReceivedPort,
  receivedRouteTable,
  receiverKey,
  receiverName,
  serverNameOf,
  serviceId,
  unreachedHeader,
  type UpstreamMtls,
} from "./mtls.ts";
export { type DialTarget, type NodeReport, parseNodeReport, reportPath, silentReport } from "./node-report.ts";
export { isInEveryPart, parsePartName, partKeyOf, partKeys, partName, wholeKey } from "./table-parts.ts";
export { isWarningRule, type WarningRule, warningRules } from "./warning-rules.ts";
