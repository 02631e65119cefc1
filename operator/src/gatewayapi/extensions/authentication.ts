// Moves a route's authentication filters before the TrafficExtensions of phase AUTHZ, by marking them as early.
import {
  filtersOfRule,
  mapBackends,
  type RequestFilter,
  type Route,
  routeBackendsOf,
  serviceChecksOf,
  withBackendFilterLists,
  withRuleFilters,
} from "../../core/ir/index.ts";
import { isFilterOf, keptHeaders, type KeptHeadersConfig, saveAndRestoreHeaderFilters } from "../../filters/index.ts";
import { flagEarlyFilters } from "../order/index.ts";
import { restoreUserForExtensions } from "../routes/index.ts";

/**
 * A rule's filters are not moved ahead of a Service's filters or of a call to an authorization server, since those
 * would then see a changed request.
 */
export function withEarlyAuthentication(route: Route, listenerFilters: readonly RequestFilter[] = []): Route {
  const checks = routeBackendsOf(route).flatMap(serviceChecksOf);
  if (checks.some((filter) => !isFilterOf(keptHeaders, filter)))
    return mapBackends(route, (backend) =>
      withBackendFilterLists(backend, {
        serviceChecks: restoreUserForExtensions(flagEarlyFilters(serviceChecksOf(backend)), listenerFilters, route),
      }),
    );
  const marked = flagEarlyFilters(filtersOfRule(route));
  if (!marked.some(({ isEarly }) => isEarly)) return route;
  const all = withHeaderRestore(marked, checks.find((filter) => isFilterOf(keptHeaders, filter))?.config);
  return withRuleFilters(route, all);
}

/**
 * Keeps early filters from changing the `kept` headers, those that the listener's authentication filter has set. The
 * filter that usually saves these headers runs too late for that, so this wraps the early filters in a second pair that
 * saves and restores them.
 */
function withHeaderRestore(
  filters: readonly RequestFilter[],
  kept: KeptHeadersConfig | undefined,
): readonly RequestFilter[] {
  const end = filters.findLastIndex(({ isEarly }) => isEarly) + 1;
  const origin = filters[end - 1]?.origin;
  if (kept === undefined || origin === undefined) return filters;
  const [save, restore] = saveAndRestoreHeaderFilters({
    place: "early",
    names: kept.names,
    ...(kept.yields && { yields: kept.yields }),
  });
  const own = { origin, isEarly: true } as const;
  return [{ ...save, ...own }, ...filters.toSpliced(end, 0, { ...restore, ...own })];
}
