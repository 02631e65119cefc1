import {
  authenticationFilters,
  instantExtensionFilters,
  type RequestFilter,
  reselectingExtensionFilters,
  type Route,
  type RouteExtension,
} from "../../core/ir/index.ts";

/**
 * Marks the filters that authenticate a route's requests before extensions of phase AUTHZ. A rule's filters never
 * overtake those of a Service or an authorization server, which would then see a changed request.
 */
export function withEarlyAuthentication(route: Route): Route {
  const { action, filters = [], extensions } = route;
  if (action.kind === "forward" && action.backends.some((backend) => backend.filters?.first.length)) {
    const backends = action.backends.map((backend) =>
      backend.filters ? { ...backend, filters: { ...backend.filters, first: mark(backend.filters.first) } } : backend,
    );
    return { ...route, action: { ...action, backends } };
  }
  const asksServer = filters.some(({ kind }) => kind === "external-auth" || kind === "forward-auth");
  return asksServer || !extensions.some(authenticates) ? route : { ...route, extensions: mark(extensions) };
}

type Filter = RequestFilter | RouteExtension;

const isOneOf = (names: readonly string[], each: Filter): boolean => "filter" in each && names.includes(each.filter);

const authenticates = (filter: Filter): boolean => isOneOf(authenticationFilters, filter);

/** Earlier filters that can share their slot move too, since they may prepare the credentials. So does a limit that must precede them. */
function mark<F extends Filter>(filters: readonly F[]): readonly F[] {
  const last = filters.findLastIndex(authenticates);
  return filters.map((filter, at) =>
    at <= last &&
    ("precedes" in filter ||
      (isOneOf(instantExtensionFilters, filter) && !isOneOf(reselectingExtensionFilters, filter)))
      ? { ...filter, isEarly: true }
      : filter,
  );
}
