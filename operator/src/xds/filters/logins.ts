// Keeps the logins of one host from interfering with each other's requests.
import { filtersOfRoute, type RequestFilter, type VirtualHost } from "../../core/ir/index.ts";
import { cookiePrefixOf, isLoginServer, type NamedFilter, removeCookies, traitsOf } from "../../filters/index.ts";

/** Whether a filter takes the credentials out of a request, so that a second run of it would refuse the request. */
const consumesCredentials = (filter: RequestFilter): boolean =>
  traitsOf(filter).authenticates === true && (!isLoginServer(filter) || cookiePrefixOf(filter) !== undefined);

/** The origin alone does not tell, because the filters that translation puts around an early login have its origin too. */
const isSame = ({ filter, origin: left }: RequestFilter, { filter: other, origin: right }: RequestFilter): boolean =>
  filter === other && left !== undefined && left.namespace === right?.namespace && left.name === right.name;

/** Leaves out the logins that have already run among `earlier`, or that are in the list twice. */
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
 * Returns a function that builds the filters which remove the cookies of each login that is not among a request's `own`
 * filters. Browsers send a login's cookies to the whole host, and whoever gets them can use the session.
 */
export function foreignCookies(host: VirtualHost): (own: readonly RequestFilter[]) => readonly NamedFilter[] {
  const all = new Set(host.routes.flatMap((route) => prefixesOf(filtersOfRoute(route))));
  if (all.size === 0) return () => [];
  return (own) => {
    const foreign = all.difference(new Set(prefixesOf([...(host.filters ?? []), ...own])));
    return foreign.size === 0 ? [] : [removeCookies([...foreign].toSorted())];
  };
}
