//  ("logins") =>
import {
  filterListsOfBackend,
  filtersOfRule,
  type HeaderChange,
  type RequestFilter,
  type Route,
  routeBackendsOf,
  type WeightedBackend,
} from "../../core/ir/index.ts";
import {
  canonicalHeaderName,
  headerModifier,
  headerUseOf,
  isFilterOf,
  sessionPersistence,
  setsTrustedHeaders,
  traitsOf,
} from "../../filters/index.ts";

export type AddedHeaders = {
  /** By the `canonicalHeaderName` of each header, the last filter that writes it. */
  readonly named: ReadonlyMap<string, RequestFilter>;
  /** A filter that may also write headers which its configuration does not name, such as a script. */
  readonly unnamed: RequestFilter | undefined;
};

export const namedHeaderWrites = (filter: RequestFilter): readonly string[] =>
  (headerUseOf(filter)?.writes ?? []).filter((name) => name !== "").map(canonicalHeaderName);

function mayWriteUnnamedHeaders(filter: RequestFilter): boolean {
  const { changesAnyHeader, changesMessages, isGuard } = traitsOf(filter);
  // A guard only compares its Secret with the request. Any other filter that has a Secret but names no header must put
  // the Secret somewhere else, such as into metadata, so we treat it like a filter that may write any header.
  if (filter.hasSecrets && !isGuard && namedHeaderWrites(filter).length === 0) return true;
  return (changesAnyHeader && changesMessages) ?? headerUseOf(filter)?.writesUnnamed ?? false;
}

export const addedHeadersOf = (filters: readonly RequestFilter[]): AddedHeaders => ({
  named: new Map(filters.flatMap((filter) => namedHeaderWrites(filter).map((name) => [name, filter] as const))),
  unnamed: filters.find(mayWriteUnnamedHeaders),
});

export const authFiltersIn = (filters: readonly RequestFilter[]): readonly RequestFilter[] =>
  filters.filter((filter) => setsTrustedHeaders(traitsOf(filter)));

/** The filter that may have written a header. */
export const headerWriterOf = ({ named, unnamed }: AddedHeaders, header: string): RequestFilter | undefined =>
  named.get(canonicalHeaderName(header)) ?? unnamed;

export const filtersOfService = ({ filters }: WeightedBackend): readonly RequestFilter[] => {
  const { serviceChecks, serviceChanges } = filterListsOfBackend(filters);
  return [...serviceChecks, ...serviceChanges];
};

/** The filters that belong to another namespace. */
export const filtersOutsideNamespace = (
  namespace: string | undefined,
  filters: readonly RequestFilter[],
): readonly RequestFilter[] => filters.filter(({ origin }) => origin?.namespace !== namespace);

/**
 * Of a Service's filters, those whose headers a route of `namespace` must not read: filters of other namespaces, and
 * credentials.
 */
export const filtersHiddenFrom = (namespace: string, filters: readonly RequestFilter[]): readonly RequestFilter[] =>
  filters.filter((filter) => filter.origin?.namespace !== namespace || traitsOf(filter).runsInCluster);

/**
 * The filters that the route's author has put on a rule and its backendRef, and that could read or change any header.
 */
export const routeAuthorFilters = (rule: Pick<Route, "filters">, backend: WeightedBackend): readonly RequestFilter[] =>
  [...filtersOfRule(rule), ...filterListsOfBackend(backend.filters).backendRef].filter(
    (filter) =>
      !isFilterOf(sessionPersistence, filter) && !traitsOf(filter).isCors && !traitsOf(filter).storesResponses,
  );

/** The headers that RequestHeaderModifiers change. */
export const modifiedHeaderNames = (...changes: readonly (HeaderChange | undefined)[]): readonly string[] =>
  changes
    .flatMap((change) => (change ? [...[...change.set, ...change.add].map(({ name }) => name), ...change.remove] : []))
    .map(canonicalHeaderName);

export const describeFilter = ({ filter, origin }: RequestFilter): string =>
  origin === undefined
    ? filter === headerModifier.name
      ? filter
      : "ExternalAuth"
    : `${origin.kind} ${origin.namespace}/${origin.name}`;

/** The headers that the author of a rule changes by name, for any of its backends. */
export const headersChangedByAuthor = (rule: Pick<Route, "action" | "filters" | "requestHeaders">): readonly string[] =>
  routeBackendsOf(rule).flatMap((backend) => [
    ...modifiedHeaderNames(rule.requestHeaders, backend.requestHeaders),
    ...routeAuthorFilters(rule, backend).flatMap(namedHeaderWrites),
  ]);
