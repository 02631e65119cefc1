// A guard cannot always wait for the login that sets its header: the login may belong to a later list, and so to another
// owner. Such a guard runs a second time behind that login, so that a forged header gets nobody in.
import {
  type Filters,
  filtersBefore,
  filtersOfRoute,
  mapBackends,
  type RequestFilter,
  type Route,
  type VirtualHost,
  wayOf,
  withLists,
} from "../../core/ir/index.ts";
import { traitsOf } from "../../filters/index.ts";
import { misledBefore } from "../order/index.ts";
import { withRuleFilters } from "./running-order.ts";

const comparesHeaders = (filter: RequestFilter): boolean => traitsOf(filter).comparedHeaders !== undefined;

/** Repeats each misled guard that `isOwn` accepts, behind the last login of the list that sets one of its headers. */
function repeating(list: Filters, before: Filters, isOwn: (guard: RequestFilter) => boolean = () => true): Filters {
  const misled = list.map((login, at) => misledBefore(login, [...before, ...list.slice(0, at)]).filter(isOwn));
  return list.flatMap((filter, at) => [
    filter,
    ...(misled[at] ?? [])
      .filter((guard) => !misled.slice(at + 1).some((later) => later.includes(guard)))
      .map((guard) => ({ ...guard, isRepeated: true }) as const),
  ]);
}

export function withSecondVerdicts(host: VirtualHost): VirtualHost {
  const { filters = [] } = host;
  const isConcerned = filters.some(comparesHeaders);
  return {
    ...host,
    ...(isConcerned && { filters: repeating(filters, []) }),
    routes: host.routes.map((route) =>
      isConcerned || filtersOfRoute(route).some(comparesHeaders) ? inRoute(route, host) : route,
    ),
  };
}

function inRoute(route: Route, host: VirtualHost): Route {
  const { listener, rule } = wayOf(host, route);
  const ofRule = repeating(rule, listener);
  return mapBackends(ofRule.length === rule.length ? route : withRuleFilters(route, ofRule), (backend) => {
    const way = wayOf(host, route, backend.filters);
    const isOfService = (guard: RequestFilter) => way.serviceChecks.includes(guard);
    // The rule's list serves all backends, so a Service's guard is repeated among the Service's own last filters.
    const ofService = repeating([...way.rule, ...way.backendRef], filtersBefore(way, "rule"), isOfService).filter(
      ({ isRepeated }) => isRepeated,
    );
    return withLists(backend, {
      serviceChecks: repeating(way.serviceChecks, listener),
      backendRef: repeating(way.backendRef, filtersBefore(way, "backendRef"), (guard) => !isOfService(guard)),
      serviceChanges: [...ofService, ...way.serviceChanges],
    });
  });
}
