export {
  classFiltersOf,
  createClassFilters,
  filterNeedOf,
  filtersAllowedBy,
  notAllowedProblem,
  whyNotAllowed,
} from "./class-filters.ts";
export {
  createBackendGuards,
  createServiceFilters,
  filtersAtPort,
  type ServiceFilter,
  type ServiceFilters,
} from "./service-filters.ts";
export { connectionRoleOf, guardConnections, notInMesh, onlyLists } from "./address-lists.ts";
export { conflictProblem, hasChainScope } from "./chain-conflicts.ts";
export {
  failsClosed,
  fallbackFilterOf,
  isMeantAsCredential,
  isMeantToGuard,
  isMeantToKeepOut,
  isMeantToRestrict,
  mayHaveTrait,
} from "./guard.ts";
export {
  backendTargetsOf,
  type FilterTarget,
  hasTargets,
  misplacement,
  missingTarget,
  type ParentTarget,
  parentTargetsOf,
  routeTargetsOf,
  unenforceableTargets,
  unsupportedTargets,
  withOpenRequests,
} from "./targets.ts";
export { createFilterTargets, type FilterTargets } from "./target-tables.ts";
export { selectsLabels } from "./selectors.ts";
export { carriesConnections, filterNameOf, formWarnings, isInbound, targetedBackendOf } from "./form.ts";
export { createFilters } from "./filters.ts";
export { validateFilter } from "./validate-filter.ts";
export type { ClassFilters, FilterNeed, RuleSetting } from "../views.ts";
export { dataRefsOf } from "./data-refs.ts";
export {
  createRateLimitService,
  defaultRateLimitService,
  type RateLimitService,
  unusedServiceProblem,
} from "./rate-limit-service.ts";
export { createFilterServers, serverAt, serverKeysOf } from "./servers.ts";
export { requestFilterOf, withCounterOf } from "./request-filter.ts";
export { createWantedProviders, describeKeys, providersOf } from "./providers.ts";
export { withKeyServers } from "./key-servers.ts";
export { createFetchAuthorities, unusableFetchAuthorities } from "./fetch-authorities.ts";
export { createUrlDeadlines, indexUrlBackends, withUrlBackends } from "./url-server.ts";
export { kindsOfExcepted, translateExceptions } from "./exceptions.ts";
export { createValueReader } from "./values.ts";
export { fillValuesForCode } from "./values-from.ts";
