// What the other filters of a request mean for its cache. Statuses and Envoy's routes both go by this.
import type { RequestFilter } from "../../core/ir/index.ts";
import { isOf, type OtherFilters } from "../kit/index.ts";
import { cache, type CacheSettings } from "./index.ts";
import { credentials } from "./replay.ts";

export type Caching = {
  /** The `cache` that applies. */
  readonly filter: RequestFilter<CacheSettings>;
  /** Why requests cannot use it, and the filter that is the cause. */
  readonly bypass?: { readonly reason: "login" | "transform"; readonly cause: RequestFilter };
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
  const { traitsOf } = others;
  const filter = filters.findLast((each) => isOf(cache, each));
  if (filter === undefined) return undefined;
  const login = filters.find((each) => traitsOf(each).authenticates);
  const mayHaveLogin = login !== undefined || filters.some((each) => mayHideCredentials(each, others));
  const caching = { filter, mayHaveLogin };
  if (login && !filter.config.sharesAfterLogin) return { ...caching, bypass: { reason: "login", cause: login } };
  const cause = filters.find((each) => traitsOf(each).skipsOwnAnswers);
  return cause ? { ...caching, bypass: { reason: "transform", cause } } : caching;
}
