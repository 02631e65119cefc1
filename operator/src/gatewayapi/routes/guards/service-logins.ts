// Saves and restores the user headers of the Gateway's authentication around a Service's own authentication filter
// ("login"). That filter may replace the user only for its own namespace: the authorization servers, failover backends
// and extensions of other namespaces must see the Gateway's user. docs/adr/0075.
import {
  type FilterList,
  filtersOfRule,
  listsOfBackend,
  mapBackends,
  type RequestFilter,
  type Route,
  routeBackendsOf,
  serviceChecksOf,
  withLists,
} from "../../../core/ir/index.ts";
import { isFilterOf, isLoginServer, keptHeaders, saveAndRestore } from "../../../filters/index.ts";
import { namespaceOfCluster } from "../../backends/index.ts";
import { addedHeadersOf, filtersForeignTo, loginsIn, writesOf } from "../added-headers.ts";
import { withRuleFilters } from "../running-order.ts";
import { keptAmong } from "./skipped-logins.ts";

/**
 * Those of the headers `names` that `checks` set, although they belong to a different namespace from one of `clusters`.
 */
const replacedFor = (clusters: readonly string[], checks: FilterList, names: readonly string[]): readonly string[] =>
  names.filter((name) =>
    clusters
      .flatMap((cluster) => namespaceOfCluster(cluster) ?? [])
      .some((namespace) => addedHeadersOf(filtersForeignTo(namespace, checks)).named.has(name)),
  );

/**
 * Shows the headers `names` to the authorization servers and standbys of other namespaces as they were before a
 * Service's checks.
 */
export function withUsersOfListener(route: Route, names: readonly string[]): Route {
  const all = routeBackendsOf(route).flatMap(serviceChecksOf);
  if (!all.some((check) => writesOf(check).some((name) => names.includes(name)))) return route;
  const restoring = (own: readonly string[]) => saveAndRestore({ place: "service", names: own })[1];
  let pairs = 0;
  const aroundServers = (list: FilterList, checksBefore: (at: number) => FilterList): FilterList =>
    list.flatMap((filter, at) => {
      const servers = isLoginServer(filter) ? (filter.servers ?? []).map(({ cluster }) => cluster) : [];
      const replaced = replacedFor(servers, checksBefore(at), names);
      if (replaced.length === 0) return filter;
      const ofService = replaced.filter((name) => !writesOf(filter).includes(name));
      const [save, restore] = saveAndRestore({ place: `server${pairs++}`, names: ofService });
      return [save, restoring(replaced), filter, restore];
    });
  const ofRule = aroundServers(filtersOfRule(route), () => all);
  // The rule's list serves all backends, so each of them must save the headers that this list restores.
  const isForAll = pairs > 0;
  return mapBackends(isForAll ? withRuleFilters(route, ofRule) : route, (backend) => {
    const [checks, before] = [serviceChecksOf(backend), pairs];
    const forStandbys = replacedFor(backend.members ?? [], checks, names);
    const serviceChecks = [
      saveAndRestore({ place: "service", names: names.toSorted() })[0],
      ...aroundServers(checks, (at) => checks.slice(0, at)),
      // Envoy chooses between a backend and its standbys after all filters, so they get the same headers.
      ...(forStandbys.length > 0 ? [restoring(forStandbys)] : []),
    ];
    const backendRef = aroundServers(listsOfBackend(backend.filters).backendRef, () => checks);
    const isConcerned = isForAll || pairs > before || forStandbys.length > 0;
    return isConcerned ? withLists(backend, { serviceChecks, backendRef }) : backend;
  });
}

/**
 * Shows the extensions of phase AUTHZ the user that the listener has authenticated, even if a Service of another
 * namespace has an early authentication filter that sets the same header. The Service's user is restored after these
 * extensions.
 */
export function withUsersForExtensions(marked: FilterList, ofListener: FilterList, route: Route): FilterList {
  const origin = marked.findLast(({ isEarly }) => isEarly)?.origin;
  if (origin === undefined) return marked;
  const asEarly = (filter: RequestFilter): RequestFilter => ({ ...filter, origin, isEarly: true });
  // The filters with which `withUsersOfListener` saves headers must stay ahead of the Service's authentication filters.
  const checks = marked.map((filter, at) => (at === 0 && isFilterOf(keptHeaders, filter) ? asEarly(filter) : filter));
  const { early = [], late = [] } = Object.groupBy(checks, ({ isEarly }) => (isEarly ? "early" : "late"));
  const logins = filtersForeignTo(origin.namespace, loginsIn(ofListener));
  const replaced = [...addedHeadersOf(logins).named.keys()].filter((name) => addedHeadersOf(early).named.has(name));
  const kept = keptAmong(replaced, logins, early, route);
  if (kept.names.length === 0) return checks;
  const [save, restore] = saveAndRestore({ place: "early", ...kept });
  const [saveOwn, restoreOwn] = saveAndRestore({ place: "extensions", ...kept });
  return [asEarly(save), ...early, asEarly(saveOwn), asEarly(restore), restoreOwn, ...late];
}
