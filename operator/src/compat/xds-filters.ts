import type { BackendFilters, ExtensionConfig, RequestFilter, VirtualHost } from "../core/ir/index.ts";
import {
  corsFilter,
  earlierBackend,
  earlierLayout,
  earlierListener,
  earlierRule,
  earlierSlots,
  type FilterConfigs,
  type Layout,
  type Limit,
  limitsOf as limitsInLayout,
  type NamedFilter,
  switchedOn,
} from "../xds/filters/index.ts";
import { buildRequestFilter as build } from "../xds/filters/index.ts";
import { currentFilterOf } from "./ir-filters.ts";

export * from "../xds/filters/index.ts";

/** @deprecated The filter chain has no entry for each filter. */
export type NeutralConfig = (filter: string) => ExtensionConfig | undefined;

/** @deprecated Only for the filter chain of earlier releases, as are the following. Use `buildVirtualHost`. */
export const listenerFilters = (filters: readonly RequestFilter[]): FilterConfigs => earlierListener(filters).configs;

/** @deprecated */
export const ruleFilters = (filters: readonly RequestFilter[], first: readonly NamedFilter[] = []): FilterConfigs =>
  earlierRule(filters, first).configs;

/** @deprecated */
export const backendFilters = (filters: BackendFilters): FilterConfigs => earlierBackend(filters).configs;

const open = (slots: readonly string[]): FilterConfigs =>
  Object.fromEntries([corsFilter, ...slots].map((name) => [name, switchedOn]));

/** @deprecated */
export const openRulePlaces = open(earlierSlots.rule);

/** @deprecated */
export const openBackendPlaces = open([...earlierSlots.first, ...earlierSlots.last]);

export const limitsOf = (host: VirtualHost, layout: Layout = earlierLayout): readonly Limit[] =>
  limitsInLayout(host, layout);

/** Also accepts a filter in the shape of earlier releases. */
export const buildRequestFilter = (
  filter: Parameters<typeof currentFilterOf>[0] & { readonly kind?: string },
): ReturnType<typeof build> => build(currentFilterOf(filter));
