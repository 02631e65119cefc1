// Sorts the filters that a route's requests pass into running order. A guard, such as `rbac`, runs a second time if it
// has checked a header that a later authentication filter sets.
import {
  type BackendFilters,
  type FilterList,
  type FilterPath,
  filtersBefore,
  filtersOfRoute,
  filtersOfRule,
  mapBackends,
  type RequestFilter,
  type Route,
  routeBackendsOf,
  serviceChecksOf,
  withBackendFilterLists,
  withRuleExceptions,
  withRuleFilters,
} from "../../core/ir/index.ts";
import {
  callsAuthServer,
  decidesByClaims,
  headersSetByMutation,
  isFilterOf,
  sessionPersistence,
  traitsOf,
} from "../../filters/index.ts";
import {
  comparesHeaderSetBy,
  type FilterLists,
  orderFilters,
  providesClaimsFor,
  withRepeatedChecks,
} from "../order/index.ts";
import type { ClassFilters } from "../views.ts";

export const isSessionFilter = (filter: RequestFilter): boolean => isFilterOf(sessionPersistence, filter);

/**
 * Adds the filter of a rule's session, which no list states. It follows the last filter that calls an authentication
 * server, serves error pages, or is not an HTTPFilter.
 */
export function withSessionFilter(filters: FilterList, session: FilterList): FilterList {
  const last = filters.findLastIndex(
    (filter) => filter.origin === undefined || callsAuthServer(filter) || traitsOf(filter).replacesResponses,
  );
  return filters.toSpliced(last + 1, 0, ...session);
}

/**
 * `listenerFilters` runs first. `settingsOf` is called only if needed, so that an edit of a class recomputes few hosts.
 */
export function withFiltersInRunOrder(
  route: Route,
  listenerFilters: FilterList,
  settingsOf: () => ClassFilters | undefined,
): Route {
  if (filtersOfRoute(route).length === 0) return route;
  const inOrder = (place: "rule" | "backend", lists: FilterLists, before: FilterList) =>
    orderFilters(lists, { place, order: (lists.targeting?.length ?? 0) > 1 ? settingsOf()?.order : [], before });
  const {
    session = [],
    targeting = [],
    written = [],
  } = Object.groupBy(filtersOfRule(route), (filter) =>
    isSessionFilter(filter) ? "session" : filter.isTargeting ? "targeting" : "written",
  );
  const unorderedFilters = [...targeting, ...written];
  // The rule's filters run for every backend, so they can rely only on authentication that every Service has.
  const checks = routeBackendsOf(route).map(serviceChecksOf);
  const allServicesGiveClaims = (guard: RequestFilter) => checks.every((own) => providesClaimsFor(own, guard));
  const commonServiceChecks = unorderedFilters
    .filter((each) => decidesByClaims(traitsOf(each)))
    .every(allServicesGiveClaims)
    ? checks.flat()
    : [];
  const orderedRuleFilters = inOrder("rule", { targeting, written }, [...listenerFilters, ...commonServiceChecks]);
  const ordered = withRuleFilters(route, withSessionFilter(orderedRuleFilters, session));
  const rule = filtersOfRule(ordered);
  const listener = listenerFilters.map((filter) => withRuleExceptions(route.origin, filter));
  const repeated = withRepeatedChecks(rule, listener);
  return mapBackends(repeated.length === rule.length ? ordered : withRuleFilters(ordered, repeated), (backend) => {
    if (backend.filters === undefined) return backend;
    const lists = withInputsOfChecks(backend.filters);
    const beforeRef = filtersBefore({ ...lists, listener, rule: unorderedFilters }, "backendRef");
    const path = {
      listener,
      serviceChecks: inOrder("backend", { targeting: lists.serviceChecks }, listener),
      rule,
      backendRef: inOrder("backend", { written: lists.backendRef }, beforeRef),
      serviceChanges: inOrder("backend", { targeting: lists.serviceChanges }, []),
    };
    return withBackendFilterLists(backend, withRepeatedGuards(path));
  });
}

/** Moves the mutations of a Service among its checks, if those may rely on a header that they set. */
function withInputsOfChecks({ serviceChecks, backendRef, serviceChanges }: BackendFilters): BackendFilters {
  const inputs = serviceChanges.filter((mutation) =>
    serviceChecks.some(
      (guard) =>
        comparesHeaderSetBy(guard, mutation, serviceChecks) ||
        (callsAuthServer(guard) && headersSetByMutation(mutation).onlyCopiesCertificate),
    ),
  );
  return {
    serviceChecks: [...serviceChecks, ...inputs],
    backendRef,
    serviceChanges: serviceChanges.filter((each) => !inputs.includes(each)),
  };
}

/**
 * The filter lists of a backend, with the guards that must run twice. A repeated guard follows the authentication
 * filter that sets its header. A Service's guard is the exception: the rule's list serves all backends, so that guard
 * is repeated among the Service's own last filters.
 */
function withRepeatedGuards(path: FilterPath): BackendFilters {
  const { listener, serviceChecks, rule, backendRef, serviceChanges } = path;
  const isOfService = (guard: RequestFilter) => serviceChecks.includes(guard);
  const ofService = withRepeatedChecks([...rule, ...backendRef], filtersBefore(path, "rule"), isOfService);
  return {
    serviceChecks: withRepeatedChecks(serviceChecks, listener),
    backendRef: withRepeatedChecks(backendRef, filtersBefore(path, "backendRef"), (guard) => !isOfService(guard)),
    serviceChanges: [...ofService.filter(({ isRepeated }) => isRepeated), ...serviceChanges],
  };
}
