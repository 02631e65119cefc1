import type { RequestFilter, Route } from "../../core/ir/index.ts";
import { isLoginServer, reselectsRoute, traitsOf } from "../../filters/index.ts";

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
  return filters.some(isLoginServer) || !extensions.some(authenticates)
    ? route
    : { ...route, extensions: mark(extensions) };
}

const authenticates = (filter: RequestFilter): boolean => traitsOf(filter).authenticates === true;

/** Earlier filters that can share their slot move too, since they may prepare the credentials. So does a local limit that must precede them. */
function mark<F extends RequestFilter>(filters: readonly F[]): readonly F[] {
  if (filters.some(isLoginServer)) return filters;
  const last = filters.findLastIndex(authenticates);
  return filters.map((filter, at) =>
    at <= last &&
    (("precedes" in filter && traitsOf(filter).isLimit) ||
      (traitsOf(filter).isInstant && !reselectsRoute(traitsOf(filter))))
      ? { ...filter, isEarly: true }
      : filter,
  );
}
