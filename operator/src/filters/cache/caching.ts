// What the other filters of a request mean for its cache. Statuses and Envoy's routes both go by this.
import { configurationTraits, isGuardedLater, type RequestFilter, type VirtualHost } from "../../core/ir/index.ts";
import type { OtherFilters, Passage, Remark } from "../kit/index.ts";
import { credentials, describeBypass } from "./replay.ts";

export type CacheSettings = {
  readonly sharesAfterLogin: boolean;
  readonly version: string;
  readonly defaultTtlMs?: number;
};

/** In the mesh it would answer pods that a NetworkPolicy keeps away from the backend. */
export const mayCache = ({ proxy }: VirtualHost): boolean => configurationTraits(proxy).isAtEdge;

const isCache = (each: RequestFilter): each is RequestFilter<CacheSettings> => each.filter === "cache";

type Caching = {
  /** The `cache` that applies. */
  readonly filter: RequestFilter<CacheSettings>;
  /** Why requests cannot use it: `login` or the short name of `cause`. */
  readonly bypass?: { readonly reason: string; readonly cause: RequestFilter };
  /** A filter may have replaced the credentials of a request by other headers. */
  readonly mayHaveLogin: boolean;
};

/** The cache sees a request after such a filter, and so may take it for an anonymous one. */
function mayHideCredentials(filter: RequestFilter, { traitsOf, headersOf }: OtherFilters): boolean {
  const { changesAnyHeader, runsInCluster } = traitsOf(filter);
  const { writes = [], removesUnnamed } = (!runsInCluster && headersOf(filter)) || {};
  return (changesAnyHeader ?? removesUnnamed) === true || writes.some((name) => credentials.includes(name));
}

/** `filters` are all that the requests to one backend pass, in order. Of several caches, the last one applies. */
export function cachingOf(others: OtherFilters, filters: readonly RequestFilter[]): Caching | undefined {
  const { traitsOf, shortNameOf } = others;
  const filter = filters.findLast(isCache);
  if (filter === undefined) return undefined;
  const login = filters.find((each) => traitsOf(each).authenticates);
  const mayHaveLogin = login !== undefined || filters.some((each) => mayHideCredentials(each, others));
  const caching = { filter, mayHaveLogin };
  if (login && !filter.config.sharesAfterLogin) return { ...caching, bypass: { reason: "login", cause: login } };
  const cause = filters.find((each) => traitsOf(each).skipsOwnAnswers);
  return cause ? { ...caching, bypass: { reason: shortNameOf(cause.filter), cause } } : caching;
}

/** Why a `cache` stores nothing for the requests to one backend. One of the listener is not meant for each kind of route. */
export function whyIdle(
  cache: RequestFilter,
  { host, route, lists }: Passage,
  others: OtherFilters,
): Remark | undefined {
  const { origin, action } = route;
  const idle = (kind: string, reason: string): Remark => [
    kind,
    `it stores nothing for ${origin.kind} ${origin.namespace}/${origin.name}: ${reason}`,
  ];
  if (!mayCache(host)) return idle("mesh", "only Gateways have a cache, and the mesh has none");
  if (origin.kind === "GRPCRoute" || action.kind !== "forward")
    return host.filters?.includes(cache)
      ? undefined
      : idle("route", "only the backends of HTTPRoutes have responses to store");
  if (action.backends.some(isGuardedLater))
    return idle("mtls", "a stored response would skip the guards that the node of a backend with mtls runs");
  const { filter, bypass } = cachingOf(others, lists.flat()) ?? {};
  if (filter !== cache || bypass === undefined) return undefined;
  if (bypass.reason !== "login") return idle(bypass.reason, describeBypass(bypass.reason));
  const login = others.shortNameOf(bypass.cause.filter);
  return idle("login", `its requests pass ${login}; with afterLogin: SharePublic, users share public responses`);
}
