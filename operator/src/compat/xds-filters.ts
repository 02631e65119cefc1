// Keeps the deprecated exports that build per-route filter configuration working, for programs of earlier releases.
import type { ExtensionConfig, VirtualHost } from "../core/ir/index.ts";
import {
  corsFilter,
  createFilterLayout as layoutOf,
  type FilterConfigs,
  type LimitInstance,
  limitInstancesOfHost as limitsInLayout,
  type NamedFilter,
  enabledEntryConfig,
} from "../xds/filters/index.ts";
import { buildRequestFilter as build } from "../xds/filters/index.ts";
import { type BackendFiltersWith, currentFilterOf, type EitherFilter, type HostWith } from "./filter-shapes.ts";
import { currentHostOf, inReleasedOrder } from "./running-order.ts";

type Filters = readonly EitherFilter[];

export {
  /** @deprecated */ backendFiltersOf,
  /** @deprecated */ backstopFilterName as backstopFilter,
  /** @deprecated */ buildHttpFilters,
  /** @deprecated */ buildRespond,
  /** @deprecated */ corsFilter,
  /** @deprecated */ countingRouteFlag as countingMark,
  /** @deprecated */ dotSegmentMatchers as dotSegments,
  /** @deprecated */ dotSegmentsFilterName as dotSegmentsFilter,
  /** @deprecated */ entriesNeedingBackstops as entriesWithLimits,
  /** @deprecated */ type FilterConfigs,
  /** @deprecated */ listenerPassedFlag as filteredMark,
  /** @deprecated */ filtersOfBackends,
  /** @deprecated */ filtersOfRoute,
  /** @deprecated */ filtersOfRule,
  /** @deprecated */ buildSetFilterState as formatFilterState,
  /** @deprecated */ hasLocalLimits as hasLimits,
  /** @deprecated */ type LimitInstance as Limit,
  /** @deprecated */ maxPageBytes,
  /** @deprecated */ type NamedFilter,
  /** @deprecated */ routerFilter,
  /** @deprecated */ storeFilterState as setFilterState,
  /** @deprecated */ sharedEntries,
  /** @deprecated */ stageName,
  /** @deprecated */ disabledEntryConfig as switchedOff,
  /** @deprecated */ enabledEntryConfig as switchedOn,
  /** @deprecated */ tableLimitConfigs as tableLimits,
  /** @deprecated */ upgradeTypes,
  /** @deprecated */ disableUnusedSlotTiers as withoutUnusedSlots,
} from "../xds/filters/index.ts";

export {
  /** @deprecated */ earlierBackend,
  /** @deprecated */ earlierLayout,
  /** @deprecated */ earlierListener,
  /** @deprecated */ earlierRule,
  /** @deprecated */ earlierSlots,
  /** @deprecated */ earlyPlace,
  /** @deprecated */ needsEarlyPlace,
} from "./earlier-layout.ts";
import {
  earlierBackend,
  earlierLayout,
  earlierListener,
  earlierRule,
  earlierSlots,
  type EitherLayout,
} from "./earlier-layout.ts";

/** @deprecated */
export type Layout = EitherLayout;

/** @deprecated */
export const currentLayout: (host: VirtualHost) => Layout = layoutOf;

/** @deprecated No longer needed, because the filter chain no longer has an entry for each filter. */
export type NeutralConfig = (filter: string) => ExtensionConfig | undefined;

/**
 * @deprecated This and the following exports serve only the filter chain of earlier releases. Use `buildVirtualHost`.
 */
export const listenerFilters = (filters: Filters): FilterConfigs => earlierListener(inReleasedOrder(filters)).configs;

/** @deprecated */
export const ruleFilters = (filters: Filters, first: readonly NamedFilter[] = []): FilterConfigs =>
  earlierRule(inReleasedOrder(filters), first).configs;

/** @deprecated */
export const backendFilters = ({ first, last }: BackendFiltersWith<EitherFilter>): FilterConfigs =>
  earlierBackend({ first: inReleasedOrder(first), last: inReleasedOrder(last) }).configs;

const open = (slots: readonly string[]): FilterConfigs =>
  Object.fromEntries([corsFilter, ...slots].map((name) => [name, enabledEntryConfig]));

/** @deprecated */
export const openRulePlaces = open(earlierSlots.rule);

/** @deprecated */
export const openBackendPlaces = open([...earlierSlots.first, ...earlierSlots.last]);

/** @deprecated */
export const limitsOf = (host: HostWith<EitherFilter>, layout: Layout = earlierLayout): readonly LimitInstance[] =>
  limitsInLayout(currentHostOf(host), layout);

/**
 * Builds a filter, and also accepts one in the shape of earlier releases.
 * @deprecated
 */
export const buildRequestFilter = (
  filter: Parameters<typeof currentFilterOf>[0] & { readonly kind?: string },
): ReturnType<typeof build> => build(currentFilterOf(filter));
