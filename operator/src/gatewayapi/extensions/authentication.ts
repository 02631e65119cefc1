import type { RequestFilter, Route, RouteExtension } from "../../core/ir/index.ts";
import { isLoginServer, isOf, keeping, keptHeaders, reselectsRoute, traitsOf } from "../../filters/index.ts";

/**
 * Marks the filters that authenticate a route's requests before extensions of phase AUTHZ. A rule's filters never
 * overtake those of a Service or an authorization server, which would then see a changed request.
 */
export function withEarlyAuthentication(route: Route): Route {
  const { action, filters = [], extensions } = route;
  const first = action.kind === "forward" ? action.backends.flatMap((backend) => backend.filters?.first ?? []) : [];
  if (action.kind === "forward" && first.some((filter) => !isOf(keptHeaders, filter))) {
    const backends = action.backends.map((backend) =>
      backend.filters ? { ...backend, filters: { ...backend.filters, first: mark(backend.filters.first) } } : backend,
    );
    return { ...route, action: { ...action, backends } };
  }
  return filters.some(isLoginServer) || !extensions.some(authenticates)
    ? route
    : {
        ...route,
        extensions: enclosed(mark(extensions), first.find((filter) => isOf(keptHeaders, filter))?.config.names),
      };
}

/**
 * Protects the headers of the listener's logins from filters that run early. These run before the filter that usually
 * saves those headers, so they get their own pair of filters, which save and restore them.
 */
function enclosed(filters: readonly RouteExtension[], names: readonly string[] | undefined): readonly RouteExtension[] {
  const end = filters.findLastIndex(({ isEarly }) => isEarly) + 1;
  const origin = filters[end - 1]?.origin;
  if (names === undefined || origin === undefined) return filters;
  const [note, restore] = keeping({ place: "early", names });
  const own = { origin, isEarly: true } as const;
  return [{ ...note, ...own }, ...filters.toSpliced(end, 0, { ...restore, ...own })];
}

const authenticates = (filter: RequestFilter): boolean => traitsOf(filter).authenticates === true;

/**
 * Marks the filters that run early, before extensions of phase AUTHZ. Besides the authentication, these are the filters
 * before it that can share its slot, since they may prepare the credentials, and a local limit that must run before it.
 */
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
