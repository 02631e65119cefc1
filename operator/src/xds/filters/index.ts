export { disabledEntryConfig, discoveredEntry, enabledEntryConfig, type FilterConfigs } from "./chain.ts";
export { dotSegments, dotSegmentsFilter } from "./dot-segments.ts";
export { locks, matchesExceptions, reroutingFilter } from "./exceptions.ts";
export {
  buildRespond,
  formatFilterState,
  maxPageBytes,
  type NamedFilter,
  storeFilterState,
} from "../../filters/index.ts";
export { idleLimit, type LimitInstance, tableLimits, withFewClients, withSmallTable } from "./limits.ts";
export { corsFilter, routerFilter, skippableCors } from "./names.ts";
export { buildHttpFilters } from "./order.ts";
export { backstopFilter } from "./backstop.ts";
export { currentLayout } from "./current-layout.ts";
export { chainLimitName, type FastPath } from "./fast-path.ts";
export { filteredMark } from "./listener-layout.ts";
export { type FilterLayout, hasLimits, limitsOf } from "./layout.ts";
export {
  containerOf,
  entriesWithLimits,
  firstGates,
  listenerEntryName,
  listEntry,
  nestedFilter,
  sharedEntries,
  withoutUnusedSlots,
} from "./sections.ts";
export { routeFlagsOf } from "./route-flags.ts";
export { shareFilters } from "./sharing.ts";
export { canShareLists, inTable, listsOfListener, movableLists } from "./table-lists.ts";
export { backendFiltersOf, buildRequestFilter, filtersOfBackends } from "./steps.ts";
export { stageName } from "./stages.ts";
export { upgradeTypes } from "./upgrades.ts";
export { filtersOfRoute, filtersOfRule } from "../../core/ir/index.ts";
export { countingMark } from "./counting-route.ts";
export * from "./predicates.ts";
export { packFilterList } from "./lists.ts";
