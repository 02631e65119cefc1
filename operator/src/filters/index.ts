export { buildTokenCheck } from "./backend-credential/index.ts";
export { anyOriginWarning } from "./cors/index.ts";
export { maxFixedBytes, maxPageBytes } from "./error-pages/index.ts";
export { gateOf, gatesDirectResponse, hostWideGateOf } from "./exception-gate/index.ts";
export { anyMarkKey, extensionGate, extensionMark, guardingGate, markKeyOf } from "./extension-mark/index.ts";
export type { ExternalAuth } from "./external-auth/index.ts";
export { type AskedPaths, type AskedRewrite, forwardAuth } from "./forward-auth/index.ts";
export { endpointPicker, pickedEndpoint, pickerHeaderFilter } from "./external-processor/index.ts";
export { fallbackRemoval, removesByPattern } from "./header-mutation/fallback-removal.ts";
export * from "./kit/index.ts";
export { externalAuth, lua, oidc, respond, sessionPersistence } from "./list.ts";
export * from "./lookup.ts";
export * from "./routing.ts";
export { limitsOfNamespace, scriptLimitsIn } from "./lua/limits.ts";
export { type RunningScript, scriptsOfHost, scriptsOfListener, stopsFilter, stopsIn } from "./lua/stops.ts";
export { sandboxed } from "./lua/sandbox.ts";
export { parseScript, refusesClients, scriptWarnings } from "./lua/script.ts";
export { digestsOfUsers, passwordRemoval } from "./password-removal/index.ts";
export { distrustingCertificates } from "./rbac/distrust.ts";
export { type Mount, movePolicy } from "./rbac/moved-paths.ts";
export { cookiesAsideHeader, restoredCookiesFilter } from "./oidc/request.ts";
export { noteSessionEndpoint, sessionEndpoint } from "./session/index.ts";
export { buildRespond, refuseAll } from "./respond/index.ts";
export {
  backstopBuckets,
  clientsIn,
  countingIn,
  countingOf,
  differenceFromBackstop,
  fillTimeOf,
  fillTimesNear,
  isRefilledByEdits,
  type LimitCounting,
} from "./local-ratelimit/index.ts";
export { inChainForm } from "./local-ratelimit/chain-form.ts";
export { etagsScript } from "./compressor/etags.ts";
export {
  headerModifier,
  keptHeaders,
  type KeptHeadersConfig,
  notesKey,
  saveAndRestore,
} from "./owned-headers/index.ts";
export { mayCreateDotSegment, rewriteCheck } from "./rewrite-check/index.ts";
