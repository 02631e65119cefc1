export { type DatabaseKind, databaseKinds, type GeoIpLookup, lookupScript } from "./databases.ts";
export {
  errorMentionsName,
  errorOfListener,
  failedScriptOf,
  isBindFailure,
  isFileOpenError,
  isModuleNotFoundError,
  isScriptOverLimit,
  lacksModuleFunction,
  missingLibraryMessage,
  moduleDownloadPendingError,
  pendingModuleHashes,
  rejectionMessage,
} from "./envoy-errors.ts";
export { isEnvoyTooOld, oldestEnvoy, otherGenerationMessage, testedEnvoy, tooOldMessage } from "./envoy-versions.ts";
export {
  controlHeaders,
  framingHeaders,
  ignoredHeaderWarning,
  isAbsolutePath,
  isFramingHeader,
  isHeaderValue,
  isPreciseHostname,
  isToken,
  literalGroupWarning,
} from "./header-syntax.ts";
export { normalizeHtpasswd } from "./htpasswd.ts";
export { type FormatContext, formatProblem } from "./substitution.ts";
export {
  type Adaptation,
  appendAdaptation,
  type Collections,
  type EnvoyLocation,
  type ListenerFallback,
  type ResourceChange,
  type ResourceSuffix,
  type ResourceType,
  type TableSubscriptions,
  topologyAdaptation,
  type XdsAck,
  type XdsResource,
} from "./xds-resource.ts";
