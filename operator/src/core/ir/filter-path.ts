// Reads and maps the HTTP filters that a request passes from its listener to a backend: its filter path. Only this file
// knows where hosts, routes and backends store their lists, and in which sequence these run:
// docs/reference/filter-laws.md
import { type BackendFilters, type RequestFilter, withRuleExceptions } from "./request-filter.ts";
import type { WeightedBackend } from "./route-action.ts";
import type { Route, VirtualHost } from "./route.ts";
import { rewriteKeyOf } from "./second-run.ts";

export type FilterList = readonly RequestFilter[];
type RuleFilterList = Pick<Route, "filters">;
type HostFilterList = Pick<VirtualHost, "filters">;

/**
 * The lists of filters that a request passes before it reaches one backend, by their owners. Each list is in its
 * running order.
 */
export type FilterPath = BackendFilters & {
  /** The filters of the Gateway, the ListenerSet and the listener. */
  readonly listener: FilterList;
  readonly rule: FilterList;
};

/** The owners of the lists, in the sequence in which a request passes them. */
export const listOwners = ["listener", "serviceChecks", "rule", "backendRef", "serviceChanges"] as const;

/** All filters of a filter path, in the order in which they run. */
export const filtersInOrder = (path: Partial<FilterPath>): FilterList =>
  listOwners.flatMap((owner) => path[owner] ?? []);

/** The filters that a request has passed when it gets to the list of this owner. */
export const filtersBefore = (path: FilterPath, owner: keyof FilterPath): FilterList =>
  listOwners.slice(0, listOwners.indexOf(owner)).flatMap((each) => path[each]);

/** The filters that a request passes after the list of this owner. */
export const filtersAfter = (path: FilterPath, owner: keyof FilterPath): FilterList =>
  listOwners.slice(listOwners.indexOf(owner) + 1).flatMap((each) => path[each]);

/** The filters of the route's rule, in the order in which they run. */
export const filtersOfRule = ({ filters = [] }: RuleFilterList): FilterList => filters;

/** A route that has only this action and, if given, filters of its own. */
export const routeWithOnlyAction = (
  { name, origin, match }: Pick<Route, "name" | "origin" | "match">,
  action: Route["action"],
  filters?: FilterList,
): Route => ({ name, origin, match, action, ...(filters && { filters }) });

const noBackendFilters: BackendFilters = { serviceChecks: [], backendRef: [], serviceChanges: [] };

export const filterListsOfBackend = (filters = noBackendFilters): BackendFilters => filters;

/** The filters by which a backend's Service checks requests. */
export const serviceChecksOf = ({ filters }: Pick<WeightedBackend, "filters">): FilterList =>
  filters?.serviceChecks ?? [];

/** Replaces some lists of a backend. */
export function withBackendFilterLists<Backend extends Pick<WeightedBackend, "filters">>(
  backend: Backend,
  lists: Partial<BackendFilters>,
): Backend {
  const { serviceChecks, backendRef, serviceChanges } = { ...filterListsOfBackend(backend.filters), ...lists };
  if (backend.filters === undefined && serviceChecks.length + backendRef.length + serviceChanges.length === 0)
    return backend;
  return { ...backend, filters: { serviceChecks, backendRef, serviceChanges } };
}

/** The filters of a backendRef and of its Service. */
export const filtersOfBackend = (filters: BackendFilters | undefined): FilterList =>
  filters === undefined ? [] : [...filters.serviceChecks, ...filters.backendRef, ...filters.serviceChanges];

export const routeBackendsOf = ({ action }: Pick<Route, "action">): readonly WeightedBackend[] =>
  action.kind === "forward" ? action.backends : [];

/** The backend and its port. The names of all clusters for that port start with this. */
export const destinationOf = ({ cluster }: Pick<WeightedBackend, "cluster">): string => cluster.split("|", 2).join("|");

/** The backends to which a rule forwards, or would if it worked. Undefined if it names none. */
export const destinationsOf = ({ action }: Pick<Route, "action">): readonly string[] | undefined =>
  action.kind === "forward"
    ? action.backends.flatMap((backend) => backend.merges ?? destinationOf(backend))
    : action.kind === "respond"
      ? action.standsFor
      : undefined;

export const namespaceOfDestination = (destination: string): string =>
  destination.slice(destination.indexOf(":") + 1, destination.indexOf("/"));

/** A listener's filter as it is for one route. A second run does nothing on the routes that it does not name. */
function listenerFilterOn(route: Route, filter: RequestFilter): RequestFilter | FilterList {
  const own = withRuleExceptions(route.origin, filter);
  if (own.secondRun === undefined) return own;
  const key = rewriteKeyOf(route);
  const rewrite = own.secondRun[key];
  return rewrite ? { ...own, secondRun: { [key]: rewrite } } : [];
}

export const filterPathOf = (host: HostFilterList, route: Route, backend?: BackendFilters): FilterPath => ({
  listener: (host.filters ?? []).flatMap((filter) => listenerFilterOn(route, filter)),
  rule: filtersOfRule(route),
  ...filterListsOfBackend(backend),
});

/**
 * The filter lists that a route's requests can pass: one `FilterPath` for each backend, or a single one if the rule
 * responds itself.
 */
export const filterPathsOf = (host: HostFilterList, route: Route): readonly FilterPath[] =>
  route.action.kind === "forward"
    ? route.action.backends.map(({ filters }) => filterPathOf(host, route, filters))
    : [filterPathOf(host, route)];

/** The filters that the requests to one backend pass, in order. */
export const filtersToBackend = (host: VirtualHost, route: Route, { filters }: WeightedBackend): FilterList =>
  filtersInOrder(filterPathOf(host, route, filters));

/** The filters of a rule and of all its backends. */
export const filtersOfRoute = (route: Route): FilterList => [
  ...filtersOfRule(route),
  ...routeBackendsOf(route).flatMap(({ filters }) => filtersOfBackend(filters)),
];

/** The filters of a host's listener, and of all its rules and backends. */
export const filtersOfHost = ({ filters = [], routes }: Pick<VirtualHost, "filters" | "routes">): FilterList => [
  ...filters,
  ...routes.flatMap(filtersOfRoute),
];

/** Changes or drops single filters of a list. */
export type FilterListMap = (list: FilterList) => FilterList;

/** Replaces the filters of a rule. */
export function withRuleFilters<R extends object>(rule: R, filters: FilterList): R & RuleFilterList {
  const copy: R & { filters?: FilterList } = { ...rule, filters };
  if (filters.length === 0) delete copy.filters;
  return copy;
}

/** Maps the filters of a rule. */
export const mapRuleFilters = <R extends RuleFilterList>(rule: R, map: FilterListMap): R =>
  withRuleFilters(rule, map(filtersOfRule(rule)));

/** Maps the filters of a backendRef and of its Service. */
export function mapBackendFilters({ filters, ...backend }: WeightedBackend, map: FilterListMap): WeightedBackend {
  if (filters === undefined) return backend;
  return withBackendFilterLists<WeightedBackend>(backend, {
    serviceChecks: map(filters.serviceChecks),
    backendRef: map(filters.backendRef),
    serviceChanges: map(filters.serviceChanges),
  });
}

export const mapBackends = <R extends Pick<Route, "action">>(
  route: R,
  map: (backend: WeightedBackend, index: number) => WeightedBackend,
): R =>
  route.action.kind === "forward"
    ? { ...route, action: { ...route.action, backends: route.action.backends.map(map) } }
    : route;

/** Maps the filters of a rule and of all its backends. */
export const mapRouteFilters = (route: Route, map: FilterListMap): Route =>
  mapBackends(mapRuleFilters(route, map), (backend) => mapBackendFilters(backend, map));
