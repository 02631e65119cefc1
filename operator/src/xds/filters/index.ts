export type { NamedFilter } from "./chain.ts";
export { dotSegmentsFilter } from "./dot-segments.ts";
export { formatFilterState, setFilterState } from "./filter-state.ts";
export { type Limit, tableLimits } from "./limits.ts";
export { corsFilter, routerFilter } from "./names.ts";
export { buildHttpFilters } from "./order.ts";
export {
  backendFilters,
  earlyPlace,
  type FilterConfigs,
  filtersOfBackends,
  filtersOfRoute,
  filtersOfRule,
  hasLimits,
  limitsOf,
  listenerFilters,
  needsEarlyPlace,
  openBackendPlaces,
  openRulePlaces,
  ruleFilters,
  switchedOn,
} from "./places.ts";
export { maxPageBytes } from "./error-pages.ts";
export { buildRequestFilter } from "./request-filters.ts";
export { buildRespond } from "./respond.ts";
export { stageName } from "./stages.ts";
export { upgradeTypes } from "./upgrades.ts";
