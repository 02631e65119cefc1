export { dependsOnClass, disallowedFilters, routeForClass, rulesForClass } from "./hosts/allowance.ts";
export { createRouteClusters, targetWithCertificate } from "./guards/client-certificate.ts";
export { clusterNamesOf, serversCalledBy } from "./forwarding/clusters-of.ts";
export { translateExternalAuth } from "./rule-filters/external-auth.ts";
export {
  backendKeysOf,
  backendsCalledBy,
  createReferences,
  type FoundFilter,
  type References,
  type Unresolved,
} from "./references.ts";
export { createLiveTables, createRouteTables, type TranslatedRouteTables } from "./hosts/tables.ts";
export { unreachedPathsOf } from "./hosts/own-paths.ts";
export { createRules } from "./rules/translated-rules.ts";
export { createVirtualHosts, hostKeysOf, indexRoutesOfHost, misdirectedRoute } from "./hosts/virtual-hosts.ts";
export { comparePrecedence, decidingCriterion, type PrecedenceKey } from "./matches/precedence.ts";
export {
  createRuleAffectingFilters,
  type RuleAffectingFilters,
  ruleAffectingFiltersOf,
  warningsAtParent,
} from "./hosts/listener-warnings.ts";
export { createFailover, type Failover, indexStandbys } from "./forwarding/failover.ts";
export { withBackendCredentials, withForwarded, withOwnCredentials } from "./forwarding/forwarded.ts";
export { type ReceivedRule, receivedRule } from "./hosts/received-rule.ts";
export { inRunningOrder, withRuleFilters } from "./running-order.ts";
export { withUsersForExtensions } from "./guards/service-logins.ts";
export { misordersOf, overtakingIn, swapsOf, withMisorders } from "./written-order.ts";
export { delaysFailover, missedStandby } from "./forwarding/slow-failover.ts";
export { createRouteDefaults, translateRouteDefaults } from "./forwarding/defaults.ts";
export { createSmallTables, type LimitUse, limitUsesOf } from "./hosts/small-tables.ts";
export {
  createHttpsTables,
  createSplitTables,
  type HttpsTables,
  secondChainOf,
  type SplitView,
} from "./hosts/split-tables.ts";
export { createRequiredGuards, type RequiredGuards } from "./guards/required-guards.ts";
export { publicLabel } from "../route-objects.ts";
export type { ExtensionGuard, RuleAccess } from "./guards/route-access.ts";
export { mergedStandIns, standInsOf } from "./rules/stand-ins.ts";
export { causeAt, closedAction, closedStatus, closeRoute } from "./close.ts";
export { identitiesOf, replacesHeader } from "./guards/identity-headers.ts";
export { withHostExceptions } from "./guards/exceptions.ts";
export { createFastTables } from "./hosts/fast-tables.ts";
