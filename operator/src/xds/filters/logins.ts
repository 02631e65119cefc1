// Keeps the authentication filters of one host from interfering: none runs twice, and OIDC cookies do not leak.
import { filtersOfRoute, type RequestFilter, type VirtualHost } from "../../core/ir/index.ts";
import { cookiePrefixOf, isLoginServer, type NamedFilter, removeCookies, traitsOf } from "../../filters/index.ts";

/** Whether a filter takes the credentials out of a request, so that a second run of it would refuse the request. */
const consumesCredentials = (filter: RequestFilter): boolean =>
  traitsOf(filter).authenticates === true && (!isLoginServer(filter) || cookiePrefixOf(filter) !== undefined);

/**
 * The origin alone does not identify a filter, because the filters that translation puts around early authentication
 * have the same origin.
 */
const isSame = ({ filter, origin: left }: RequestFilter, { filter: other, origin: right }: RequestFilter): boolean =>
  filter === other && left !== undefined && left.namespace === right?.namespace && left.name === right.name;

/** Leaves out the authentication filters that have already run among `earlier`, or that are in the list twice. */
export const withoutRepeatedLogins = (
  filters: readonly RequestFilter[],
  earlier: readonly RequestFilter[] = [],
): readonly RequestFilter[] =>
  filters.filter(
    (filter, index) =>
      !consumesCredentials(filter) || ![...earlier, ...filters.slice(0, index)].some((other) => isSame(other, filter)),
  );

const prefixesOf = (filters: readonly RequestFilter[]) => filters.flatMap((filter) => cookiePrefixOf(filter) ?? []);

/**
 * Returns a function that builds the filters which remove the cookies of each OIDC filter that is not among a request's
 * `own` filters. Browsers send those cookies to the whole host, and any backend that gets them can use the session.
 */
export function foreignCookies(host: VirtualHost): (own: readonly RequestFilter[]) => readonly NamedFilter[] {
  const all = new Set(host.routes.flatMap((route) => prefixesOf(filtersOfRoute(route))));
  if (all.size === 0) return () => [];
  return (own) => {
    const foreign = all.difference(new Set(prefixesOf([...(host.filters ?? []), ...own])));
    return foreign.size === 0 ? [] : [removeCookies([...foreign].toSorted())];
  };
}
