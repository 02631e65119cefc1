export { allowedBy, classFiltersOf, createClassFilters, disallowance, needOf, notAllowed } from "./class-filters.ts";
export {
  createBackendGuards,
  createServiceFilters,
  type ServiceFilter,
  type ServiceFilters,
} from "./service-filters.ts";
export { connectionRoleOf, guardConnections, notInMesh, onlyLists } from "./address-lists.ts";
export { conflictProblem, hasChainScope } from "./chain-conflicts.ts";
export { failsClosed, isMeantTo, isMeantToGuard, isMeantToKeepOut, isMeantToRestrict, standInOf } from "./guard.ts";
export {
  type FilterTarget,
  hasTargets,
  misplacement,
  missingTarget,
  type ParentTarget,
  parentTargetsOf,
  routeTargetsOf,
  strangeTargets,
  targetsOf,
  unfitTargets,
  withOpenRequests,
} from "./targets.ts";
export { createFilterTargets, type FilterTargets } from "./target-tables.ts";
export { selects } from "./selectors.ts";
export { backendOf, carriesConnections, filterNameOf, formWarnings, isInbound } from "./form.ts";
export { createFilters } from "./filters.ts";
export { validateFilter } from "./validate-filter.ts";
export type { ClassFilters, FilterNeed } from "../views.ts";
export { dataRefsOf } from "./data-refs.ts";
export type { RuleSetting } from "../views.ts";
export {
  createRateLimitService,
  defaultRateLimitService,
  type RateLimitService,
  unusedServiceProblem,
} from "./rate-limit-service.ts";
export { createFilterServers, serverAt, serverKeysOf } from "./servers.ts";
export { countedFor, requestFilterOf } from "./request-filter.ts";
export { createWantedProviders, describeKeys, providersOf } from "./providers.ts";
export { withKeyServers } from "./key-servers.ts";
export { createFetchAuthorities, unusableFetchAuthorities } from "./fetch-authorities.ts";
export { createUrlDeadlines } from "./url-deadlines.ts";
export { indexUrlBackends, withUrlBackends } from "./url-server.ts";
export { isMeantAsCredential } from "./guard.ts";
export { filtersAt } from "./service-filters.ts";
export { kindsOfExcepted, translateExceptions } from "./exceptions.ts";
export { createValueReader } from "./values.ts";
export { withValuesForCode } from "./values-from.ts";
