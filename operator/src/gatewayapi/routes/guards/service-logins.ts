//  ("login") =>
import {
  type FilterList,
  filterListsOfBackend,
  filtersOfRule,
  mapBackends,
  type RequestFilter,
  type Route,
  routeBackendsOf,
  serviceChecksOf,
  withBackendFilterLists,
  withRuleFilters,
} from "../../../core/ir/index.ts";
import { callsAuthServer, isFilterOf, keptHeaders, saveAndRestoreHeaderFilters } from "../../../filters/index.ts";
import { namespaceOfCluster } from "../../backends/index.ts";
import { addedHeadersOf, authFiltersIn, filtersOutsideNamespace, namedHeaderWrites } from "../added-headers.ts";
import { headersToPreserve } from "./skipped-logins.ts";

/**
 * Those of the headers `names` that `checks` set, although they belong to a different namespace from one of `clusters`.
 */
const foreignReplacedHeaders = (
  clusters: readonly string[],
  checks: FilterList,
  names: readonly string[],
): readonly string[] =>
  names.filter((name) =>
    clusters
      .flatMap((cluster) => namespaceOfCluster(cluster) ?? [])
      .some((namespace) => addedHeadersOf(filtersOutsideNamespace(namespace, checks)).named.has(name)),
  );

/**
 * Shows the headers `names` to the authorization servers and standbys of other namespaces as they were before a
 * Service's checks.
 */
export function restoreUserForServers(route: Route, names: readonly string[]): Route {
  const all = routeBackendsOf(route).flatMap(serviceChecksOf);
  if (!all.some((check) => namedHeaderWrites(check).some((name) => names.includes(name)))) return route;
  const restoreFilterFor = (own: readonly string[]) => saveAndRestoreHeaderFilters({ place: "service", names: own })[1];
  let wrapCount = 0;
  const wrapAuthServers = (list: FilterList, checksBefore: (at: number) => FilterList): FilterList =>
    list.flatMap((filter, at) => {
      const servers = callsAuthServer(filter) ? (filter.servers ?? []).map(({ cluster }) => cluster) : [];
      const replaced = foreignReplacedHeaders(servers, checksBefore(at), names);
      if (replaced.length === 0) return filter;
      const ofService = replaced.filter((name) => !namedHeaderWrites(filter).includes(name));
      const [save, restore] = saveAndRestoreHeaderFilters({ place: `server${wrapCount++}`, names: ofService });
      return [save, restoreFilterFor(replaced), filter, restore];
    });
  const ruleFilters = wrapAuthServers(filtersOfRule(route), () => all);
  // The rule's list serves all backends, so each of them must save the headers that this list restores.
  const isForAll = wrapCount > 0;
  return mapBackends(isForAll ? withRuleFilters(route, ruleFilters) : route, (backend) => {
    const [checks, before] = [serviceChecksOf(backend), wrapCount];
    const forStandbys = foreignReplacedHeaders(backend.members ?? [], checks, names);
    const serviceChecks = [
      saveAndRestoreHeaderFilters({ place: "service", names: names.toSorted() })[0],
      ...wrapAuthServers(checks, (at) => checks.slice(0, at)),
      // Envoy chooses between a backend and its standbys after all filters, so they get the same headers.
      ...(forStandbys.length > 0 ? [restoreFilterFor(forStandbys)] : []),
    ];
    const backendRef = wrapAuthServers(filterListsOfBackend(backend.filters).backendRef, () => checks);
    const needsRestore = isForAll || wrapCount > before || forStandbys.length > 0;
    return needsRestore ? withBackendFilterLists(backend, { serviceChecks, backendRef }) : backend;
  });
}

/**
 * Shows the extensions of phase AUTHZ the user that the listener has authenticated, even if a Service of another
 * namespace has an early authentication filter that sets the same header. The Service's user is restored after these
 * extensions.
 */
export function restoreUserForExtensions(marked: FilterList, listenerFilters: FilterList, route: Route): FilterList {
  const origin = marked.findLast(({ isEarly }) => isEarly)?.origin;
  if (origin === undefined) return marked;
  const asEarly = (filter: RequestFilter): RequestFilter => ({ ...filter, origin, isEarly: true });
  // The filters with which `restoreUserForServers` saves headers must stay ahead of the Service's authentication
  // filters.
  const checks = marked.map((filter, at) => (at === 0 && isFilterOf(keptHeaders, filter) ? asEarly(filter) : filter));
  const { early = [], late = [] } = Object.groupBy(checks, ({ isEarly }) => (isEarly ? "early" : "late"));
  const authFilters = filtersOutsideNamespace(origin.namespace, authFiltersIn(listenerFilters));
  const replaced = [...addedHeadersOf(authFilters).named.keys()].filter((name) =>
    addedHeadersOf(early).named.has(name),
  );
  const kept = headersToPreserve(replaced, authFilters, early, route);
  if (kept.names.length === 0) return checks;
  const [save, restore] = saveAndRestoreHeaderFilters({ place: "early", ...kept });
  const [saveOwn, restoreOwn] = saveAndRestoreHeaderFilters({ place: "extensions", ...kept });
  return [asEarly(save), ...early, asEarly(saveOwn), asEarly(restore), restoreOwn, ...late];
}
