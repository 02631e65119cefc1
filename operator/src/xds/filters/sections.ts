// The filters of listeners and of routes each have a section of the chain, with a backstop for limits in it. A route gives an entry a
// list of any length, or fills the slots that the entry contains. docs/adr/0016-filter-chains-never-change.md
import { create } from "@bufbuild/protobuf";
import { AnySchema } from "@bufbuild/protobuf/wkt";
import { ExtensionWithMatcherSchema } from "@gatewright/crd-types/proto/envoy/extensions/common/matching/v3/extension_matcher_pb";
import {
  FilterChainConfigPerRouteSchema,
  FilterChainConfigSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/filter_chain/v3/filter_chain_pb";
import type { NamedFilter } from "../../filters/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { backstopName, buildBackstop, splitAtBackstop } from "./backstop.ts";
import {
  type ChainBuilder,
  disabledEntry,
  doNothing,
  type FilterConfigs,
  merged,
  type Placed,
  switchedOn,
} from "./chain.ts";
import { nameInList } from "./limits.ts";
import { emptySlot, fillSlots, type Group, groupsOf } from "./slots.ts";
import type { Step } from "./steps.ts";

type Entry = { readonly name: string; readonly slots: readonly string[] };

const slotNames = Array.from({ length: 40 }, (_, index) => `gatewright.slot.${index}`);

/** `rest` starts with the backstop, so only requests with a limit pay for that. */
const routeSection = {
  first: { name: "gatewright.route", slots: slotNames.slice(0, 22) },
  rest: { name: "gatewright.route.limited", slots: slotNames.slice(22) },
} as const;

/** The host of a request does not change, so a listener needs no slots. `first` is inside `rest`, since every request pays for an entry. */
const listenerSection = {
  first: { name: "gatewright.listener.first", slots: [] },
  rest: { name: "gatewright.listener", slots: [] },
} as const;

const earlySlot = "gatewright.early";

export const earlyEntry: ChainBuilder = () => [disabledEntry(earlySlot, emptySlot)];

/** All chains share these entries, which take time to encode. */
function once(build: () => ReturnType<ChainBuilder>): ChainBuilder {
  let entries: ReturnType<ChainBuilder> | undefined;
  return () => (entries ??= build());
}

export const listenerEntry = once(() => {
  const { first, rest } = listenerSection;
  return [disabledEntry(rest.name, containing([nested(first.name, []), buildBackstop(rest.name)]))];
});

export const routeEntries = once(() => {
  const { first, rest } = routeSection;
  return [
    disabledEntry(first.name, containing(tierOf(first, 0))),
    disabledEntry(rest.name, containing([buildBackstop(rest.name), ...tierOf(rest, 0)])),
  ];
});

/**
 * What an entry contains cannot be disabled, only replaced by a filter of the same name in a list. So its slots are in nested tiers, which
 * start at these slots, and one replacement cuts off those that are not needed.
 */
const tierStarts = [0, 2, 6];

const tierName = ({ name }: Entry, tier: number): string => `${name}/${tier}`;

function tierOf(entry: Entry, tier: number): readonly NamedFilter[] {
  if (tier === tierStarts.length) return [];
  const slots = entry.slots
    .slice(tierStarts[tier], tierStarts[tier + 1])
    .map((name) => ({ name, typedConfig: emptySlot }));
  return [nested(tierName(entry, tier), [...slots, ...tierOf(entry, tier + 1)])];
}

/** Envoy rejects a `filter_chain` filter directly inside another. */
function nested(name: string, filters: readonly NamedFilter[]): NamedFilter {
  const extensionConfig = { name, typedConfig: containing(filters) };
  return { name, typedConfig: packAny(ExtensionWithMatcherSchema, { extensionConfig, xdsMatcher: {} }) };
}

const containing = (filters: readonly NamedFilter[]) =>
  packAny(FilterChainConfigSchema, filters.length === 0 ? {} : { defaultFilterChain: { filters: [...filters] } });

const list = (filters: readonly NamedFilter[]) =>
  packAny(FilterChainConfigPerRouteSchema, { filterChain: { filters: [...filters] } });

/** For a virtual host whose routes configure these names: cuts off the tiers that none of them needs. */
export const withoutUnusedSlots = (used: ReadonlySet<string>): FilterConfigs =>
  Object.fromEntries(
    [routeSection.first, routeSection.rest].flatMap((entry) => {
      const last = entry.slots.findLastIndex((slot) => used.has(slot));
      const unused = tierStarts.findIndex((start) => start > last);
      return unused > 0 ? [[tierName(entry, unused - 1), list([doNothing(tierName(entry, unused))])]] : [];
    }),
  );

/** Envoy takes a list from the route that it selects first. */
export function inLists(steps: readonly Step[]): Placed {
  const { first, rest } = routeSection;
  const split = splitAtBackstop(rest.name, steps);
  return split ? merged(listOf(first, split.before), listOf(rest, split.after)) : listOf(first, steps);
}

export function inListsOfListener(steps: readonly Step[]): Placed {
  const { first, rest } = listenerSection;
  const split = splitAtBackstop(rest.name, steps);
  if (split === undefined) return listOf(rest, [{ filters: [doNothing(backstopName)] }, ...steps]);
  return merged(listOf(first, split.before), listOf(rest, split.after));
}

function listOf(entry: Entry, steps: readonly Step[]): Placed {
  const filters = steps.flatMap(({ filters: own, limit }) =>
    limit ? own.map((filter) => ({ ...filter, name: nameInList(limit.counter) })) : own,
  );
  if (filters.length === 0) return merged();
  return {
    configs: { [entry.name]: list([...(entry.slots.length > 0 ? [doNothing(tierName(entry, 0))] : []), ...filters]) },
    limits: steps.flatMap(({ filters: [filter], limit }) =>
      limit ? { ...limit, place: nameInList(limit.counter), action: create(AnySchema, filter?.typedConfig) } : [],
    ),
  };
}

/** For the filters of a route. Undefined if there are too many. */
export function inSlots(steps: readonly Step[]): Placed | undefined {
  const { first, rest } = routeSection;
  const split = splitAtBackstop(rest.name, steps);
  const [before, after] = [usedGroups(split?.before ?? steps), usedGroups(split?.after ?? [])];
  if (before.length + after.length === 0) return merged();
  // If either side is too long, the backstop is left out. The limits themselves remain.
  const fits = before.length <= first.slots.length && after.length <= rest.slots.length;
  const groups = fits ? [...before, ...after] : usedGroups(steps);
  const slots = fits
    ? [...first.slots.slice(0, before.length), ...rest.slots.slice(0, after.length)]
    : slotNames.slice(0, groups.length);
  if (slots.length < groups.length) return undefined;
  const usesRest = slots.some((slot) => rest.slots.includes(slot));
  return merged(enabled(first.name), ...(usesRest ? [enabled(rest.name)] : []), fillSlots(slots, groups, earlySlot));
}

const usedGroups = (steps: readonly Step[]): readonly Group[] =>
  groupsOf(steps).filter((group, index) => group.length > 0 || (index === 0 && steps.some(({ limit }) => limit)));

const enabled = (name: string): Placed => ({ configs: { [name]: switchedOn }, limits: [] });
