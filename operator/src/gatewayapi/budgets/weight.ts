// Estimates the memory that Envoy needs for routes in one host, without building them. The prices are rough:
// docs/reference/budgets.md#what-a-route-costs
import {
  filterPathsOf,
  filtersInOrder,
  filtersOfRoute,
  keyOfOrigin,
  type RequestFilter,
  type Route,
  routeBackendsOf,
  withEncodedForms,
} from "../../core/ir/index.ts";
import { memoize, Sensitive, sumOf } from "../../core/lib/index.ts";
import { parseRegex } from "../../core/regex/index.ts";
import { isEnvoyFilter, needsUpgradeVariant, traitsOf } from "../../filters/index.ts";
import type { RankedRoute } from "../views.ts";

const byteCosts = {
  route: 3_072,
  backend: 256,
  filter: 1_024,
  /** A user's Lua comes with its sandbox, and has an interpreter of its own. The script of a cache costs as much. */
  script: 65_536,
  /**
   * Envoy keeps each string several times: in the received message, in its parsed forms, and in the objects built from
   * them.
   */
  byte: 4,
  /** An entry of a list, such as a header. */
  item: 128,
  /**
   * The cost of one regex instruction. It exceeds the memory used, because Envoy recompiles the regex at each edit of
   * the port, which takes as long as processing this many bytes.
   */
  instruction: 128,
} as const;

/**
 * A use of a shared filter still costs this fraction of a copy, since the operator builds each route in full before it
 * shares filters.
 */
const sharedUseFraction = 1 / 32;

export type RouteWeight = {
  /** The cost if each of Envoy's routes has its own copy of all its filters. */
  readonly bytes: number;
  /** The filters with which most lists start. A host can store one such common prefix for all its routes. */
  readonly start?: { readonly id: string; readonly bytes: number; readonly savedBytes: number };
};

function costOfData(value: unknown): number {
  if (typeof value === "string" || value instanceof Uint8Array) return byteCosts.byte * value.length;
  if (typeof value !== "object" || value === null) return 0;
  if (value instanceof Sensitive) return costOfData(value.reveal());
  if (Array.isArray(value)) return byteCosts.item * value.length + sumOf(value, costOfData);
  const isRegex = "kind" in value && value.kind === "regex";
  const regex = isRegex && parseRegex(String("pattern" in value ? value.pattern : "value" in value && value.value));
  const program = regex && regex.kind === "regex" ? byteCosts.instruction * regex.programSize : 0;
  return program + sumOf(Object.values(value), costOfData);
}

/** All uses of an HTTPFilter share its configuration and its exceptions. */
const configCost = memoize((part: object) => ({ bytes: costOfData(part) }));

const costOfFilter = (filter: RequestFilter): number =>
  (traitsOf(filter).runsCode ? byteCosts.script : byteCosts.filter) +
  sumOf([filter.config, filter.except], (part) =>
    part instanceof Object ? configCost(part).bytes : costOfData(part),
  ) +
  (isEnvoyFilter(filter) ? byteCosts.instruction * (filter.config.regexProgramSize ?? 0) : 0);

function costWithoutFilters(route: Route): number {
  const { match, action, requestHeaders, responseHeaders, cors, overrides } = route;
  const ofAction =
    action.kind === "forward" ? [action.rewrite, action.mirrors, action.retry] : [{ ...action, causes: undefined }];
  const ofBackends = routeBackendsOf(route).flatMap((each) => [
    each.cluster,
    each.requestHeaders,
    each.responseHeaders,
  ]);
  const sentMatch = { ...match, queryParams: match.queryParams.map(withEncodedForms) };
  const parts = [sentMatch, requestHeaders, responseHeaders, cors, overrides, ...ofAction, ...ofBackends];
  return byteCosts.route + byteCosts.backend * routeBackendsOf(route).length + sumOf(parts, costOfData);
}

type WeighedFilters = readonly RequestFilter[];

/** A route has one list of filters, unless its backends have filters: then each has a list, with those of the rule. */
function filterListsOf(route: Route): readonly WeighedFilters[] {
  const isByBackend = routeBackendsOf(route).some(({ filters }) => filters);
  if (!isByBackend && route.filters === undefined) return [];
  return filterPathsOf({}, route)
    .slice(0, isByBackend ? undefined : 1)
    .map(filtersInOrder);
}

/** Each backend of a cached rule has its own copy of the script, since sharing does not move it to the host. */
function costOfCache(route: Route): number {
  const isCached = filtersOfRoute(route).some((filter) => traitsOf(filter).storesResponses);
  return isCached ? byteCosts.script * routeBackendsOf(route).length : 0;
}

const idOf = (list: WeighedFilters): string => list.map(({ origin }) => keyOfOrigin(origin)).join();

/** The first filters of a list, as far as `xds/filters/sharing.ts` can share them, in the units in which it does so. */
function sharableFilterUnits(list: WeighedFilters): readonly WeighedFilters[] {
  const filters = list.filter((filter) => !traitsOf(filter).isCors);
  const end = filters.findIndex(({ origin, counter }) => origin === undefined || counter !== undefined);
  const isInSlots = filters.some((filter) => filter.except ?? needsUpgradeVariant(filter));
  if (isInSlots) return end === -1 ? [filters] : [];
  return filters.slice(0, end === -1 ? undefined : end).map((filter) => [filter]);
}

/**
 * Among the list prefixes that include the first `length` units, which all lists share, the one that saves the most.
 */
function bestSharedPrefix(
  lists: readonly (readonly WeighedFilters[])[],
  length: number,
): NonNullable<RouteWeight["start"]> {
  const filters = lists[0]?.slice(0, length).flat() ?? [];
  const bytes = sumOf(filters, costOfFilter);
  const own = { id: idOf(filters), bytes, savedBytes: Math.floor(lists.length * bytes * (1 - sharedUseFraction)) };
  const longer = lists.filter((units) => units.length > length);
  return Map.groupBy(longer, (units) => idOf(units[length] ?? []))
    .values()
    .map((group) => bestSharedPrefix(group, length + 1))
    .reduce((best, other) => (other.savedBytes > best.savedBytes ? other : best), own);
}

export function weighRoutes(ranked: readonly Pick<RankedRoute, "route">[]): RouteWeight {
  // A CORS policy takes a further route for preflights.
  const routes = ranked.flatMap(({ route }) => (route.cors ? [route, route] : route));
  const lists = routes.flatMap(filterListsOf);
  const bytes = sumOf(routes, costWithoutFilters) + sumOf(routes, costOfCache) + sumOf(lists.flat(), costOfFilter);
  const start = lists.length > 0 ? bestSharedPrefix(lists.map(sharableFilterUnits), 0) : undefined;
  return start?.bytes ? { bytes, start } : { bytes };
}

/** The cost in a host that stores the list prefix with the ID `storedPrefixId`, or none so far. */
export function routeCostInHost({ bytes, start }: RouteWeight, storedPrefixId?: string): number {
  if (start === undefined || (storedPrefixId ?? start.id) !== start.id) return bytes;
  return Math.min(bytes, bytes - start.savedBytes + (storedPrefixId === undefined ? start.bytes : 0));
}
