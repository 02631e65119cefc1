// The interface that turns the HTTP filters of a virtual host and its routes into `typed_per_filter_config`.
import { create } from "@bufbuild/protobuf";
import { AnySchema } from "@bufbuild/protobuf/wkt";
import {
  type BackendFilters,
  filtersOfHost,
  filtersOfRoute,
  type RequestFilter,
  type Route,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { buildSetFilterState, isEnvoyFilter, type NamedFilter } from "../../filters/index.ts";
import type { FilterConfigs, PlacedFilters } from "./chain.ts";
import type { LimitInstance } from "./limits.ts";
import { corsFilter, skippableCorsName } from "./names.ts";
import { backendFiltersOf, isCorsFilter, skippableCorsOf } from "./steps.ts";

export type FilterLayout = {
  /** Places the filters of the listener, in the virtual host. */
  readonly listener: (filters: readonly RequestFilter[]) => PlacedFilters;
  /**
   * Set if upgrades, such as WebSockets, need a variant of the listener's filters. It is the configuration of the
   * temporary route that an upgrade has until those filters have run.
   */
  readonly forUpgrades?: FilterConfigs;
  /** Set if requests need a temporary route to this cluster while a limit of the listener counts them. */
  readonly countingCluster?: string;
  /** Places the filters of a route. `leadingFilters` runs before the filters of the rule. */
  readonly route: (route: Route, leadingFilters: readonly NamedFilter[]) => PlacedFilters;
  /** Places the filters for one backend of a route whose backends are weighted. */
  readonly share: (
    route: Route,
    leadingFilters: readonly NamedFilter[],
    backend: BackendFilters | undefined,
  ) => PlacedFilters;
  /** Why Envoy cannot run all filters of the route, which then returns 500. */
  readonly excess?: (route: Route, leadingFilters: readonly NamedFilter[]) => string | undefined;
  /** Set if a route's match can decide which methods it retries. */
  readonly retriesByMethod?: boolean;
  /** Whether a request may get another route before its filters run. */
  readonly reroutes: boolean;
};

export const hasLocalLimits = (host: VirtualHost): boolean => filtersOfHost(host).some(isLocalLimitFilter);

export const isLocalLimitFilter = (filter: RequestFilter): boolean => filter.counter !== undefined;

/**
 * The local rate limits that a host uses, whose instances its route table must have. A route's leading filters do not
 * affect them.
 */
export const limitInstancesOfHost = (
  { filters = [], routes }: VirtualHost,
  layout: FilterLayout,
): readonly LimitInstance[] =>
  [
    layout.listener(filters),
    ...routes
      .filter((route) => filtersOfRoute(route).some(isLocalLimitFilter))
      .flatMap((route) => [
        layout.route(route, []),
        // `undefined` stands for the share of requests whose backend is invalid.
        ...[...backendFiltersOf(route), undefined].map((backend) => layout.share(route, [], backend)),
      ]),
  ].flatMap(({ limits }) => limits);

/** The configuration of the filters that Envoy reads only under their own name. */
export const ownNameConfigs = (filters: readonly RequestFilter[]): PlacedFilters => ({
  configs: Object.fromEntries(
    filters.flatMap((filter) =>
      isEnvoyFilter(filter) && isCorsFilter(filter) ? [[filter.filter, create(AnySchema, filter.config)]] : [],
    ),
  ),
  limits: [],
});

/** The CORS policy of a listener, under the name that its step has. */
export function corsOfListener(filters: readonly RequestFilter[]): PlacedFilters {
  const placed = ownNameConfigs(filters);
  const policy = skippableCorsOf(filters) && placed.configs[corsFilter];
  return policy ? { ...placed, configs: { [skippableCorsName]: policy } } : placed;
}

/**
 * A filter that makes Envoy select the route again. Envoy selects one when the request arrives, and keeps it unless a
 * filter clears the route cache.
 */
export const clearRouteCacheFilter: NamedFilter = buildSetFilterState({}, { clearRouteCache: true });
