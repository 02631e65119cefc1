import {
  backendsOf,
  type Filters,
  filtersBefore,
  filtersOfRoute,
  filtersOfRule,
  listsOfBackend,
  mapBackends,
  type RequestFilter,
  type Route,
  type RouteExtension,
  withLists,
} from "../../core/ir/index.ts";
import { decidesByClaims, isLoginServer, isOf, sessionPersistence, traitsOf } from "../../filters/index.ts";
import { type FilterLists, orderFilters, settlesClaims } from "../order/index.ts";
import type { ClassFilters } from "../views.ts";

const isExtension = (filter: RequestFilter): filter is RouteExtension =>
  filter.origin !== undefined && !isLoginServer(filter) && !traitsOf(filter).replacesResponses;

export const isSession = (filter: RequestFilter): boolean => isOf(sessionPersistence, filter);

/**
 * Replaces the filters of a rule. Released programs read them from two fields of the route, so `filters` gets those up
 * to the last one that asks a server for a login or an error page, or that is no HTTPFilter. `session` follows it.
 */
export function withRuleFilters<R extends object>(
  rule: R,
  all: Filters,
  session: Filters = [],
): R & Pick<Route, "filters" | "extensions"> {
  const end = all.findLastIndex((filter) => !isExtension(filter)) + 1;
  const filters = [...all.slice(0, end), ...session];
  return { ...rule, ...(filters.length > 0 && { filters }), extensions: all.slice(end).filter(isExtension) };
}

/**
 * Puts the filters of a route's rule, backendRefs and Services into their running order. `ofListener` runs before them.
 * `settingsOf` is called only if there is something to order, so that an edit of a class recomputes few hosts.
 */
export function inRunningOrder(route: Route, ofListener: Filters, settingsOf: () => ClassFilters | undefined): Route {
  if (filtersOfRoute(route).length === 0) return route;
  const inOrder = (place: "rule" | "backend", lists: FilterLists, before: Filters) =>
    orderFilters(lists, { place, settings: Object.values(lists).flat().length > 1 ? settingsOf() : undefined, before });
  const {
    session = [],
    targeting = [],
    written = [],
  } = Object.groupBy(filtersOfRule(route), (filter) =>
    isSession(filter) ? "session" : filter.isTargeting ? "targeting" : "written",
  );
  const stated = [...targeting, ...written];
  // The rule's filters run for every backend, so they can rely only on a login that each Service has.
  const checks = backendsOf(route).map(({ filters }) => listsOfBackend(filters).serviceChecks);
  const isCommon = (guard: RequestFilter) => checks.every((own) => settlesClaims(own, guard));
  const ofServices = stated.filter((each) => decidesByClaims(traitsOf(each))).every(isCommon) ? checks.flat() : [];
  const ofRule = inOrder("rule", { targeting, written }, [...ofListener, ...ofServices]);
  return mapBackends(withRuleFilters(route, ofRule, session), (backend) => {
    if (backend.filters === undefined) return backend;
    const way = { listener: ofListener, rule: stated, ...listsOfBackend(backend.filters) };
    return withLists(backend, {
      serviceChecks: inOrder("backend", { targeting: way.serviceChecks }, filtersBefore(way, "serviceChecks")),
      backendRef: inOrder("backend", { written: way.backendRef }, filtersBefore(way, "backendRef")),
      serviceChanges: inOrder("backend", { targeting: way.serviceChanges }, []),
    });
  });
}
