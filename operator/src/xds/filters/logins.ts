// Keeps the authentication filters of one host from interfering: none runs twice, and OIDC cookies do not leak.
import { filtersOfRoute, type RequestFilter, type VirtualHost } from "../../core/ir/index.ts";
import { callsAuthServer, cookiePrefixOf, type NamedFilter, removeCookies, traitsOf } from "../../filters/index.ts";

/** Whether a filter takes the credentials out of a request, so that a second run of it would refuse the request. */
const consumesCredentials = (filter: RequestFilter): boolean =>
  traitsOf(filter).authenticates === true && (!callsAuthServer(filter) || cookiePrefixOf(filter) !== undefined);

/**
 * The origin alone does not identify a filter, because the filters that translation puts around early authentication
 * have the same origin.
 */
const isSameFilter = (
  { filter, origin: left }: RequestFilter,
  { filter: other, origin: right }: RequestFilter,
): boolean => filter === other && left !== undefined && left.namespace === right?.namespace && left.name === right.name;

/** Leaves out the authentication filters that have already run among `earlier`, or that are in the list twice. */
export const withoutRepeatedLogins = (
  filters: readonly RequestFilter[],
  earlier: readonly RequestFilter[] = [],
): readonly RequestFilter[] =>
  filters.filter(
    (filter, index) =>
      !consumesCredentials(filter) ||
      ![...earlier, ...filters.slice(0, index)].some((other) => isSameFilter(other, filter)),
  );

const cookiePrefixesOf = (filters: readonly RequestFilter[]) =>
  filters.flatMap((filter) => cookiePrefixOf(filter) ?? []);

/**
 * Returns a function that builds the filters which remove the cookies of each OIDC filter that is not among
 * `requestFilters`. Browsers send those cookies to the whole host, and any backend that gets them can use the session.
 */
export function createForeignCookieRemover(
  host: VirtualHost,
): (requestFilters: readonly RequestFilter[]) => readonly NamedFilter[] {
  const hostPrefixes = new Set(host.routes.flatMap((route) => cookiePrefixesOf(filtersOfRoute(route))));
  if (hostPrefixes.size === 0) return () => [];
  return (requestFilters) => {
    const foreign = hostPrefixes.difference(new Set(cookiePrefixesOf([...(host.filters ?? []), ...requestFilters])));
    return foreign.size === 0 ? [] : [removeCookies([...foreign].toSorted())];
  };
}
