// Chooses the "early" filters of a route: authentication and what prepares it, which must run before the
// TrafficExtensions of phase AUTHZ. They share a slot: one position in Envoy's filter chain.
import type { RequestFilter } from "../../core/ir/index.ts";
import {
  authenticates,
  callsAuthServer,
  headerUseOf,
  metadataCopiedBy,
  type MetadataEntry,
  metadataReadBy,
  setsMetadata,
  traitsOf,
} from "../../filters/index.ts";

/**
 * Sets `isEarly` on the filters up to the last one that authenticates, if they can share the slot (they neither wait
 * nor choose the route again), and on a local limit that must precede the authentication. From the
 * `firstDependentIndex` on, only authentication filters and such limits get the flag.
 */
export function flagEarlyFilters(filters: readonly RequestFilter[]): readonly RequestFilter[] {
  if (filters.some(callsAuthServer)) return filters;
  const last = filters.findLastIndex(authenticates);
  const reader = firstDependentIndex(filters);
  return filters.map((filter, at) => {
    const isPrecedingLimit = filter.countsFailedLogins === true && traitsOf(filter).limit === "local";
    const followsReader = at >= reader && !authenticates(filter);
    const isEarly = at <= last && (isPrecedingLimit || (canShareSlot(filter) && !followsReader));
    return isEarly && filter.origin ? { ...filter, isEarly } : filter;
  });
}

function canShareSlot(filter: RequestFilter): boolean {
  const { isInstant, reselectsRoute } = traitsOf(filter);
  return isInstant === true && !reselectsRoute && filter.origin !== undefined;
}

/**
 * The index of the first filter that depends on a filter that cannot run early, or `Infinity`. If it ran early itself,
 * it would get the client's own copy of a header of `geoIP`, or no metadata.
 */
function firstDependentIndex(filters: readonly RequestFilter[]): number {
  const lookups = filters.filter((filter) => traitsOf(filter).provides === "country");
  const names = lookups.flatMap((filter) => headerUseOf(filter)?.writes ?? []);
  const isLate = (entry: MetadataEntry) => filters.some((each) => !canShareSlot(each) && setsMetadata(each, entry));
  const at = filters.findIndex(
    (filter) =>
      names.some((name) => headerUseOf(filter)?.reads(name)) ||
      [...metadataReadBy(filter), ...metadataCopiedBy(filter)].some(isLate),
  );
  return at === -1 ? Infinity : at;
}
