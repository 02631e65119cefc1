// Keeps the deprecated exports for translating HTTPFilters working. A guard authenticates or refuses requests.
import type { HTTPFilter, HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import type { Graph, Table } from "../core/lib/index.ts";
import { intendedFilterNames } from "../gatewayapi/filters/guard.ts";
import { isMeantToGuard as isAnyGuard, serverKeysOf } from "../gatewayapi/filters/index.ts";

export {
  /** @deprecated */ type ClassFilters,
  /** @deprecated */ classFiltersOf,
  /** @deprecated */ conflictProblem,
  /** @deprecated */ withRateLimitCounter as countedFor,
  /** @deprecated */ createBackendGuards,
  /** @deprecated */ createClassFilters,
  /** @deprecated */ createFilters,
  /** @deprecated */ createDesiredProviders as createProviderOrders,
  /** @deprecated */ createRateLimitService,
  /** @deprecated */ createServiceFilters,
  /** @deprecated */ dataRefsOf,
  /** @deprecated */ defaultRateLimitService,
  /** @deprecated */ describeJwksFailure as describeKeys,
  /** @deprecated */ classDenialProblem as disallowance,
  /** @deprecated */ filterNameOf,
  /** @deprecated */ type FilterNeed,
  /** @deprecated */ filtersAtPort as filtersAt,
  /** @deprecated */ type FilterTarget,
  /** @deprecated */ formWarnings,
  /** @deprecated */ hasChainScope,
  /** @deprecated */ indexUrlBackends,
  /** @deprecated */ isMeantAsCredential,
  /** @deprecated */ isMeantToRestrict,
  /** @deprecated */ misplacedFilterProblem as misplacement,
  /** @deprecated */ missingTargetProblem as missingTarget,
  /** @deprecated */ classRequirementOf as needOf,
  /** @deprecated */ type ParentTarget,
  /** @deprecated */ parentTargetsOf,
  /** @deprecated */ providersOf,
  /** @deprecated */ type RateLimitService,
  /** @deprecated */ requestFilterOf,
  /** @deprecated */ type RuleSetting,
  /** @deprecated */ serverAt,
  /** @deprecated */ serverKeysOf,
  /** @deprecated */ type ServiceFilter,
  /** @deprecated */ type ServiceFilters,
  /** @deprecated */ unsupportedTargets as strangeTargets,
  /** @deprecated */ backendTargetsOf as targetsOf,
  /** @deprecated */ ignoredRateLimitService as unusedServiceProblem,
  /** @deprecated */ validateFilter,
  /** @deprecated */ withJwksServers as withKeyServers,
  /** @deprecated */ withUrlBackends,
} from "../gatewayapi/filters/index.ts";

/** @deprecated A filter may have several servers: use `serverKeysOf`. */
export const serverKeyOf = (filter: HTTPFilter): string | undefined => serverKeysOf(filter)[0];

/** @deprecated `serverKeyOf` by HTTPFilter key. */
export const createFilterServers = (graph: Graph, filters: Table<HTTPFilter>): Table<string> =>
  graph.map("first server of filters", {
    from: filters,
    compute: (filter) => serverKeyOf(filter),
  });

/**
 * Whether an HTTPFilter is meant as a guard. `guards` is the argument of earlier releases: if it is given, only
 * `forwardAuth` and the Envoy filters that it names count.
 * @deprecated
 */
export const isMeantToGuard = (spec: HTTPFilterSpec, guards?: readonly string[]): boolean =>
  guards
    ? spec.forwardAuth !== undefined || intendedFilterNames(spec).some((name) => guards.includes(name))
    : isAnyGuard(spec);
export {
  /** @deprecated Use `validateFilter`. */
  validateFilter as judgeFilter,
} from "../gatewayapi/filters/index.ts";
