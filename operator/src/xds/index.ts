export { firstEntryPattern } from "./listeners/forwarding.ts";
export {
  decoratedAddressPattern,
  lastEntryPattern,
  lastEntryWithPortPattern,
  missingAddress,
  unreadableAddressFilterName,
} from "./listeners/client-address.ts";
export { escapedDotsFilterName, lowerCaseMethodFilterName } from "./listeners/ambiguous-requests.ts";
export { ownConnectionFilterName } from "./clusters/own-connections.ts";
export { type AdsIdentity, adsIdentityFiles } from "./ads-identity.ts";
export { type BootstrapOptions, buildBootstrap, type SocketLocation } from "./bootstrap.ts";
export { buildSecret } from "./secret.ts";
export {
  buildAmendments,
  callersFilter,
  type CapturePoint,
  podCelMapEntry,
  podMatcherAdaptation,
  receivedFirewallMark,
} from "./mesh/index.ts";
export { buildDrainingTable } from "./draining-table.ts";
export { checkExtension, deprecatedFields, withoutCredentials } from "./extension/index.ts";
export { knownFilters } from "../filters/index.ts";
export {
  type ResourceType,
  type XdsProblem,
  xdsResourceTypes,
} from "./resource.ts";
export {
  authnExceptContainer,
  backstopFilterName,
  buildRequestFilter,
  dotSegmentMatchers,
  dotSegmentsFilterName,
  filtersOfRoute,
  matchesExceptions,
  shrinkClientTable,
} from "./filters/index.ts";
export {
  ambiguousPathRouteName,
  buildMatch,
  buildPlannedRoute,
  buildRouteTable,
  buildVirtualHost,
  isUploadRouteMatch,
} from "./route/index.ts";
export { dumpByType, staticConfig } from "./static-config.ts";
export { createXdsTables, type XdsTables } from "./tables.ts";
export { traceparentMutationName } from "./observability/sampler.ts";
export { assemblePart, keyModuleFiles, scopeCollections } from "./split/index.ts";
export { refusedChainSuffix } from "./listeners/listener-chains.ts";
export { buildDryRunHost, buildDryRunStage, buildDryRunTable, type DryRun } from "./dry-run.ts";
export {
  buildDryRunCluster,
  buildDryRunListener,
  createChainDryRunBuilder,
  dryRunName,
  type SecretMaterial,
} from "./dry-tls.ts";
export { credentialsOfCollectors } from "./filter-resources.ts";
export { trustBundleName } from "./trust-bundle.ts";
export { echoedMethods, isPathException, skipsCredential } from "./upstream-filters/index.ts";
export { createResourceCloser } from "./closer.ts";
