export { onlyRedirectsToHttps } from "./guards/https-redirects.ts";
export { withheldCredentialsOf } from "./guards/checked-credentials.ts";
export { dependsOnClass, disallowedFilterProblems, routeForClass, rulesForClass } from "./hosts/allowance.ts";
export { createRouteClusters, targetWithCertificate } from "./guards/client-certificate.ts";
export { clusterNamesOf, clustersCalledBy } from "./forwarding/clusters-of.ts";
export { translateExternalAuth } from "./rule-filters/external-auth.ts";
export {
  backendKeysOf,
  backendsCalledBy,
  createReferences,
  type References,
  type ResolvedFilterRef,
  type UnresolvedBackendRef,
} from "./references.ts";
export { createRouteTables, createServedRouteTables, type TranslatedRouteTables } from "./hosts/tables.ts";
export { unreachedPathsOf } from "./hosts/own-paths.ts";
export { createTranslatedRules } from "./rules/translated-rules.ts";
export { createVirtualHosts, hostKeysOf, indexRoutesOfHost, misdirectedRoute } from "./hosts/virtual-hosts.ts";
export { comparePrecedence, decidingCriterion, type PrecedenceKey } from "./matches/precedence.ts";
export {
  createRuleAffectingFilters,
  type RuleAffectingFilters,
  ruleAffectingFiltersOf,
  warningsAtParent,
} from "./hosts/listener-warnings.ts";
export { createFailover, type Failover, indexFailoverBackends } from "./forwarding/failover.ts";
export { readerWithCredentials, readerWithFailover, withBackendCredentials } from "./forwarding/forwarded.ts";
export { buildInboundRule, type ReceivedRule } from "./hosts/received-rule.ts";
export { withFiltersInRunOrder } from "./running-order.ts";
export { restoreUserForExtensions } from "./guards/service-logins.ts";
export { withFilterOrderErrors } from "./written-order.ts";
export { delaysFailover, missedFailoverWarning } from "./forwarding/slow-failover.ts";
export { createRouteDefaults, translateRouteDefaults } from "./forwarding/defaults.ts";
export { createSmallBucketTables, type LimitUse, limitUsesOf } from "./hosts/small-tables.ts";
export { createHttpsTables, type HttpsTables, multipleChainsReason } from "./hosts/chains.ts";
export { createSplitTables, type SplitView } from "./hosts/split-tables.ts";
export { createRequiredGuards, type RequiredGuards } from "./guards/required-guards.ts";
export { publicLabel } from "../route-objects.ts";
export { indexHostsWithOwnGuards } from "./guards/https-guards.ts";
export { type ExtensionGuard, invalidTlsJudgement, type RuleAccess } from "./guards/route-access.ts";
export { mergeStubRoutes, stubRoutesOf } from "./rules/stand-ins.ts";
export { causeAtRule, failClosedAction, failClosedRoute, failClosedStatus } from "./close.ts";
export { createAcknowledgementTest } from "./guards/acknowledgement-test.ts";
export { withHostExceptions } from "./guards/exceptions.ts";
export { createFastTables } from "./hosts/fast-tables.ts";
export { extensionRoleOf, guardRoleOf, isLoginScriptFilter, requiresCertificate } from "./guards/lost-guards.ts";
export { catchAllMatch } from "./matches/match.ts";
export { guardsMeantPaths } from "./guards/meant-paths.ts";
export { assumedHeadersOf, clientNamingHeadersOf } from "./guards/trusted-headers.ts";
