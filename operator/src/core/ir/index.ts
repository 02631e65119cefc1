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
export { configText, moduleConfigOf, sizeProblem } from "./config-text.ts";
export type { CorsPolicy } from "./cors.ts";
export type { Header, HeaderChange } from "./header-change.ts";
export type { HttpConnectionManager, KeptSlashes } from "./http-connection-manager.ts";
export type { Cluster, ClusterBounds, EndpointAddress, Endpoints, FailoverMember, UpstreamTls } from "./cluster.ts";
export {
  type ConfigurationKey,
  configurationKey,
  configurationOf,
  type ConfigurationOwner,
  type GatewayKey,
  gatewayOf,
  nodesConfiguration,
  parseConfigurationKey,
} from "./configuration.ts";
export { configurationTraits } from "./configuration-traits.ts";
/** `ProxyKey` is the name that release 0.1 had for this type, kept for programs that use it. */
export type { ConfigurationKey as ProxyKey } from "./configuration.ts";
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
  type CapturedConnections,
  capturedListenerKey,
  capturedMetadata,
  type CapturedPort,
  capturedRouteTable,
  filteredAction,
  consumerChain,
  consumerOf,
  type PodAddress,
  bypassing,
  originalDestination,
  parseCapturedRouteTable,
  passedOnChain,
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
export { computesFingerprints, fingerprintCommands, hasNetworkExtensions, withTelemetry } from "./listener.ts";
export type {
  Binding,
  ClientValidation,
  DownstreamTls,
  FilterChain,
  Listener,
  TcpProxy,
  UdpProxy,
} from "./listener.ts";
export { describeRoute, formatOrigin, keyOfOrigin, type Origin, originAt } from "./origin.ts";
export {
  type Proxy,
  type ProxyDeployment,
  type ProxyPort,
  type RequestedAddress,
  requestKey,
  type Toleration,
} from "./proxy.ts";
export {
  coversHost,
  type ExceptedDetour,
  exceptedRouteKey,
  type FilterException,
  type HeaderTest,
  holdsFor,
  isSameRule,
} from "./filter-exception.ts";
export type { ExtensionConfig } from "./extension-config.ts";
export type { ChainLimit, Route, RouteExtension, RouteTable, VirtualHost } from "./route.ts";
export type {
  ForwardAction,
  Mirror,
  PathChange,
  RedirectAction,
  RetryPolicy,
  Rewrite,
  RouteAction,
  WeightedBackend,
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
  type KeySource,
  maxWaitingOfService,
  type RequestFilter,
  type Server,
  type SessionPersistence,
} from "./request-filter.ts";
export { ed25519Mark, secretOfCertificate, type TlsCertificate } from "./secret.ts";
export type { Ir } from "./tables.ts";
export { tlsCiphers, type TlsParameters, type TlsVersion, tlsVersions } from "./tls-parameters.ts";
export {
  formatHashSources,
  type HashSource,
  type HealthCheck,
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
  backendsOf,
  filtersAfter,
  filtersBefore,
  filtersOfBackend,
  filtersOfHost,
  filtersOfRoute,
  filtersOfRule,
  filtersOnWay,
  type Filters,
  bareRoute,
  checksOf,
  destinationOf,
  destinationsOf,
  namespaceOfDestination,
  listsOfBackend,
  mapBackendFilters,
  mapBackends,
  type ListMap,
  mapRouteFilters,
  mapRuleFilters,
  owners,
  sequenceOf,
  type Way,
  wayOf,
  waysOf,
  withLists,
} from "./way.ts";
export { hostOf, maySpeakHttp2, membersOf, negotiatesHttp2, urlMark } from "./cluster.ts";
export { concurrencyOf, defaultTargetCPUPercent } from "./proxy-cpu.ts";
export { applyPatch, patchKeys, type ProxyPatch } from "./proxy-patch.ts";
export { ownFolders, ownPorts } from "./proxy.ts";
export type { RetryBudget } from "./traffic-policy.ts";
export {
  type AccessLog,
  type Collector,
  collectorsOf,
  type Observation,
  type Telemetry,
  type Tracing,
} from "./telemetry.ts";
export { statsNameOf, withBounds } from "./cluster.ts";
export { type Cause, causeKey, distinctCauses, type Subject } from "./cause.ts";
export { type BackendReceiver, causesOf, isClosed, isGuardedLater, isStandIn, pathChangeOf } from "./route-action.ts";
export type { FurtherContainer } from "./proxy.ts";
export {
  accountId,
  type AdmittedCallers,
  callerFilter,
  type CallerMatch,
  type Carried,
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
export { isAlwaysSkipped, isSkippedOnRule, seenFrom } from "./request-filter.ts";
export { isWarningRule, type WarningRule, warningRules } from "./warning-rules.ts";
