export { badRequestEntry, disabledEntryConfig, ecdsEntry, enabledEntryConfig, type FilterConfigs } from "./chain.ts";
export { dotSegmentMatchers, dotSegmentsFilterName } from "./dot-segments.ts";
export { lockedRequestParts, matchesExceptions, reroutingFilterName } from "./exceptions.ts";
export {
  buildRespond,
  buildSetFilterState,
  maxPageBytes,
  type NamedFilter,
  storeFilterState,
} from "../../filters/index.ts";
export {
  disabledLimitConfig,
  type LimitInstance,
  shrinkClientTable,
  tableLimitConfigs,
  withSmallClientTable,
} from "./limits.ts";
export { type ConditionalFilter, firstOfEntry } from "./first-of.ts";
export { corsFilter, preflightCorsName, skippableCorsName } from "./names.ts";
export { buildHttpFilters } from "./order.ts";
export { backstopFilterName } from "./backstop.ts";
export { createFilterLayout } from "./current-layout.ts";
export { chainLimitName, type FastPath } from "./fast-path.ts";
export { listenerPassedFlag, needsBuffer } from "./listener-layout.ts";
export { type FilterLayout, hasLocalLimits, limitInstancesOfHost } from "./layout.ts";
export {
  authnExceptContainer,
  disableUnusedSlotTiers,
  entriesNeedingBackstops,
  filterChainConfigOf,
  limitedRouteEntryName,
  listenerEntryName,
  listFilterName,
  nestedContainer,
  sharedEntries,
} from "./sections.ts";
export { routeFlagsOf } from "./route-flags.ts";
export { hoistCommonFilters } from "./sharing.ts";
export { canShareLists, listsOfListener, movableLists, sharedListConfigs } from "./table-lists.ts";
export { buildRequestFilter } from "./steps.ts";
export { finalScriptsEntryName, stageName } from "./stages.ts";
export { upgradeTypes } from "./upgrades.ts";
export { filtersOfRoute } from "../../core/ir/index.ts";
export { countingRouteFlag } from "./counting-route.ts";
export * from "./predicates.ts";
export { packFilterList } from "./lists.ts";
