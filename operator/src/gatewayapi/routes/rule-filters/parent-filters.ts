// In the mesh, applies the HTTPFilters of a route's parent Service to all backends of that route.
import {
  filterListsOfBackend,
  producerPortOf,
  type Route,
  type WeightedBackend,
  withBackendFilterLists,
} from "../../../core/ir/index.ts";
import { deepEqual, type Table } from "../../../core/lib/index.ts";
import { filtersAtPort, type ServiceFilter, type ServiceFilters } from "../../filters/index.ts";
import type { RuleView } from "../../views.ts";
import { invalidGuardProblem, translateBackendFilters } from "./backend-filters.ts";
import { causeAtRule, failClosedAction } from "../close.ts";

/**
 * Only route tables of the Service's own namespace (producer routes) get filters. Consumer routes choose their own
 * backends, which must not receive what the Service's filters add to requests.
 */
export function parentFiltersOf(routeTable: string, serviceFilters: Table<ServiceFilters>): readonly ServiceFilter[] {
  const parent = producerPortOf(routeTable);
  if (parent === undefined) return [];
  const backend = { kind: "Service", key: parent.service, port: parent.port } as const;
  // A credential goes only to its own backend.
  return filtersAtPort(serviceFilters, backend).filter(({ isCredential }) => !isCredential);
}

/**
 * Adds the filters of the parent Service to each backend of a rule, so that they still apply when a route splits the
 * traffic among other Services.
 */
export function withParentFilters(rule: RuleView, parentFilters: readonly ServiceFilter[]): RuleView {
  if (parentFilters.length === 0) return rule;
  const translate = (own: readonly ServiceFilter[]) => translateBackendFilters({}, own, "spec.parentRefs");
  const { filters: all, needs } = translate(parentFilters);
  const broken = invalidGuardProblem(parentFilters);

  function withFiltersAdded(backend: WeightedBackend): WeightedBackend {
    const receiverFilterKeys = backend.receiver?.filters?.map(({ key }) => key);
    const filters = receiverFilterKeys
      ? translate(parentFilters.filter(({ key }) => !receiverFilterKeys.includes(key))).filters
      : all;
    if (filters === undefined) return backend;
    const own = filterListsOfBackend(backend.filters);
    return withBackendFilterLists(backend, {
      serviceChecks: union(filters.serviceChecks, own.serviceChecks),
      serviceChanges: union(own.serviceChanges, filters.serviceChanges),
    });
  }

  function actionOf(route: Route): Route["action"] {
    const { action } = route;
    if (action.kind !== "forward") return action;
    return broken
      ? failClosedAction(route.origin.kind, [causeAtRule(route, broken)], action)
      : { ...action, backends: action.backends.map(withFiltersAdded) };
  }

  return {
    ...rule,
    routes: rule.routes.map(({ route, rank }) => ({ route: { ...route, action: actionOf(route) }, rank })),
    needs: [...(rule.needs ?? []), ...needs],
  };
}

/** A filter that targets both the parent and the backend runs once. */
const union = <T>(left: readonly T[], right: readonly T[]): readonly T[] => [
  ...left,
  ...right.filter((each) => !left.some((other) => deepEqual(each, other))),
];
