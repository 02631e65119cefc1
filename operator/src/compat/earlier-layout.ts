// Lays out a route's filters for the HTTP filter chain of release 0.1.0, which had 42 slots (fixed positions that
// routes fill). Only deprecated exports use this; the operator no longer serves that chain.
import {
  type BackendFilters,
  routeBackendsOf,
  filtersOfRule,
  type RequestFilter,
  type Route,
  type VirtualHost,
} from "../core/ir/index.ts";
import { mergePlacedFilters, type PlacedFilters } from "../xds/filters/chain.ts";
import { clearRouteCacheFilter, type FilterLayout, ownNameConfigs } from "../xds/filters/layout.ts";
import { buildRespond, type NamedFilter } from "../filters/index.ts";
import { fillSlots, groupStepsIntoSlots } from "../xds/filters/slots.ts";
import type { FilterStep } from "../xds/filters/step.ts";
import { stepsOfFilters as currentStepsOf } from "../xds/filters/steps.ts";
import { listenerPassedFlag, reroutingFilterName } from "../xds/filters/index.ts";
import { type ResourceBuild, encodeResource } from "../xds/resource.ts";
import { buildVirtualHost, layOutHost } from "../xds/route/virtual-host.ts";
import { reroutingMetadata } from "../xds/traffic-extension/index.ts";
import { VirtualHostSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";

/**
 * The steps for an earlier chain, without the fetching of unknown keys: Envoys of earlier releases cannot ask the
 * operator for keys, and have no slots to spare for that.
 */
const stepsOf = (filters: readonly RequestFilter[]): readonly FilterStep[] =>
  currentStepsOf(
    filters.map((filter) => {
      const { keySources: _, ...rest } = filter;
      return rest;
    }),
  );

const slotsOf = (owner: string, length: number): readonly string[] =>
  Array.from({ length }, (_, index) => `gatewright.${owner}.${index}`);

export const earlierSlots = {
  listener: slotsOf("listener", 15),
  rule: slotsOf("rule", 9),
  first: slotsOf("backend-first", 7),
  last: slotsOf("backend-last", 11),
} as const;

/**
 * The only slot of an earlier chain that runs before extensions of phase AUTHZ. It holds the filters that authenticate,
 * unless a Service has so many filters that they need this slot too.
 */
export const earlyPlace = "gatewright.backend-first.0";

export const needsEarlyPlace = (first: readonly RequestFilter[] = []): boolean =>
  groupStepsIntoSlots(stepsOf(first)).length >= earlierSlots.first.length;

/**
 * Puts filters into the slots of an earlier chain. If they do not fit, requests get 500, as they did in that release.
 */
function fill(
  slots: readonly string[],
  filters: readonly RequestFilter[],
  steps: readonly FilterStep[] = stepsOf(filters),
): PlacedFilters {
  const groups = groupStepsIntoSlots(steps);
  if (groups.length > slots.length) return fill(slots, [], [{ filters: [buildRespond({ status: 500 })] }]);
  return mergePlacedFilters(
    ownNameConfigs(filters.filter(({ except }) => !except)),
    fillSlots(slots, groups, earlyPlace),
  );
}

export const earlierListener = (filters: readonly RequestFilter[]): PlacedFilters =>
  fill(earlierSlots.listener, filters, [...stepsOf(filters), { filters: [clearRouteCacheFilter] }]);

export const earlierRule = (filters: readonly RequestFilter[], first: readonly NamedFilter[]): PlacedFilters =>
  fill(earlierSlots.rule, filters, [{ filters: first }, ...stepsOf(filters)]);

export const earlierBackend = ({ first, last }: BackendFilters): PlacedFilters =>
  mergePlacedFilters(
    fill(earlierSlots.first.slice(needsEarlyPlace(first) ? 0 : 2), first),
    fill(earlierSlots.last, last),
  );

export type EitherLayout = FilterLayout & { readonly isEarlier?: true };

export const earlierLayout: EitherLayout = {
  listener: earlierListener,
  route: (route, first) => earlierRule(filtersOfRule(route), first),
  share: (_route, _first, backend) => (backend ? earlierBackend(backend) : mergePlacedFilters()),
  reroutes: true,
  isEarlier: true,
};

/** `buildVirtualHost` as it was released. With `isEarlier`, it builds the host for the chain with 42 slots. */
export function buildHostForChain(
  host: VirtualHost,
  tableName: string,
  isEarlier = false,
  routeAttributes: readonly string[] = [],
): ResourceBuild {
  if (!isEarlier) return buildVirtualHost(host, tableName, routeAttributes);
  // That chain has no entry for final scripts, and its listener's filters leave no mark that ends a temporary route.
  const { filterSettings: _, ...withoutScripts } = host;
  const { message, problems } = layOutHost(withoutScripts, tableName, earlierLayout, routeAttributes);
  message.routes = message.routes.filter(
    ({ match }) => !match?.dynamicMetadata.some(({ filter }) => filter === listenerPassedFlag.namespace),
  );
  return { encoded: encodeResource(VirtualHostSchema, message), problems };
}

/** `reroutingMetadata` as it was released. */
export function metadataForChain(host: VirtualHost, hostName: string, route: Route, isEarlierChain = false) {
  const own = reroutingMetadata(host, hostName, route)?.[reroutingFilterName];
  const isEarly = isEarlierChain && routeBackendsOf(route).some(({ filters }) => needsEarlyPlace(filters?.first));
  return own && { [reroutingFilterName]: { ...own, ...(isEarly && own.rule !== undefined && { early: own.rule }) } };
}
