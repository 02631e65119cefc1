// Keeps later filters from changing the identity headers and JWT claims that guards set or rely on. A tenant owns a
// ListenerSet in another namespace than its Gateway.
import {
  filterListsOfBackend,
  filterPathOf,
  filtersOfRoute,
  gatewayOf,
  mapBackends,
  mapRuleFilters,
  type RequestFilter,
  type Route,
  routeBackendsOf,
  serviceChecksOf,
  type VirtualHost,
  withBackendFilterLists,
} from "../../../core/ir/index.ts";
import { namespaceOf } from "../../../core/kubernetes-facts/index.ts";
import {
  claimsNamespace,
  decidesByClaims,
  headerUseOf,
  isEnvoyFilter,
  restrictsAccess,
  traitsOf,
} from "../../../filters/index.ts";
import { authFiltersIn, describeFilter, filtersOutsideNamespace } from "../added-headers.ts";
import { causeAtRule, failClosedAction } from "../close.ts";
import { crossesNamespaces, xfccHeaderName } from "./certificate-header.ts";
import { forwardingHeaders, reachesForeignGuards } from "./forwarding-headers.ts";
import { authHeaderNamesOf, withProtectedHeaders } from "./owned-headers.ts";
import { privateHeaderReadErrors, withoutPrivateReads } from "./service-privacy.ts";
import { assumedHeadersOf } from "./trusted-headers.ts";

// A guard must not rely on claims that another team has chosen: gatewayapi/order/claims.ts

const needsClaims = (filter: RequestFilter): boolean => decidesByClaims(traitsOf(filter));

function mayWriteClaims(filter: RequestFilter): boolean {
  const { provides, runsCode, writesMetadata } = traitsOf(filter);
  if (provides === "claims" || runsCode) return true;
  return writesMetadata === true && isEnvoyFilter(filter) && Buffer.from(filter.config.value).includes(claimsNamespace);
}

/**
 * Describes the guards that would rely on claims which another team has chosen. The filters `listenerSetFilters` belong
 * to a ListenerSet in another namespace than its Gateway, and run before the guards of Services. A Service's guards may
 * rely on their claims only if the Service's owner has written the route.
 */
function foreignClaimConflicts(listenerSetFilters: readonly RequestFilter[], route: Route): readonly string[] {
  const guards = routeBackendsOf(route).flatMap(serviceChecksOf).filter(needsClaims);
  return filtersOutsideNamespace(route.origin.namespace, guards).flatMap((guard) =>
    filtersOutsideNamespace(guard.origin?.namespace, listenerSetFilters)
      .filter(mayWriteClaims)
      .map((filter) => `${describeFilter(filter)} could overwrite the claims that ${describeFilter(guard)} checks`),
  );
}

const changesAnyHeader = (filter: RequestFilter): boolean => traitsOf(filter).changesAnyHeader === true;

const identityHeadersOf = (filters: readonly RequestFilter[]): readonly string[] =>
  authFiltersIn(filters).flatMap((filter) => headerUseOf(filter)?.writes ?? []);

function createHeaderProtector(headers: readonly string[]) {
  const guardedHeaders = [...new Set(headers)].toSorted();
  return (filters: readonly RequestFilter[]): readonly RequestFilter[] =>
    filters.map((filter) => (headers.length > 0 && changesAnyHeader(filter) ? { ...filter, guardedHeaders } : filter));
}

/**
 * The HTTPFilters of a listener that come from another namespace than the Gateway's. The Gateway's owner needs no
 * restrictions, since it may read all requests anyway.
 */
export const tenantFilters = (filters: readonly RequestFilter[], gateway: string): readonly RequestFilter[] =>
  filters.filter(({ origin }) => origin !== undefined && !gateway.startsWith(`${origin.namespace}/`));

/** Why the filters `listenerSetFilters`, which come from `tenantFilters`, cannot run before the Services of a route. */
const tenantFilterConflicts = (listenerSetFilters: readonly RequestFilter[], route: Route): readonly string[] => [
  ...privateHeaderReadErrors(listenerSetFilters, route),
  ...foreignClaimConflicts(listenerSetFilters, route),
];

/**
 * Protects the headers that authentication filters and Services set. Filters that may change any header get a list of
 * `guardedHeaders` to leave alone, and the changes of all other filters are undone. It works on a virtual host, because
 * only there are the filters of listener, rule and Services known together.
 */
export function withGuardedHeaders(host: VirtualHost, forwardsCertificates: boolean): VirtualHost {
  const { filters, proxy } = host;
  const authHeaders = authHeaderNamesOf(filters);
  /** A team's own backends need no protection from it, and may have other users in these headers. */
  const assumedAt = (route: Route) =>
    (filters ?? [])
      .filter(
        ({ origin, author = namespaceOf(gatewayOf(proxy)) }) =>
          (origin?.namespace ?? author) !== route.origin.namespace,
      )
      .flatMap(assumedHeadersOf)
      .filter((name) => !authHeaders.includes(name) && crossesNamespaces(route));
  const protectedHeadersOf = (route: Route) => [
    ...authHeaders,
    ...new Set(assumedAt(route)),
    ...(forwardsCertificates && crossesNamespaces(route) ? [xfccHeaderName] : []),
    ...(reachesForeignGuards(route, route.origin.namespace) ? forwardingHeaders : []),
  ];
  const listenerSetFilters = tenantFilters(filters ?? [], gatewayOf(proxy));
  const routes = host.routes.map((route) => {
    const causes = (listenerSetFilters.length === 0 ? [] : tenantFilterConflicts(listenerSetFilters, route)).map(
      (why) => causeAtRule(route, { reason: "InvalidFilter", message: `on the listener, ${why}` }),
    );
    return causes.length > 0
      ? { ...route, action: failClosedAction(route.origin.kind, causes, route.action) }
      : withProtectedHeaders(
          protectRouteHeaders(route, filters),
          protectedHeadersOf(route),
          authFiltersIn(filterPathOf(host, route).listener),
        );
  });
  const withoutHeaderLeaks = (filter: RequestFilter) =>
    listenerSetFilters.includes(filter)
      ? withoutPrivateReads(filter, routes.flatMap(routeBackendsOf), filter.origin?.namespace ?? "")
      : filter;
  return {
    ...host,
    routes,
    ...(filters && { filters: createHeaderProtector(identityHeadersOf(filters))(filters.map(withoutHeaderLeaks)) }),
  };
}

function protectRouteHeaders(route: Route, listenerFilters: readonly RequestFilter[] = []): Route {
  const all = filtersOfRoute(route);
  const checks = routeBackendsOf(route).flatMap(serviceChecksOf);
  if (!all.some((filter) => changesAnyHeader(filter) && !checks.includes(filter))) return route;
  // `guardBypassReason` rejects a rule that changes the path after a backend's guards. But the guards of a parent Service
  // are added to the rule after that check, so `:path` is protected here.
  const path = checks.some((filter) => restrictsAccess(traitsOf(filter))) ? [":path"] : [];
  const guard = createHeaderProtector([...identityHeadersOf([...listenerFilters, ...all]), ...path]);
  return mapBackends(mapRuleFilters(route, guard), (backend) => {
    const { serviceChecks, backendRef, serviceChanges } = filterListsOfBackend(backend.filters);
    // If the Service is in another namespace than the route, the route's authentication filter must not keep the
    // Service's filters from setting a header. So only the headers of the listener's and the Service's own
    // authentication filters are protected from them.
    const isForeign = filtersOutsideNamespace(route.origin.namespace, serviceChanges).length > 0;
    const protectInService = isForeign
      ? createHeaderProtector([...identityHeadersOf([...listenerFilters, ...serviceChecks]), ...path])
      : guard;
    return withBackendFilterLists(backend, {
      serviceChecks: guard(serviceChecks),
      backendRef: guard(backendRef),
      serviceChanges: protectInService(serviceChanges),
    });
  });
}
