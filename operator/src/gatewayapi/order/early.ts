import type { RequestFilter } from "../../core/ir/index.ts";
import { authenticates, headersOf, isLoginServer, traitsOf } from "../../filters/index.ts";

/**
 * Sets `isEarly` on the filters that run before the extensions of phase AUTHZ: those up to the last one that
 * authenticates, since they may prepare its credentials. Of these, it marks only the HTTPFilters that can share one slot
 * (they neither wait nor choose the route again), and a local limit that must precede the authentication. If a filter
 * reads a header of `geoIP`, that filter and those after it stay unmarked, unless they authenticate or are such a limit.
 */
export function markEarly(filters: readonly RequestFilter[]): readonly RequestFilter[] {
  if (filters.some(isLoginServer)) return filters;
  const last = filters.findLastIndex(authenticates);
  const reader = firstReaderOfLookup(filters);
  return filters.map((filter, at) => {
    const { limit, isInstant, reselectsRoute } = traitsOf(filter);
    const isPrecedingLimit = filter.precedes !== undefined && limit === "local";
    const canShareSlot = isInstant && !reselectsRoute && filter.origin !== undefined;
    const followsLookup = at >= reader && !authenticates(filter);
    const isEarly = at <= last && (isPrecedingLimit || (canShareSlot && !followsLookup));
    return isEarly ? { ...filter, isEarly } : filter;
  });
}

/**
 * The index of the first filter that reads a header of a lookup such as `geoIP`, or `Infinity`. A lookup may wait, so
 * it cannot run early. If that filter did, it would get the client's own copy of the header.
 */
function firstReaderOfLookup(filters: readonly RequestFilter[]): number {
  const lookups = filters.filter((filter) => traitsOf(filter).provides === "country");
  const names = lookups.flatMap((filter) => headersOf(filter)?.writes ?? []);
  const at = filters.findIndex((filter) => names.some((name) => headersOf(filter)?.reads(name)));
  return at === -1 ? Infinity : at;
}
