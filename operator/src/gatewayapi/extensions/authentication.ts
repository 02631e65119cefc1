import type { RequestFilter, Route, RouteExtension } from "../../core/ir/index.ts";
import { headersOf, isLoginServer, isOf, keeping, keptHeaders, reselectsRoute, traitsOf } from "../../filters/index.ts";

/**
 * Marks the filters that authenticate a route's requests, so that they run before the extensions of phase AUTHZ. A
 * rule's filters are not moved ahead of a Service's filters or of a call to an authorization server, since those would
 * then see a changed request.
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
 * Keeps early filters from changing `names`, the headers that the listener's login has set. The filter that usually
 * saves these headers runs too late for that, so this wraps the early filters in a second pair that saves and restores
 * them.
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
 * Sets `isEarly` on the filters that run before the extensions of phase AUTHZ: those up to the last one that
 * authenticates, since they may prepare its credentials. Of these, it marks only the filters that can share one slot
 * (they neither wait nor choose the route again), and a local limit that must precede the authentication. If a filter
 * reads a header of `geoIP`, that filter and those after it stay unmarked, unless they authenticate or are such a limit.
 */
function mark<F extends RequestFilter>(filters: readonly F[]): readonly F[] {
  if (filters.some(isLoginServer)) return filters;
  const last = filters.findLastIndex(authenticates);
  const reader = firstReaderOfLookup(filters);
  return filters.map((filter, at) => {
    const traits = traitsOf(filter);
    const isPrecedingLimit = "precedes" in filter && traits.isLimit;
    const canShareSlot = traits.isInstant && !reselectsRoute(traits);
    const followsLookup = at >= reader && !authenticates(filter);
    const isEarly = at <= last && (isPrecedingLimit || (canShareSlot && !followsLookup));
    return isEarly ? { ...filter, isEarly } : filter;
  });
}

/**
 * The index of the first filter that reads a header of a lookup such as `geoIP`, or `Infinity`. A lookup may wait, so
 * it cannot run early. If that filter did, it would get the client's own copy of the header.
 */
function firstReaderOfLookup(filters: readonly RequestFilter[]): number {
  const names = filters.flatMap((filter) => (traitsOf(filter).vouches ? (headersOf(filter)?.writes ?? []) : []));
  const at = filters.findIndex((filter) => names.some((name) => headersOf(filter)?.reads(name)));
  return at === -1 ? Infinity : at;
}
