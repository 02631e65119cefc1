export { ruleOfWarning, unknownAcknowledgements } from "./acknowledgements.ts";
export {
  anyHost,
  compareSpecificity,
  coversHostname,
  findShadowedHostnames,
  type GatewayListener,
  type HostShare,
  includesPath,
  isEmptyShare,
  listenerServingHost,
  listenersOfGateway,
  matchesSelector,
  routesWithinShare,
  widerHostnames,
} from "./attach/index.ts";
export {
  type EnvoyFault,
  type EnvoyFaults,
  type ExtensionCheck,
  type MeshNodes,
  ownerQuarantineKey,
  parseQuarantineKey,
  type PlacedAddress,
  type Placement,
  type ProxyState,
  type PublicUdp,
  quarantineKey,
  quarantineKeyIn,
  type RejectedConfig,
  type TranslationInputs,
  type TranslationSettings,
  type Unavailability,
  type UnservedRule,
} from "./inputs.ts";
export {
  addressRequest,
  assumedAddresses,
  caSourceObjectsOf,
  firstToExpire,
  lostProtections,
  parseTlsSecret,
} from "./gateway/index.ts";
export { mergeSettings } from "./merge-settings.ts";
export {
  describePruned,
  lastGoodParametersRef,
  lastKnownGood,
  type LastKnownGood,
  lastKnownGoodKey,
  type LastKnownGoodName,
  parseRevision,
  prunedAdvice,
  supersedes,
  toSavedMeshConfig,
  withEarlierCertificates,
  withRevision,
} from "./last-known-good.ts";
export {
  caQuarantineKey,
  certQuarantineKey,
  chainQuarantineKey,
  contentVersionOf,
  listenerQuarantineKey,
  routesRejectionKey,
  tlsTextOf,
} from "./rejections.ts";
export {
  describeBackend,
  formatBackendName,
  parseBackendName,
  targetedBackend,
} from "./backend-objects.ts";
export { isBackendKind } from "../core/store/index.ts";
export {
  backendAsService,
  backendDefinitionOf,
  backendOfCluster,
  backendsOfSlice,
  isSameDestination,
  reportedBackendKinds,
  sliceHasServicePort,
  sliceLabelsByKind,
  stripClientCertSuffix,
  tlsUseOf,
} from "./backends/index.ts";
export {
  dataRefsOf,
  defaultRateLimitService,
  hasChainScope,
  hasTargets,
  providersOf,
  selectsLabels,
  validateFilter,
} from "./filters/index.ts";
export {
  type DeclaredModule,
  declaredModules,
  type ExtensionPlans,
  extensionVersionId,
  isDeclaredGuard,
  parseWorkloadAndPort,
  refusesWithoutPhase,
  unsupportedPatches,
  validateExtension,
} from "./extensions/index.ts";
export { meshSettingsOf } from "./mesh/index.ts";
export { validateMeshConfig } from "./mesh-config.ts";
export { defaultTrustDomain } from "./mtls/index.ts";
export { invalidPatchMessage } from "./proxy-patches.ts";
export { problemsOfConditions, problemsOfRules } from "./conditions.ts";
export { type CauseSubject, describeProblem, type Problem, warningOf } from "./problem.ts";
export { parentKey, parseParentKey } from "./listener-parents.ts";
export {
  comparePrecedence,
  decidingCriterion,
  disallowedFilterProblems,
  misdirectedRoute,
  type PrecedenceKey,
  ruleAffectingFiltersOf,
  warningsAtParent,
  onlyRedirectsToHttps,
  withheldCredentialsOf,
} from "./routes/index.ts";
export { parseRouteKey, placeholderUid, routeKey, type RouteKindName } from "./route-objects.ts";
export {
  type BehindReason,
  describeMtlsDisabling,
  envoyFaultsIn,
  filtersAllowedAnywhere,
  notAllowedMessage,
  rewordMissingAsInvalid,
  type RulesAtParent,
  statusKey,
  type StuckReason,
} from "./status/index.ts";
export { targetedServices } from "./refs/index.ts";
export { createTranslation, type Translation } from "./translate.ts";
export type {
  AttachmentView,
  DesiredCondition,
  DesiredStatus,
  ListenerView,
  ParentView,
  RulesView,
} from "./views.ts";
export { formatList } from "./messages.ts";
export { entryText } from "./entry-text.ts";
export { databaseField, databaseSecretProblems, geoIpDatabasesOf } from "./databases.ts";
export type { EnrolledPort, Enrolment } from "./enrolment.ts";
export { subjectTitleOf, warningMs, warningTimeOf } from "./trust/index.ts";
export { guardedTargetsOf, isProtectedFromPruning, prunedGuardWarning } from "./warnings/index.ts";
export { translateBuffers } from "./buffers.ts";
export { ruleLabelOf } from "./route-prefixes.ts";
export { type Bug, createBugContainment, describeBug, locateBug } from "./status/index.ts";
export { sortByFilterRank, sortListenerFilters, swapEffectOf, toWrittenFilter } from "./order/index.ts";
export { guardLossIn, removedGuardsAnnotation } from "./guard-losses.ts";
export {
  copyIdOf,
  createGuardMemory,
  createLossTable,
  formatHolds,
  type GuardMemory,
  offerSuffix,
  parseHolds,
  type TargetHolds,
} from "./holds/index.ts";
export { assumedHeadersOf, clientNamingHeadersOf, guardsMeantPaths } from "./routes/index.ts";
export { parseTableForms, withEndsOfWaits } from "./table-form.ts";
