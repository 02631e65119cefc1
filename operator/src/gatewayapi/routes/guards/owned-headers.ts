// Keeps a route's filters from changing the headers that a Service's filters or a listener's authentication filters
// ("logins") have set. It adds a pair of filters that save these headers and restore them: docs/adr/0075.
import {
  filtersOfRule,
  type HeaderChange,
  listsOfBackend,
  mapBackends,
  type RequestFilter,
  type Route,
  routeBackendsOf,
  type WeightedBackend,
  withLists,
} from "../../../core/ir/index.ts";
import {
  headerModifier,
  headerUseOf,
  isLoginServer,
  isReadable,
  needs,
  restrictsAccess,
  saveAndRestore,
  traitsOf,
} from "../../../filters/index.ts";
import {
  addedHeadersOf,
  filtersForeignTo,
  filtersOfAuthor,
  filtersOfService,
  loginsIn,
  modifiedHeaderNames,
} from "../added-headers.ts";
import { certificateHeader } from "./certificate-header.ts";
import { hasPicker } from "../forwarding/pickers.ts";
import { withRuleFilters } from "../running-order.ts";
import { withUsersOfListener } from "./service-logins.ts";
import { clientHeaders, keptAmong } from "./skipped-logins.ts";

/**
 * Keeps a route from changing the headers of its Services' filters and of the listener's authentication filters.
 * `logins` are those filters, and `ofListener` names their headers.
 */
export function withOwnedHeaders(
  stated: Route,
  ofListener: readonly string[],
  logins: readonly RequestFilter[] = [],
): Route {
  if (ofListener.length === 0 && routeBackendsOf(stated).every(({ filters }) => filters === undefined)) return stated;
  const asking = withUsersOfListener(restoreBeforeAuthorization(stated, ofListener, logins), ofListener);
  const route = withEarlyModifiers(asking, ofListener);
  const { action } = route;
  if (action.kind !== "forward") return route;
  const withoutHeaders = [...addedHeadersOf(action.backends.flatMap(filtersOfService)).named.keys()].toSorted();
  const backends = action.backends.map((backend) => withSaveAndRestore(route, backend, ofListener, logins));
  const mirrors = action.mirrors.map((each) => (withoutHeaders.length > 0 ? { ...each, withoutHeaders } : each));
  return { ...route, action: { ...action, backends, mirrors } };
}

/** A guard with exceptions removes some headers from the requests that skip it. */
const keepsHeaders = (filter: RequestFilter): boolean =>
  filter.except === undefined && isReadable(filter) && traitsOf(filter).keepsHeaders === true;

/**
 * Encloses the filters of the route's author in two others: one saves the protected headers, and one restores them
 * before the Service's last filters run. Filters that write no header need them only if a header must be hidden.
 */
function withSaveAndRestore(
  route: Route,
  backend: WeightedBackend,
  ofListener: readonly string[],
  logins: readonly RequestFilter[],
): WeightedBackend {
  const { serviceChecks, backendRef, serviceChanges } = listsOfBackend(backend.filters);
  const { namespace } = route.origin;
  const hasLateGuard = filtersForeignTo(namespace, serviceChanges).some((filter) => restrictsAccess(traitsOf(filter)));
  // A Service's script or processor may rely on Envoy's own headers, and it runs after the route's filters.
  const ofGuards = [...addedHeadersOf(serviceChecks).named.keys(), ...(hasLateGuard ? clientHeaders : [])];
  const ofAuthor = filtersOfAuthor(route, backend);
  const kept = keptAmong([...new Set([...ofListener, ...ofGuards])], [...logins, ...serviceChecks], ofAuthor, route);
  if (kept.names.length === 0 || ofAuthor.length === 0) return backend;
  const hidden = [...addedHeadersOf(filtersForeignTo(namespace, serviceChecks)).named.keys()].toSorted();
  if (hidden.length === 0 && ofAuthor.every(keepsHeaders)) return backend;
  const [save, restore] = saveAndRestore({ place: "route", ...kept, ...(hidden.length > 0 && { hidden }) });
  return withLists(backend, { serviceChecks: [...serviceChecks, save], backendRef: [...backendRef, restore] });
}

/**
 * Makes sure that an authorization server gets the listener's authentication headers unchanged by the route's earlier
 * filters. With a ReferenceGrant, a route may call another team's authorization server, which may rely on those
 * headers.
 */
function restoreBeforeAuthorization(route: Route, names: readonly string[], logins: readonly RequestFilter[]): Route {
  if (names.length === 0) return route;
  const ofRule = filtersOfRule(route);
  const ofRef = ({ filters }: WeightedBackend) => listsOfBackend(filters).backendRef;
  if (![...ofRule.slice(1), ...routeBackendsOf(route).flatMap(ofRef)].some(isLoginServer)) return route;
  const kept = keptAmong(names, logins, [...ofRule, ...routeBackendsOf(route).flatMap(ofRef)], route, true);
  if (kept.names.length === 0) return route;
  const [save, restore] = saveAndRestore({ place: "authorization", ...kept });
  return mapBackends(withRuleFilters(route, [save, ...beforeServers(restore, ofRule, 1)]), (backend) =>
    withLists(backend, { backendRef: beforeServers(restore, ofRef(backend), 0) }),
  );
}

/** Puts `restore` before each authentication filter that calls a server, from the index `start` on. */
const beforeServers = (restore: RequestFilter, filters: readonly RequestFilter[], start: number) =>
  filters.flatMap((filter, at) => (at >= start && isLoginServer(filter) ? [restore, filter] : [filter]));

/**
 * Turns RequestHeaderModifiers into filters where they could change a protected header, or where a picker must see
 * their changes. Envoy would otherwise apply them after all filters.
 */
function withEarlyModifiers(route: Route, ofListener: readonly string[]): Route {
  const { requestHeaders: ofRule, ...rest } = route;
  const interferes = (backend: WeightedBackend): boolean => {
    const names = modifiedHeaderNames(ofRule, backend.requestHeaders);
    if (names.length === 0) return false;
    const ofService = filtersOfService(backend);
    const { named } = addedHeadersOf(ofService);
    return (
      hasPicker(backend) ||
      names.some((name) => named.has(name) || ofListener.includes(name)) ||
      ofService.some((filter) => headerUseOf(filter)?.removesUnnamed) ||
      addedHeadersOf(filtersForeignTo(route.origin.namespace, ofService)).unnamed !== undefined
    );
  };
  if (!routeBackendsOf(route).some(interferes)) return route;
  return mapBackends(rest, ({ requestHeaders, ...backend }) =>
    withLists(backend, {
      backendRef: [...listsOfBackend(backend.filters).backendRef, ...asFilter(ofRule), ...asFilter(requestHeaders)],
    }),
  );
}

const asFilter = (config: HeaderChange | undefined): readonly RequestFilter[] =>
  config ? [{ filter: headerModifier.name, config }] : [];

export const loginHeadersOf = (filters: readonly RequestFilter[] = []): readonly string[] =>
  filters.length === 0 ? [] : [...addedHeadersOf(loginsIn(filters)).named.keys()];

/**
 * Keeps the filters of a ListenerSet in another namespace, which run after the Gateway's filters, from changing the
 * headers that the Gateway's authentication filters set. `namespace` is the Gateway's.
 */
export function keepingGatewayHeaders(
  filters: readonly RequestFilter[],
  namespace: string,
  forwardsCertificates: boolean,
): readonly RequestFilter[] {
  // A `buffer` of the set may run among the Gateway's filters. It changes no header.
  const start = filters.findIndex(
    (filter) => filter.origin?.namespace !== namespace && !needs(traitsOf(filter), "wholeBody"),
  );
  if (start === -1 || filters.slice(start).every(keepsHeaders)) return filters;
  const names = [...loginHeadersOf(filters.slice(0, start)), ...(forwardsCertificates ? [certificateHeader] : [])];
  if (names.length === 0) return filters;
  const [save, restore] = saveAndRestore({ place: "listener", names: names.toSorted() });
  return [...beforeServers(restore, filters, start + 1).toSpliced(start, 0, save), restore];
}
