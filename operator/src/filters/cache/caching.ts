// Decides whether requests may use the HTTP response cache, given their other filters, such as authentication.
import {
  configurationTraits,
  describeRoute,
  isAlwaysSkipped,
  mayHaveReceiverGuards,
  type RequestFilter,
  type VirtualHost,
} from "../../core/ir/index.ts";
import type { FilterRegistry, FilterWarning, RouteFilterContext } from "../kit/index.ts";
import { credentialHeaders, describeBypass } from "./replay.ts";

export type CacheSettings = {
  readonly sharesAfterLogin: boolean;
  readonly version: string;
  readonly defaultTtlMs?: number;
};

/**
 * Whether a host may have a cache. In the mesh, a cache would serve pods that a NetworkPolicy keeps away from the
 * backend.
 */
export const hostMayHaveCache = ({ proxy }: VirtualHost): boolean => configurationTraits(proxy).isAtEdge;

const isCache = (each: RequestFilter): each is RequestFilter<CacheSettings> => each.filter === "cache";

type CacheDecision = {
  /** The `cache` that applies. */
  readonly filter: RequestFilter<CacheSettings>;
  /**
   * Set if requests cannot use the cache. `cause` is the filter that prevents it, and `reason` is `authFilter` or that
   * filter's short name.
   */
  readonly bypass?: { readonly reason: string; readonly cause: RequestFilter };
  /** Whether a filter may have replaced the credentials of a request by other headers. */
  readonly mayHaveLogin: boolean;
};

/**
 * Whether a filter may change or remove a request's credentials. The cache runs after it, and so might treat the
 * request as anonymous.
 */
function mayHideCredentials(filter: RequestFilter, { traitsOf, headersOf }: FilterRegistry): boolean {
  const { changesAnyHeader, runsInCluster } = traitsOf(filter);
  const { writes = [], removesUnnamed } = (!runsInCluster && headersOf(filter)) || {};
  return (changesAnyHeader ?? removesUnnamed) === true || writes.some((name) => credentialHeaders.includes(name));
}

/**
 * Whether the filter restricts what a cache stores, although some requests skip it. The restriction must not apply to
 * those requests.
 */
export function restrictsCacheUnlessSkipped(filter: RequestFilter, filterRegistry: FilterRegistry): boolean {
  const { authenticates, skipsOwnAnswers } = filterRegistry.traitsOf(filter);
  return (
    filter.except !== undefined && (authenticates ?? skipsOwnAnswers ?? mayHideCredentials(filter, filterRegistry))
  );
}

/**
 * Returns the cache that applies among the filters of the requests to one backend, and whether they must bypass it. Of
 * several caches, the last one applies.
 */
export function decideCaching(
  filterRegistry: FilterRegistry,
  requestFilters: readonly RequestFilter[],
): CacheDecision | undefined {
  const { traitsOf, shortNameOf } = filterRegistry;
  const filters = requestFilters.filter((each) => !isAlwaysSkipped(each));
  const filter = filters.findLast(isCache) ?? requestFilters.findLast(isCache);
  if (filter === undefined) return undefined;
  const authFilter = filters.find((each) => traitsOf(each).authenticates);
  const mayHaveLogin = authFilter !== undefined || filters.some((each) => mayHideCredentials(each, filterRegistry));
  const decision = { filter, mayHaveLogin };
  if (authFilter && !filter.config.sharesAfterLogin)
    return { ...decision, bypass: { reason: "login", cause: authFilter } };
  const cause = filters.find((each) => traitsOf(each).skipsOwnAnswers);
  return cause ? { ...decision, bypass: { reason: shortNameOf(cause.filter), cause } } : decision;
}

/**
 * Returns a warning that says why a `cache` stores nothing for the requests to one backend. A cache on a listener gets
 * no warning about GRPCRoutes or rules without a backend, which never have responses to store.
 */
export function ineffectiveCacheWarning(
  cache: RequestFilter,
  { host, route, lists }: RouteFilterContext,
  filterRegistry: FilterRegistry,
): FilterWarning | undefined {
  const { origin, action } = route;
  const storesNothing = (kind: string, reason: string): FilterWarning => [
    kind,
    `the cache stores nothing for ${describeRoute(origin.kind, `${origin.namespace}/${origin.name}`)}: ${reason}`,
  ];
  if (!hostMayHaveCache(host)) return storesNothing("mesh", "only Gateways have a cache, and the mesh has none");
  if (origin.kind === "GRPCRoute" || action.kind !== "forward")
    return host.filters?.includes(cache)
      ? undefined
      : storesNothing("route", "only the backends of HTTPRoutes have responses to store");
  if (action.backends.some(mayHaveReceiverGuards))
    return storesNothing("mtls", "a stored response would skip the guards that run on the backend's node with mtls");
  const { filter, bypass } =
    decideCaching(
      filterRegistry,
      lists.flat().filter((each) => !restrictsCacheUnlessSkipped(each, filterRegistry)),
    ) ?? {};
  if (filter !== cache) return undefined;
  if (bypass === undefined)
    return action.backends.some(({ isMerged }) => isMerged)
      ? storesNothing("sessions", describeBypass("sessions"))
      : undefined;
  if (bypass.reason !== "login") return storesNothing(bypass.reason, describeBypass(bypass.reason));
  const authFilter = filterRegistry.shortNameOf(bypass.cause.filter);
  return storesNothing(
    "login",
    `its requests are authenticated by ${authFilter}; set afterLogin: SharePublic to let users share public responses`,
  );
}
