// Decides whether requests may use the HTTP response cache, given their other filters, such as authentication.
import {
  configurationTraits,
  describeRoute,
  isAlwaysSkipped,
  isGuardedLater,
  type RequestFilter,
  type VirtualHost,
} from "../../core/ir/index.ts";
import type { FilterPassage, FilterWarning, OtherFilters } from "../kit/index.ts";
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
export const mayCache = ({ proxy }: VirtualHost): boolean => configurationTraits(proxy).isAtEdge;

const isCache = (each: RequestFilter): each is RequestFilter<CacheSettings> => each.filter === "cache";

type Caching = {
  /** The `cache` that applies. */
  readonly filter: RequestFilter<CacheSettings>;
  /**
   * Set if requests cannot use the cache. `cause` is the filter that prevents it, and `reason` is `login` or that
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
function mayHideCredentials(filter: RequestFilter, { traitsOf, headersOf }: OtherFilters): boolean {
  const { changesAnyHeader, runsInCluster } = traitsOf(filter);
  const { writes = [], removesUnnamed } = (!runsInCluster && headersOf(filter)) || {};
  return (changesAnyHeader ?? removesUnnamed) === true || writes.some((name) => credentialHeaders.includes(name));
}

/**
 * Whether the filter restricts what a cache stores, although some requests skip it. The restriction must not apply to
 * those requests.
 */
export function restrictsCacheUnlessSkipped(filter: RequestFilter, others: OtherFilters): boolean {
  const { authenticates, skipsOwnAnswers } = others.traitsOf(filter);
  return filter.except !== undefined && (authenticates ?? skipsOwnAnswers ?? mayHideCredentials(filter, others));
}

/** Finds the cache among `all` filters of the requests to one backend. Of several caches, the last one applies. */
export function cachingOf(others: OtherFilters, all: readonly RequestFilter[]): Caching | undefined {
  const { traitsOf, shortNameOf } = others;
  const filters = all.filter((each) => !isAlwaysSkipped(each));
  const filter = filters.findLast(isCache) ?? all.findLast(isCache);
  if (filter === undefined) return undefined;
  const login = filters.find((each) => traitsOf(each).authenticates);
  const mayHaveLogin = login !== undefined || filters.some((each) => mayHideCredentials(each, others));
  const caching = { filter, mayHaveLogin };
  if (login && !filter.config.sharesAfterLogin) return { ...caching, bypass: { reason: "login", cause: login } };
  const cause = filters.find((each) => traitsOf(each).skipsOwnAnswers);
  return cause ? { ...caching, bypass: { reason: shortNameOf(cause.filter), cause } } : caching;
}

/**
 * Says why a `cache` stores nothing for the requests to one backend. A cache on a listener gets no warning about
 * GRPCRoutes or rules without a backend, which never have responses to store.
 */
export function idleCacheWarning(
  cache: RequestFilter,
  { host, route, lists }: FilterPassage,
  others: OtherFilters,
): FilterWarning | undefined {
  const { origin, action } = route;
  const idle = (kind: string, reason: string): FilterWarning => [
    kind,
    `the cache stores nothing for ${describeRoute(origin.kind, `${origin.namespace}/${origin.name}`)}: ${reason}`,
  ];
  if (!mayCache(host)) return idle("mesh", "only Gateways have a cache, and the mesh has none");
  if (origin.kind === "GRPCRoute" || action.kind !== "forward")
    return host.filters?.includes(cache)
      ? undefined
      : idle("route", "only the backends of HTTPRoutes have responses to store");
  if (action.backends.some(isGuardedLater))
    return idle("mtls", "a stored response would skip the guards that run on the backend's node with mtls");
  const { filter, bypass } =
    cachingOf(
      others,
      lists.flat().filter((each) => !restrictsCacheUnlessSkipped(each, others)),
    ) ?? {};
  if (filter !== cache) return undefined;
  if (bypass === undefined)
    return action.backends.some(({ isMerged }) => isMerged) ? idle("sessions", describeBypass("sessions")) : undefined;
  if (bypass.reason !== "login") return idle(bypass.reason, describeBypass(bypass.reason));
  const login = others.shortNameOf(bypass.cause.filter);
  return idle(
    "login",
    `its requests are authenticated by ${login}; set afterLogin: SharePublic to let users share public responses`,
  );
}
