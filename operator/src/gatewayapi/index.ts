export { ruleOfWarning, unknownAcknowledgements } from "./acknowledgements.ts";
export {
  anyHost,
  compareSpecificity,
  covers,
  type GatewayListener,
  hostsOwnedByOthers,
  listenersOfGateway,
  matchesSelector,
  ownerOfHost,
  widerHostnames,
} from "./attach/index.ts";
export {
  contentOf,
  type EnvoyFault,
  type EnvoyFaults,
  type ExtensionCheck,
  type InEffect,
  type Inputs,
  type MeshNodes,
  ownerOf,
  parseQuarantineKey,
  type PlacedAddress,
  type Placement,
  type ProxyState,
  type PublicUdp,
  quarantineKey,
  quarantineKeyIn,
  type Rejection,
  type Settings,
  type Unavailability,
  type UnservedRule,
} from "./inputs.ts";
export { classesThatServed, statedBy } from "./classes.ts";
export { lostProtections } from "./gateway/index.ts";
export { mergeSettings } from "./merge-settings.ts";
export {
  describePruned,
  type Kept,
  keptConfig,
  type KeptName,
  memoryKey,
  parseRevision,
  prunedAdvice,
  recall,
  recallReference,
  supersedes,
  withRevision,
  type UsableCertificate,
  withEarlier,
} from "./memory.ts";
export {
  authoritySuspect,
  certificateSuspect,
  chainSuspect,
  listenerSuspect,
  routesKeyOf,
  tlsTextOf,
  versionOfSuspect,
} from "./rejections.ts";
export type { ExtensionProblem, ExtensionSpec } from "../core/ir/index.ts";
/** The name that `configurationOf` had in release 0.1, kept for programs that use it. */
export { configurationOf as proxyKeyOf } from "../core/ir/index.ts";
export {
  describeBackend,
  formatBackendName,
  parseBackendName,
  targetedBackend,
} from "./backend-objects.ts";
export { isBackendKind } from "../core/store/index.ts";
export {
  asService,
  backendOfCluster,
  definitionOf,
  reportedBackendKinds,
  tlsUseOf,
  backendsOfSlice,
  hasPortOf,
  sliceOwners,
  isSameDestination,
  withoutCertificate,
} from "./backends/index.ts";
export {
  dataRefsOf,
  defaultRateLimitService,
  hasChainScope,
  hasTargets,
  selects,
  validateFilter,
} from "./filters/index.ts";
export {
  extensionContent,
  type ExtensionPlans,
  siteOf,
  unmetNeeds,
  unsupportedPatches,
  validateExtension,
} from "./extensions/index.ts";
export { meshSettingsOf } from "./mesh/index.ts";
export { validateMeshConfig } from "./mesh-config.ts";
export { defaultTrustDomain } from "./mtls/index.ts";
export { patchRefusal } from "./proxy-patches.ts";
export { addressRequest, assumedAddresses, authorityDataOf, firstToExpire, parseTlsSecret } from "./gateway/index.ts";
export { problemsIn, problemsOf } from "./conditions.ts";
export { describeProblem, type Problem, type Subject, warningOf } from "./problem.ts";
export { parentKey, parseParentKey } from "./listener-parents.ts";
export {
  comparePrecedence,
  decidingCriterion,
  disallowancesOf,
  misordersOf,
  swapsOf,
  routeWhere,
  type Standing,
  misdirected,
  remarkableFiltersOf,
  remarksAt,
} from "./routes/index.ts";
export { parseRouteKey, routeKey, type RouteKindName } from "./route-objects.ts";
export { allowedAnywhere, describeLeaving, notAllowedWords, statusKey, withInvalidObjects } from "./status/index.ts";
export {
  type BehindReason,
  envoyFaultsIn,
  type RulesAtParent,
  type StuckReason,
} from "./status/index.ts";
export { targetedServices } from "./refs/index.ts";
export { createTranslation, type Inspected, type Translation } from "./translate.ts";
export type {
  AttachmentView,
  DesiredCondition,
  DesiredStatus,
  FilterView,
  GatewayView,
  ListenerView,
  ParentView,
  RankedRoute,
  RulesView,
} from "./views.ts";
export { type DeclaredModule, declaredModules } from "./extensions/index.ts";
export { providersOf } from "./filters/index.ts";
export { listed } from "./messages.ts";
export { entryText } from "./entry-text.ts";
export { databaseField, databaseSecretProblems, databasesNamedBy } from "./databases.ts";
export type { EnrolledPort, Enrolment } from "./enrolment.ts";
export { publicLabel, type RuleAccess } from "./routes/index.ts";
export { isDeclaredGuard } from "./extensions/index.ts";
export { standInUid } from "./route-objects.ts";
export { titleOf, warningMs, warningTimeOf } from "./trust/index.ts";
export { guardedTargetsOf, isKept, prunedGuardWarning } from "./warnings/index.ts";
export { translateBuffers } from "./buffers.ts";
export { budgetOf } from "./namespace-budget.ts";
export { type HostShare, includesPath, isNothing, withinShare } from "./attach/index.ts";
