export { type AddressRules, createAddressGuard, loopbackDomains, metadataServers } from "./address-guard.ts";
export {
  ageOf,
  certificatesIn,
  type Extension,
  extensionsIn,
  extensionsOf,
  isIssuedBy,
  isValidAt,
  termOf,
  trustAnchorsOf,
} from "./certificates.ts";
export { isDue, onEachTick, type Term, tickMs } from "./tick.ts";
export { claimPaths } from "./claim-paths.ts";
export { isAnyAddress } from "./any-address.ts";
export { userCacheFolder } from "./cache-folder.ts";
export { type Clock, systemClock } from "./clock.ts";
export { absoluteName, findClusterDomain } from "./cluster-domain.ts";
export { awsProblemsOf, awsUdpProblem } from "./aws-balancer.ts";
export { http3RefusedAnnotation } from "./http3-annotation.ts";
export { controllerAnnotation } from "./controller-annotation.ts";
export {
  createLogger,
  type LogFormat,
  logFormats,
  type LoggerOptions,
  type LogLevel,
  logLevels,
} from "./create-logger.ts";
export { type DerElement, derElements } from "./der.ts";
export type { DesiredObject } from "./desired-object.ts";
export { parseDurationMs } from "./duration.ts";
export { deepEqual } from "./equal.ts";
export { createFetchStore, type FetchJob, type NextAttempt } from "./fetch-store.ts";
export { loadOnUse } from "./load-on-use.ts";
export { mergePatch } from "./merge-patch.ts";
export {
  fieldAt,
  fieldOf,
  type Fields,
  fieldsOf,
  isFields,
  listOf,
  parseJson,
  removedFields,
  textOf,
} from "./fields.ts";
export {
  controlHeaders,
  framingHeaders,
  isFraming,
  isHeaderValue,
  isToken,
  whyLeftOut,
  whyLiteral,
} from "./header-syntax.ts";
export { type Backoff, type BackoffOptions, createBackoff, growingPause, pause, retry } from "./retry.ts";
export { createFileMemory } from "./file-memory.ts";
export { chooseProxy, coversServer, type ForwardProxy, type ProxyChoice, proxyFor, serverOf } from "./forward-proxy.ts";
export { machineAuthorities, trusting, usualCaFile } from "./machine-authorities.ts";
export { findOutbound, type Outbound } from "./outbound.ts";
export { halves } from "./halves.ts";
export { GrowingBuffer } from "./growing-buffer.ts";
export {
  type Changes,
  createGraph,
  type DerivedOptions,
  type EntryRef,
  type Graph,
  type Overtake,
  type GraphOptions,
  type InspectedTable,
  type MapOptions,
  type Source,
  type Table,
} from "./incremental.ts";
export { isAbsolutePath, isPreciseHostname } from "./http-syntax.ts";
export { normalPath, normalPathRegex } from "./normal-path.ts";
export { type Logger, silentLogger } from "./logger.ts";
export { namespaceOf, objectKey } from "./object-key.ts";
export { allowsPlainHttp, isListedHost } from "./plain-http.ts";
export { parsePem, type PemBlock } from "./pem.ts";
export { counted, more } from "./counted.ts";
export { printable, printableJson, printableLines } from "./printable.ts";
export { formatMebibytes, parseQuantity } from "./quantity.ts";
export { messageOf } from "./message-of.ts";
export { editDistance, nearestName } from "./nearest-name.ts";
export { compareText } from "./compare-text.ts";
export { bytesOf, compileRegex, parseRegex, type Regex, regexProblem } from "./regex.ts";
export { expressionsProblem, maxStepsOfObject, regexSteps, withoutCounts } from "./regex-size.ts";
export { embedRegex, escapeRegex, literalPrefix, mapEncoded, regexTokens } from "./regex-text.ts";
export { sumOf } from "./sum-of.ts";
export { Sensitive } from "./sensitive.ts";
export { type FormatPlace, type FormatProblem, formatProblem } from "./substitution.ts";
export { maxTrustBundleBytes, readTrustBundle, type TrustBundleReading } from "./trust-bundle.ts";
export type {
  Answer,
  CollectionLayout,
  Collections,
  Fallback,
  EnvoyLocation,
  Resource,
  ResourceChange,
  ResourceType,
  TableSubscriptions,
} from "./xds-resource.ts";
export {
  awaitedFiles,
  cannotOpen,
  downloadError,
  errorOfListener,
  failedScriptOf,
  isScriptOverLimit,
  isAboutFile,
  isBindFailure,
  isConfigRejection,
  mentions,
  missingLibrary,
  lacksModuleFunction,
  missingLibraryMessage,
  rejectionMessage,
} from "./envoy-errors.ts";
export { isEnvoyTooOld, oldestEnvoy, testedEnvoy, tooOldWords } from "./envoy-versions.ts";
export { trimmed } from "./few.ts";
export { normalizeHtpasswd } from "./htpasswd.ts";
export { createSharing } from "./sharing.ts";
export { ownLabels } from "./own-labels.ts";
export { remembering } from "./remembering.ts";
export { whyUnselected } from "./unselected.ts";
export { createRivals } from "./rivals.ts";
export { type DatabaseKind, databaseKinds, type Lookup, lookupScript } from "./databases.ts";
export { type Adaptation, type Amendment, appending, preferring } from "./xds-resource.ts";
export { awaitResponse, getText, readUpTo } from "./read-body.ts";
export { type IpRange, isAddressOrCidr, parseCidr, parseIpRange } from "./ip-range.ts";
export { fillField, stepsOfField } from "./fill-field.ts";
