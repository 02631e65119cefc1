// Deduplicates `typed_per_filter_config`. Envoy builds the filters of each route separately, and builds them all again
// for any edit of the table. So the filters that routes have in common move to their virtual host:
// docs/adr/0131-shared-filters-stand-once.md
import { hash } from "node:crypto";
import type { Any } from "@bufbuild/protobuf/wkt";
import type { Route, VirtualHost } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { memoize, sumOf } from "../../core/lib/index.ts";
import { disabledEntryConfig, enabledEntryConfig } from "./chain.ts";
import { type ListedFilter, unpackFilterList } from "./lists.ts";
import { listEntryConfigs, listFilterName, slotEntryListConfigs, slotFilterName, slotNames } from "./sections.ts";
import { emptySlotOverride } from "./slots.ts";

/**
 * Sharing must save at least this many bytes of filters, since it makes the host's other routes slightly more
 * expensive.
 */
const minSavedBytes = 1_000;

/** A virtual host, a route or a weighted cluster. */
type ConfigHolder = { readonly typedPerFilterConfig: Record<string, Any> };

/** Changes a finished host in place. Each request passes the same filters as before, in the same order. */
export function hoistCommonFilters(host: VirtualHost): void {
  if (host.routes.length < 2) return;
  const holders = [...new Set(host.routes.flatMap(filterConfigHoldersOf))];
  hoistCommonListPrefix(host, holders);
  hoistCommonSlots(host, holders);
}

const hasFilters = ({ typedPerFilterConfig: configs }: ConfigHolder): boolean =>
  listFilterName in configs || slotFilterName in configs;

/** Either a route holds the filters of its requests, or its weighted clusters do. */
export function filterConfigHoldersOf(route: Route): readonly ConfigHolder[] {
  const clusterSpecifier = route.action.case === "route" ? route.action.value.clusterSpecifier : undefined;
  return clusterSpecifier?.case === "weightedClusters" && clusterSpecifier.value.clusters.some(hasFilters)
    ? clusterSpecifier.value.clusters
    : [route];
}

const bytesOf = (config: Any | undefined): number => config?.value.length ?? 0;

const digestOf = memoize(({ typeUrl, value }: Any) => ({ key: `${typeUrl} ${hash("sha256", value)}` }));

const configKey = (config: Any | undefined): string => (config ? digestOf(config).key : "");

type HeldList = { readonly holder: ConfigHolder; readonly filters: readonly ListedFilter[] };

/** A prefix that some lists of filters have in common. */
type CommonPrefix = {
  readonly filters: HeldList["filters"];
  readonly lists: readonly HeldList[];
  readonly savedBytes: number;
};

/** The prefix that saves most, of those that have at least the first `length` filters, which all `lists` share. */
function bestCommonPrefix(lists: readonly HeldList[], length: number): CommonPrefix {
  const filters = lists[0]?.filters.slice(0, length) ?? [];
  const savedBytes = (lists.length - 1) * sumOf(filters, ({ typedConfig }) => bytesOf(typedConfig));
  const byNext = Map.groupBy(
    lists.filter((list) => list.filters.length > length),
    ({ filters: { [length]: next } }) => `${next?.name} ${configKey(next?.typedConfig)}`,
  );
  return byNext
    .values()
    .filter((group) => group.length > 1)
    .map((group) => bestCommonPrefix(group, length + 1))
    .reduce((best, other) => (other.savedBytes > best.savedBytes ? other : best), { filters, lists, savedBytes });
}

/**
 * Envoy runs the list of the host, and then that of the route. A route that does not start with the host's list switches
 * the entry off, and has its own list in the next entry.
 */
function hoistCommonListPrefix(host: ConfigHolder, holders: readonly ConfigHolder[]): void {
  const lists = holders.map(
    (holder): HeldList => ({ holder, filters: unpackFilterList(holder.typedPerFilterConfig[listFilterName]) }),
  );
  const prefix = bestCommonPrefix(lists, 0);
  if (prefix.savedBytes < minSavedBytes) return;
  Object.assign(host.typedPerFilterConfig, listEntryConfigs(prefix.filters));
  const [sharing, names] = [new Set(prefix.lists), new Set(prefix.filters.map(({ name }) => name))];
  for (const list of lists) {
    const configs = list.holder.typedPerFilterConfig;
    delete configs[listFilterName];
    const rest = list.filters.slice(prefix.filters.length);
    if (!sharing.has(list))
      Object.assign(configs, { [listFilterName]: disabledEntryConfig }, slotEntryListConfigs(list.filters));
    // In the same entry, a filter of the route would replace one of the host that has its name.
    else
      Object.assign(
        configs,
        rest.some(({ name }) => names.has(name)) ? slotEntryListConfigs(rest) : listEntryConfigs(rest),
      );
  }
}

/** A slot (composite filter) runs the filters of the host unless the route has others for it. */
function hoistCommonSlots(host: ConfigHolder, holders: readonly ConfigHolder[]): void {
  const enablesSlots = ({ typedPerFilterConfig }: ConfigHolder) =>
    typedPerFilterConfig[slotFilterName] === enabledEntryConfig;
  const withSlots = enablesSlots(host) ? holders : holders.filter(enablesSlots);
  if (withSlots.length < 2) return;
  for (const slot of slotNames) {
    const contentOf = ({ typedPerFilterConfig }: ConfigHolder) => typedPerFilterConfig[slot];
    const holdersFillingSlot = withSlots.filter(contentOf);
    // The route table fills the slot of a limit, and the host must not hide that.
    if (holdersFillingSlot.length < 2 || holdersFillingSlot.some((holder) => contentOf(holder) === enabledEntryConfig))
      continue;
    const [best] = [...Map.groupBy(holdersFillingSlot, (holder) => configKey(contentOf(holder))).values()]
      .map((group) => ({ group, content: group[0] && contentOf(group[0]) }))
      .map((each) => ({ ...each, savedBytes: (each.group.length - 1) * bytesOf(each.content) }))
      .toSorted((left, right) => right.savedBytes - left.savedBytes);
    if (best?.content === undefined || best.savedBytes < minSavedBytes) continue;
    host.typedPerFilterConfig[slot] = best.content;
    for (const { typedPerFilterConfig } of withSlots) typedPerFilterConfig[slot] ??= emptySlotOverride;
    for (const { typedPerFilterConfig } of best.group) delete typedPerFilterConfig[slot];
  }
}
