// Keeps the guessing of passwords and keys limited while the rate limit service is down. A global limit then lets all
// requests pass, so a local limit of the same rate runs between it and the filter that checks the secret.
import {
  type FilterList,
  filterListsOfBackend,
  filtersOfHost,
  filtersOfRule,
  keyOfOrigin,
  mapBackends,
  type RequestFilter,
  routeBackendsOf,
  serviceChecksOf,
  type VirtualHost,
  withBackendFilterLists,
  withRuleFilters,
} from "../../../core/ir/index.ts";
import type { Table } from "../../../core/lib/index.ts";
import { isRateLimit, rateOf, traitsOf } from "../../../filters/index.ts";
import { requestFilterOf } from "../../filters/index.ts";
import type { FilterView } from "../../views.ts";

/** Nobody can guess a signed token. An authentication server may check anything. */
function checksSecret(filter: RequestFilter): boolean {
  const { authenticates, provides } = traitsOf(filter);
  return authenticates === true && provides !== "claims";
}

const isGlobalLimit = (filter: RequestFilter): boolean =>
  traitsOf(filter).limit === "global" && isRateLimit(traitsOf(filter));

/** Whether `other` is the local limit of `limit`, or one of the user's that allows no more. */
const makesNeedless = (other: RequestFilter, limit: RequestFilter): boolean =>
  traitsOf(other).limit === "local" &&
  (keyOfOrigin(other.origin) === keyOfOrigin(limit.origin) ||
    (other.except === undefined && (rateOf(other)?.perSecond ?? Infinity) <= (rateOf(limit)?.perSecond ?? 0)));

export function withPasswordLimits(host: VirtualHost, views: Table<FilterView>): VirtualHost {
  if (!filtersOfHost(host).some(isGlobalLimit)) return host;

  /** The local limit goes into the list of the check, so that it counts no requests of other rules. */
  function limited(list: FilterList, before: FilterList, place: "listeners" | "rules"): FilterList {
    return list.reduce<FilterList>((done, filter) => {
      const earlier = checksSecret(filter) ? [...before, ...done] : [];
      const limits = new Map(earlier.filter(isGlobalLimit).map((limit) => [keyOfOrigin(limit.origin), limit]));
      const added = [...limits].flatMap(([key, limit]): FilterList => {
        const view = views.get(key);
        if (view?.kind !== "valid" || !view.localLimit || earlier.some((each) => makesNeedless(each, limit))) return [];
        // Like the global counter, it is one for all rules.
        const local = { ...requestFilterOf(key, view.localLimit), counter: `${key} for the logins of ${place}` };
        return [{ ...local, countsFailedLogins: true, ...(filter.isTargeting && { isTargeting: true }) }];
      });
      return [...done, ...added, filter];
    }, []);
  }

  const listener = limited(host.filters ?? [], [], "listeners");
  const routes = host.routes.map((route) => {
    const withChecks = mapBackends(route, (backend) =>
      withBackendFilterLists(backend, {
        serviceChecks: limited(serviceChecksOf(backend), listener, "rules"),
      }),
    );
    const rule = limited(
      filtersOfRule(route),
      [...listener, ...routeBackendsOf(withChecks).flatMap(serviceChecksOf)],
      "rules",
    );
    return mapBackends(withRuleFilters(withChecks, rule), (backend) => {
      const { serviceChecks, backendRef } = filterListsOfBackend(backend.filters);
      const before = [...listener, ...serviceChecks, ...rule];
      return withBackendFilterLists(backend, { backendRef: limited(backendRef, before, "rules") });
    });
  });
  return { ...host, ...(host.filters && { filters: listener }), routes };
}
