export {
  type AddressRules,
  createAddressGuard,
  localRanges,
  loopbackDomains,
  metadataServers,
} from "./address-guard.ts";
export {
  extensionsIn,
  isIssuedBy,
  isValidAt,
  lifetimeElapsed,
  splitCertificates,
  trustAnchorsOf,
  validityPeriodOf,
  type X509Extension,
  x509ExtensionsOf,
} from "./certificates.ts";
export { isRenewalDue, onEachTick, tickMs, type TimePeriod } from "./tick.ts";
export { claimPaths } from "./claim-paths.ts";
export { isAddressOrCidr, isAnyAddress, parseCidr } from "./ip-range.ts";
export { userCacheFolder } from "./cache-folder.ts";
export { type Clock, commandClock, systemClock } from "./clock.ts";
export {
  createLogger,
  type LogFormat,
  logFormats,
  type LogLevel,
  logLevels,
} from "./create-logger.ts";
export { type DerElement, derElements } from "./der.ts";
export { deepEqual } from "./equal.ts";
export { createFetchStore, type FetchJob, type NextAttempt } from "./fetch-store.ts";
export { loadOnUse } from "./load-on-use.ts";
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
export { backoffDelay, createBackoff, retry, sleep } from "./retry.ts";
export { createFileCache } from "./file-cache.ts";
export {
  chooseProxy,
  type ForwardProxy,
  hostAndPortOf,
  matchesNoProxyList,
  type ProxyChoice,
  proxyFor,
} from "./forward-proxy.ts";
export { defaultCaFile, secureContextWith, systemCaBundle } from "./system-cas.ts";
export { findOutbound, type Outbound } from "./outbound.ts";
export { splitInHalves, sumOf } from "./lists.ts";
export { GrowingBuffer } from "./growing-buffer.ts";
export {
  createGraph,
  type Graph,
  type GraphOptions,
  type InspectedTable,
  type MapOptions,
  type PriorityUpdate,
  type SourceTable,
  type Table,
} from "./incremental.ts";
export type { EntryRef } from "./graph-cells.ts";
export type { Failure } from "./graph-repair.ts";
export { type Logger, silentLogger } from "./logger.ts";
export { allowsPlainHttp, isListedHost } from "./plain-http.ts";
export { parsePem, type PemBlock } from "./pem.ts";
export { compareText, counted, messageOf, more } from "./text.ts";
export { printable, printableJson, printableLines } from "./printable.ts";
export { editDistance, nearestName } from "./nearest-name.ts";
export { Sensitive } from "./sensitive.ts";
export { withoutSpareCapacity } from "./small-set.ts";
export { createStructuralSharing } from "./sharing.ts";
export { memoize } from "./memoize.ts";
export { awaitResponse, getText, readUpTo } from "./read-body.ts";
export { fillField, stepsOfField } from "./fill-field.ts";
