export { firstOfList } from "./forwarding.ts";
export { decoratedAddress, lastBeforePort, lastOfList, missingAddress, unreadableAddress } from "./client-address.ts";
export { escapedDotsFilter, lowerCaseMethodFilter } from "./ambiguous-requests.ts";
export { type AdsIdentity, adsIdentityFiles } from "./ads-identity.ts";
export { type BootstrapOptions, buildBootstrap, type SocketLocation } from "./bootstrap.ts";
export { buildSecret } from "./secret.ts";
export {
  addingPods,
  buildAmendments,
  callersFilter,
  callerText,
  type CapturePoint,
  receivedMark,
  withPods,
} from "./mesh/index.ts";
export { adaptationsForRelease } from "./earlier-envoys.ts";
export { buildDrainingTable } from "./draining-table.ts";
export {
  checkExtension,
  defaultFilters,
  deprecatedFields,
  knownFilters,
  withoutCredentials,
} from "./extension/index.ts";
export {
  type ProblemDetail,
  type ProxyResource,
  type ResourceType,
  type XdsProblem,
  xdsResourceTypes,
} from "./resource.ts";
export type { ExtensionProblem, ExtensionSpec, ExtensionResult as ExtensionCheck } from "../core/ir/index.ts";
export {
  backstopFilter,
  buildRequestFilter,
  dotSegments,
  dotSegmentsFilter,
  filtersOfRoute,
  filtersOfRule,
  firstGates,
  matchesExceptions,
  withFewClients,
} from "./filters/index.ts";
export {
  ambiguousPathRoute,
  buildMatch,
  buildRouteTable,
  buildStep,
  buildVirtualHost,
  isForUploads,
} from "./route/index.ts";
export { dumpByType, staticConfig } from "./static-config.ts";
export { createXdsTables, type XdsTables } from "./tables.ts";
export { parentDecision } from "./sampler.ts";
export { asInPart, keyModuleFiles, scopeCollections } from "./split/index.ts";
export { refusingSuffix } from "./listener-chains.ts";
export { buildDryHost, buildDryStage, buildDryTable, type DryRun } from "./dry-run.ts";
export { buildDryCluster, buildDryListener, dryRunName, dryRunsOfChains, type SecretMaterial } from "./dry-tls.ts";
export { credentialsOfCollectors } from "./filter-resources.ts";
export { trustBundleName } from "./trust-bundle.ts";
export { echoedMethods, isByPath, skipsCredential } from "./upstream-filters/index.ts";
