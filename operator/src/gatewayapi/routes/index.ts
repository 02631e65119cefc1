export { dependsOnClass, disallowancesOf, routeWhere, rulesWhere } from "./allowance.ts";
export { createRouteClusters, presentingTarget } from "./client-certificate.ts";
export { clusterNamesOf, serversAskedBy } from "./clusters-of.ts";
export { translateExternalAuth } from "./external-auth.ts";
export {
  backendKeysOf,
  backendsCalledBy,
  createReferences,
  type FoundFilter,
  type References,
  type Unresolved,
} from "./references.ts";
export { createLiveTables, createRouteTables, type RouteTables } from "./tables.ts";
export { lostPathsOf } from "./own-paths.ts";
export { createRules } from "./translated-rules.ts";
export { createVirtualHosts, hostKeysOf, indexRoutesOfHost, misdirected } from "./virtual-hosts.ts";
export { comparePrecedence, decidingCriterion, type Standing } from "./precedence.ts";
export { createRemarkableFilters, type RemarkableFilters, remarkableFiltersOf, remarksAt } from "./listener-remarks.ts";
export { createFailover, type Failover, indexStandbys } from "./failover.ts";
export { carrying, withForwarded, withOwnCredentials } from "./forwarded.ts";
export { type ReceivedRule, receivedRule } from "./received-rule.ts";
export { inRunningOrder, withRuleFilters } from "./running-order.ts";
export { withUsersForExtensions } from "./service-logins.ts";
export { misordersAt, misordersOf, overtakingIn, swapsOf, withMisorders } from "./written-order.ts";
export { delaysFailover, missedStandby } from "./slow-failover.ts";
export { createRouteDefaults, translateRouteDefaults } from "./defaults.ts";
export { createSplitTables, type SplitView } from "./split-tables.ts";
export { createRequiredGuards, type RequiredGuards } from "./required-guards.ts";
export { publicLabel } from "../route-objects.ts";
export type { ExtensionGuard, RuleAccess } from "./route-access.ts";
export { mergedStandIns, standInsOf } from "./stand-ins.ts";
export { closedAction, unavailableTo, withheld } from "./unavailable.ts";
export { withFittedExceptions } from "./exceptions.ts";
