// In earlier releases, `xds` moved some filters of the IR that it was given. Today it runs them in the IR's order, so the
// import paths of `xds` make these moves for the programs that build their own IR.
import { filtersOfRule, type RequestFilter, type Route, type VirtualHost } from "../core/ir/index.ts";
import { hasOrderNeed, traitsOf } from "../filters/index.ts";
import { orderByNeeds, withLimitsAfterRouting } from "../gatewayapi/order/order.ts";
import { convertHost, currentFilterOf, type EitherFilter, type HostWith } from "./filter-shapes.ts";

/** The hosts that today's translation has made. Their order is final, and may be a class's `AsWritten`. */
export const translatedHosts = new WeakSet<object>();

const lateness = (filter: RequestFilter): number => (hasOrderNeed(traitsOf(filter), "finalRequest") ? 1 : 0);

export const inReleasedOrder = (filters: readonly EitherFilter[]): readonly RequestFilter[] =>
  orderByNeeds(filters.map(currentFilterOf).toSorted((left, right) => lateness(left) - lateness(right)));

function inRoute(route: Route): Route {
  const { action, extensions } = route;
  const all = inReleasedOrder(filtersOfRule(route));
  const end = all.findLastIndex((filter) => !extensions.some((each) => each === filter)) + 1;
  const backends = (action.kind === "forward" ? action.backends : []).map(({ filters, ...backend }) => ({
    ...backend,
    ...(filters && { filters: { first: inReleasedOrder(filters.first), last: inReleasedOrder(filters.last) } }),
  }));
  return {
    ...route,
    ...(end > 0 && { filters: all.slice(0, end) }),
    extensions: all.slice(end).flatMap((filter) => extensions.find((each) => each === filter) ?? []),
    action: action.kind === "forward" ? { ...action, backends } : action,
  };
}

/** A program's host, with its filters in today's shape and in their running order. */
export function currentHostOf(stated: HostWith<EitherFilter>): VirtualHost {
  const host = convertHost(stated, currentFilterOf);
  if (translatedHosts.has(stated)) return host;
  const filters = host.filters && { filters: inReleasedOrder(host.filters) };
  return withLimitsAfterRouting({ ...host, ...filters, routes: host.routes.map(inRoute) }, () => undefined);
}
