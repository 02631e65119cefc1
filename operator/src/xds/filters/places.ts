import { create } from "@bufbuild/protobuf";
import { type Any, AnySchema } from "@bufbuild/protobuf/wkt";
import { FilterConfigSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import {
  CompositePerRouteSchema,
  CompositeSchema,
  ExecuteFilterActionSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/composite/v3/composite_pb";
import { ConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/set_filter_state/v3/set_filter_state_pb";
import {
  type BackendFilters,
  maxWaiting,
  mayWait,
  type RequestFilter,
  type Route,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { knownFilters, type Placement } from "../extension/index.ts";
import { packAny } from "../proto/index.ts";
import type { ChainBuilder, NamedFilter } from "./chain.ts";
import { isEarly, recordKey, recordOf, whenRecorded } from "./early.ts";
import { buildErrorPageBody } from "./error-pages.ts";
import { afterExternalAuth } from "./external-auth.ts";
import { removeForgedHeaders } from "./identity-headers.ts";
import { setFilterState } from "./filter-state.ts";
import type { Limit } from "./limits.ts";
import { corsFilter } from "./names.ts";
import { buildRequestFilter } from "./request-filters.ts";
import { forUpgrades } from "./upgrades.ts";

/** Configuration of chain entries, by their names, for a route or a virtual host. */
export type FilterConfigs = Readonly<Record<string, Any>>;

/**
 * Empty, disabled places in the chain. Routes and virtual hosts fill them, so a change applies at once, even to open
 * connections. A place takes several filters, or one that may hold back a request or a response: after that Envoy 1.40
 * skips the other filters in that place.
 *
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/composite_filter
 */
const placesOf = (owner: string, waiting: number): readonly string[] =>
  Array.from({ length: 2 * waiting + 1 }, (_, place) => `gatewright.${owner}.${place}`);

const listenerPlaces = placesOf("listener", maxWaiting.listener);
const rulePlaces = placesOf("rule", maxWaiting.rule);
const backendPlaces = {
  first: placesOf("backend-first", maxWaiting.service),
  last: placesOf("backend-last", maxWaiting.reference + maxWaiting.service),
};

/** The only place of routes before extensions of phase AUTHZ. It is for authentication, unless a Service needs all its places. */
export const earlyPlace = "gatewright.backend-first.0";

export const needsEarlyPlace = (first: readonly RequestFilter[] = []): boolean =>
  groupsOf(first).length >= backendPlaces.first.length;

const firstPlacesFor = (first?: readonly RequestFilter[]) => backendPlaces.first.slice(needsEarlyPlace(first) ? 0 : 2);

const entriesFor =
  (places: readonly string[]): ChainBuilder =>
  () =>
    places.map((name) => ({
      name,
      disabled: true,
      configType: { case: "typedConfig", value: packAny(CompositeSchema, {}) },
    }));

export const listenerEntries = entriesFor(listenerPlaces);
export const ruleEntries = entriesFor(rulePlaces);
export const earlyEntry = entriesFor([earlyPlace]);
export const firstBackendEntries = entriesFor(backendPlaces.first.slice(1));
export const lastBackendEntries = entriesFor(backendPlaces.last);

/** For a virtual host: the filters of its listener. After the last of them Envoy selects the route again. */
export const listenerFilters = (filters: readonly RequestFilter[]): FilterConfigs =>
  fill(listenerPlaces, filters, { last: [chooseRoute] });

/** For a route: the filters of its rule. */
export const ruleFilters = (filters: readonly RequestFilter[], first: readonly NamedFilter[] = []): FilterConfigs =>
  fill(rulePlaces, filters, { first });

/** For the share of one backend in a route. */
export const backendFilters = ({ first, last }: BackendFilters): FilterConfigs => ({
  ...fill(firstPlacesFor(first), first),
  ...fill(backendPlaces.last, last),
});

/** Enables an entry that does nothing by itself. */
export const switchedOn = packAny(FilterConfigSchema, { config: {} });

const openPlaces = (places: readonly string[]): FilterConfigs =>
  Object.fromEntries(places.map((name) => [name, switchedOn]));

/** For a virtual host: its routes may fill the places of rules. */
export const openRulePlaces = openPlaces([corsFilter, ...rulePlaces]);

/** For a virtual host: its routes may fill the places of backends. */
export const openBackendPlaces = openPlaces([corsFilter, ...backendPlaces.first, ...backendPlaces.last]);

function fill(
  places: readonly string[],
  filters: readonly RequestFilter[],
  { first = [], last = [] }: { readonly first?: readonly NamedFilter[]; readonly last?: readonly NamedFilter[] } = {},
): FilterConfigs {
  const groups = groupsOf(filters);
  // Translation prevents this. Fail closed all the same: a filter without a place might be a guard.
  if (groups.length > places.length) return fill(places, [{ kind: "respond", status: 500 }]);
  const configs: Record<string, Any> = {};
  for (const filter of filters)
    if (filter.kind === "extension" && placementOf(filter).hasOwnEntry)
      configs[filter.filter] = create(AnySchema, filter.config);
  const early = groups.flat().filter(isEarly);
  const record = recordOf(early);
  if (early.length > 0) configs[earlyPlace] = holding([...buildAll(early), setFilterState(recordKey, record)]);
  for (const [index, group] of groups.entries()) {
    // The route table fills the place of a limit.
    if (counterOf(group) !== undefined) continue;
    const [name = "", nextName = ""] = places.slice(index, index + 2);
    const next = groups[index + 1];
    const build = (own: readonly RequestFilter[]) => [
      ...(index === 0 ? first : neededAfter(groups[index - 1])),
      ...buildAll(own).slice(0, -neededAfter(own).length || undefined),
      ...(next === undefined ? last : neededBefore(next, nextName)),
    ];
    const built = build(group);
    if (built.length > 0) configs[name] = holding(built, exceptionsOf(group, record, build));
  }
  return configs;
}

const buildAll = (filters: readonly RequestFilter[]): readonly NamedFilter[] =>
  filters.flatMap((filter) => buildRequestFilter(filter));

/** Matches the requests that skip filters of a place. */
function exceptionsOf(group: readonly RequestFilter[], record: string, build: typeof buildAll) {
  if (group.some((filter) => placementOf(filter).limitsBody)) return forUpgrades(execute([doNothing]));
  if (group[0]?.kind === "external-auth") {
    // Envoy would wait for the body of any upgrade but a WebSocket, while the client waits for 101.
    const { maxBodyBytes, ...withoutBody } = group[0];
    if (maxBodyBytes !== undefined) return forUpgrades(execute(build([withoutBody])));
  }
  if (!group.some(isEarly)) return undefined;
  const rest = build(group.filter((filter) => !isEarly(filter)));
  return whenRecorded(record, execute(rest.length > 0 ? rest : [doNothing]));
}

/** What the filter of a place needs at the end of the place before it. */
function neededBefore(group: readonly RequestFilter[], place: string): readonly NamedFilter[] {
  const counter = counterOf(group);
  if (counter !== undefined) return [setFilterState(place, counter)];
  if (group[0]?.kind === "external-auth")
    return removeForgedHeaders({ sets: group[0].responseHeaders, reads: group[0].requestHeaders });
  return group[0]?.kind === "error-pages" ? [buildErrorPageBody()] : [];
}

/** The end of a filter that waits, which runs at the start of the next place. */
const neededAfter = ([filter]: readonly RequestFilter[] = []): readonly NamedFilter[] =>
  filter?.kind === "external-auth" ? afterExternalAuth(filter) : [];

/** The filters of each place. One that may wait is alone, between two groups of others, which may be empty. */
function groupsOf(filters: readonly RequestFilter[]): readonly (readonly RequestFilter[])[] {
  const groups: RequestFilter[][] = [[]];
  for (const filter of inRunningOrder(filters)) {
    if (placementOf(filter).hasOwnEntry) continue;
    if (mayWait(filter)) groups.push([filter], []);
    else groups.at(-1)?.push(filter);
  }
  return groups;
}

const placementOf = (filter: RequestFilter): Placement =>
  (filter.kind === "extension" && knownFilters.get(filter.filter)) || {};

const counterOf = ([filter]: readonly RequestFilter[]): string | undefined =>
  filter?.kind === "extension" ? filter.counter : undefined;

export const hasLimits = ({ filters = [], routes }: VirtualHost): boolean =>
  [...filters, ...routes.flatMap(filtersOfRoute)].some((filter) => counterOf([filter]) !== undefined);

/** The limits that a virtual host selects, which its route table must have. */
export const limitsOf = ({ filters = [], routes }: VirtualHost): readonly Limit[] => [
  ...limitsIn(listenerPlaces, filters),
  ...routes.flatMap((route) => [
    ...limitsIn(rulePlaces, filtersOfRule(route)),
    ...(route.action.kind === "forward" ? route.action.backends : []).flatMap((backend) => [
      ...limitsIn(firstPlacesFor(backend.filters?.first), backend.filters?.first ?? []),
      ...limitsIn(backendPlaces.last, backend.filters?.last ?? []),
    ]),
  ]),
];

const limitsIn = (places: readonly string[], filters: readonly RequestFilter[]): readonly Limit[] =>
  groupsOf(filters).flatMap(([filter], index) => {
    const place = places[index];
    if (place === undefined || filter?.kind !== "extension" || filter.counter === undefined) return [];
    return [{ place, counter: filter.counter, origin: filter.origin, action: execute(buildRequestFilter(filter)) }];
  });

export const filtersOfRule = ({ filters = [], extensions }: Route): readonly RequestFilter[] => [
  ...filters,
  ...extensions.map((extension) => ({ kind: "extension" as const, ...extension })),
];

/** A list for each backend. */
export const filtersOfBackends = ({ action }: Route): readonly (readonly RequestFilter[])[] =>
  (action.kind === "forward" ? action.backends : []).map(({ filters }) =>
    filters ? [...filters.first, ...filters.last] : [],
  );

/** Those of the rule and of all its backends. */
export const filtersOfRoute = (route: Route): readonly RequestFilter[] => [
  ...filtersOfRule(route),
  ...filtersOfBackends(route).flat(),
];

const waitsFirst = (filter: RequestFilter): boolean => placementOf(filter).waitsFirst === true;

function inRunningOrder(filters: readonly RequestFilter[]): readonly RequestFilter[] {
  const waiting = filters.findIndex((filter) => mayWait(filter) && !waitsFirst(filter));
  if (waiting === -1) return filters;
  const rest = filters.slice(waiting);
  return [...filters.slice(0, waiting), ...rest.filter(waitsFirst), ...rest.filter((filter) => !waitsFirst(filter))];
}

const execute = (filters: readonly NamedFilter[]): Any =>
  packAny(ExecuteFilterActionSchema, { filterChain: { typedConfig: [...filters] } });

const holding = (filters: readonly NamedFilter[], matcherType?: ReturnType<typeof exceptionsOf>): Any =>
  packAny(CompositePerRouteSchema, {
    matcher: {
      ...(matcherType && { matcherType }),
      onNoMatch: { onMatch: { case: "action", value: { name: "filters", typedConfig: execute(filters) } } },
    },
  });

/** Envoy selects a route when the request arrives, and keeps it unless a filter clears the route cache. */
const chooseRoute: NamedFilter = {
  name: "envoy.filters.http.set_filter_state",
  typedConfig: packAny(ConfigSchema, { clearRouteCache: true }),
};

/** For the action `SkipFilter`, Envoy would log an error with each request. */
const doNothing: NamedFilter = { name: "envoy.filters.http.set_filter_state", typedConfig: packAny(ConfigSchema, {}) };
