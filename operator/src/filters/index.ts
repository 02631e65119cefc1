export { buildTokenResponseCheck } from "./backend-credential/index.ts";
export { anyOriginWarning } from "./cors/index.ts";
export { maxFixedBytes, maxPageBytes } from "./error-pages/index.ts";
export { createExceptionGate, hostWideGateOf, isDirectResponseGate } from "./exception-gate/index.ts";
export {
  anyServiceExtensionFlag,
  extensionGate,
  extensionMark,
  guardExtensionStub,
  serviceExtensionFlagOf,
} from "./extension-mark/index.ts";
export type { ExternalAuth } from "./external-auth/index.ts";
export { forwardAuth } from "./forward-auth/index.ts";
export { endpointPicker, pickedEndpointMetadata, pickerHeaderFilterName } from "./external-processor/index.ts";
export { buildFallbackHeaderRemoval, removesByPattern } from "./header-mutation/fallback-removal.ts";
export { headersSetByMutation } from "./set-headers.ts";
export { refusesUnlistedAudiences } from "./jwt-authn/index.ts";
export { headerMutation } from "./header-mutation/index.ts";
export { copiesCertificateNames, withOnlyVerifiedNames } from "./header-mutation/unverified.ts";
export { issuerRefusal, publicIssuerRefusalAfter, type RefusedIssuers } from "./jwt-authn/issuer-refusal.ts";
export * from "./kit/index.ts";
export { backendCredential, externalAuth, lua, oidc, respond, sessionPersistence } from "./list.ts";
export * from "./lookup.ts";
export * from "./routing.ts";
export { limitsOfNamespace, scriptLimitsIn } from "./lua/limits.ts";
export {
  findLimitViolations,
  limitedScriptsOfHost,
  limitedScriptsOfListener,
  limitStatsNamePattern,
  type RunningScript,
} from "./lua/stops.ts";
export { buildSandboxedLuaConfig } from "./lua/sandbox.ts";
export { asksForCredentials, parseScript, refusalOf, scriptWarnings } from "./lua/script.ts";
export { credentialRemoval } from "./credential-removal/index.ts";
export { digestsOfUsers, passwordRemoval } from "./password-removal/index.ts";
export { metadataDeniedBy, wideningsOf } from "./rbac/denials.ts";
export { withoutCertificateTrust } from "./rbac/distrust.ts";
export { withoutProxyAddresses } from "./rbac/proxies.ts";
export { type PrefixMapping, translatePolicyPaths } from "./rbac/moved-paths.ts";
export { restoredCookiesFilter, savedCookiesHeader } from "./oidc/request.ts";
export { buildSessionEndpointLua, sessionEndpointMetadata } from "./session/index.ts";
export { buildRespond, refuseAll } from "./respond/index.ts";
export {
  backstopBuckets,
  backstopMismatchReason,
  fillTimeOf,
  isRefilledByEdits,
  type LocalLimitParameters,
  localLimitParametersOf,
  nearestBackstopFillTimes,
  parseLocalLimit,
  trackedClientCountsOf,
} from "./local-ratelimit/index.ts";
export { listenerLevelLimitConfig } from "./local-ratelimit/chain-form.ts";
export { etagsScript } from "./compressor/etags.ts";
export {
  headerModifier,
  identityRemoval,
  keptHeaders,
  type KeptHeadersConfig,
  saveAndRestoreHeaderFilters,
  savedHeadersKeyPrefix,
} from "./owned-headers/index.ts";
export { isInIdleSecondRun } from "./second-run/index.ts";
export { mayCreateDotSegment, rewriteCheck } from "./rewrite-check/index.ts";
