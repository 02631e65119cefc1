// Builds the fixed containers in Envoy's `http_filters` that routes fill, so that edits never change the chain. It has
// one section for the filters of listeners, and one for those of routes. Each includes backstops, second rate limiters
// that survive route updates. A step is a group of filters, and a slot is a composite filter. A route puts its filters
// into an entry of the chain in one of two ways: as a list of any length, or by filling the fixed slots that the entry
// contains. docs/adr/0016-filter-chains-never-change.md
import { create } from "@bufbuild/protobuf";
import { type Any, AnySchema } from "@bufbuild/protobuf/wkt";
import { ExtensionWithMatcherSchema } from "@gatewright/crd-types/proto/envoy/extensions/common/matching/v3/extension_matcher_pb";
import { FilterChainConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/filter_chain/v3/filter_chain_pb";
import { filtersOfRoute, type VirtualHost } from "../../core/ir/index.ts";
import type { NamedFilter } from "../../filters/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { backstopNames, buildBackstops, maxCharges, splitAtBackstops } from "./backstop.ts";
import {
  type ChainBuilder,
  disabledEntry,
  discoveredEntry,
  doNothing,
  enabledEntryConfig,
  type FilterConfigs,
  mergePlaced,
  type PlacedFilters,
} from "./chain.ts";
import { type FastPath, isInChain } from "./fast-path.ts";
import { isLimit } from "./layout.ts";
import { nameInList } from "./limits.ts";
import { packFilterList } from "./lists.ts";
import type { MatcherInit } from "./predicates.ts";
import { skipWhileSwitched, switchConfigs, withSwitches } from "./skipping.ts";
import { earlyExceptionsIn, emptySlot, fillSlots, groupsOf, maxEarlyExceptions, type SlotGroup } from "./slots.ts";
import type { FilterStep } from "./step.ts";

type SectionPart = { readonly name: string; readonly slots: readonly string[] };

/**
 * A section of the filter chain has three parts. The backstops for limits before authentication run before `middle`,
 * and those for limits after it run before `last`. The entry of `last` contains all backstops.
 */
type ChainSection = { readonly first: SectionPart; readonly middle: SectionPart; readonly last: SectionPart };

const maxSlots = 40;

const withSlots = (name: string, index: number): SectionPart => ({
  name,
  slots: Array.from({ length: maxSlots }, (_, slot) => `gatewright.slot.${index * maxSlots + slot}`),
});

/**
 * The section for routes that use slots. Its first part is an entry of its own, so only requests with a limit pay for
 * the rest.
 */
const routeSection: ChainSection = {
  first: withSlots("gatewright.route", 0),
  middle: withSlots("gatewright.route.middle", 1),
  last: withSlots("gatewright.route.limited", 2),
};

/**
 * The section for routes that have lists. If they used the entry with slots, each list would need a filter that does
 * nothing in place of the slots, which costs 1 % of a request.
 */
const routeLists: ChainSection = { ...routeSection, first: { name: "gatewright.route.list", slots: [] } };

/**
 * The section for the filters of listeners. It needs no slots, since the host of a request does not change. `first` is
 * inside `last`, since every request pays for each entry.
 */
const listenerSection: ChainSection = {
  first: { name: "gatewright.listener.first", slots: [] },
  middle: { name: "gatewright.listener.middle", slots: [] },
  last: { name: "gatewright.listener", slots: [] },
};

/**
 * The start of the stage `authn`, if requests can skip one of its extensions. Each host fills it with the filters that
 * evaluate those exceptions.
 */
const gatesPart: SectionPart = { name: "gatewright.authn.except", slots: [] };

export const listenerEntryName = listenerSection.last.name;
/** The names of a listener's lists, in the order in which they run. */
export const listenerParts = [listenerSection.first.name, listenerSection.middle.name, listenerEntryName];
export const listEntry = routeLists.first.name;
export const slotEntry = routeSection.first.name;
export const slotNames = Object.values(routeSection).flatMap(({ slots }) => slots);

const earlySlot = "gatewright.early";

export const earlyEntry: ChainBuilder = () => [disabledEntry(earlySlot, emptySlot)];

/**
 * The entries that all chains have in common, by name. Each can be built with or without backstops, and runs the
 * filters of routes either way.
 */
export const sharedEntries = new Map<string, (hasBackstops: boolean) => Any>([
  [
    listenerSection.last.name,
    (hasBackstops) =>
      containerOf([
        nestedFilter(listenerSection.first.name, [], skipWhileSwitched),
        ...restOf(listenerSection, hasBackstops, skipWhileSwitched),
      ]),
  ],
  [routeSection.first.name, () => containerOf(tierOf(routeSection.first, 0))],
  [routeSection.last.name, (hasBackstops) => containerOf(restOf(routeSection, hasBackstops))],
]);

/** The names of the entries whose backstops the host needs. */
export const entriesWithLimits = ({ filters = [], routes }: VirtualHost, fast?: FastPath): readonly string[] => [
  ...(filters.some((filter) => isLimit(filter) && !isInChain(filter, fast)) ? [listenerSection.last.name] : []),
  ...(routes.some((route) => filtersOfRoute(route).some(isLimit)) ? [routeSection.last.name] : []),
];

const sharedEntry = ({ name }: SectionPart) => ({ ...discoveredEntry(name), disabled: true });

export const listenerEntry: ChainBuilder = () => [sharedEntry(listenerSection.last)];

export const routeEntries: ChainBuilder = () => [
  disabledEntry(routeLists.first.name, containerOf([])),
  ...[routeSection.first, routeSection.last].map(sharedEntry),
];

const restOf = (
  { middle, last }: ChainSection,
  hasBackstops: boolean,
  matcher?: MatcherInit,
): readonly NamedFilter[] => [
  ...(hasBackstops ? buildBackstops(last.name, "anonymous") : []),
  nestedFilter(middle.name, tierOf(middle, 0), matcher),
  ...(hasBackstops ? buildBackstops(last.name, "authenticated") : []),
  ...tierOf(last, 0),
];

/**
 * The first slot of each tier. A filter inside an entry cannot be disabled, only replaced by one of the same name in a
 * list. So the slots are in nested tiers, and replacing one tier cuts off all slots from there on.
 */
const tierStarts = [0, 2, 6, 14];

const tierName = ({ name }: SectionPart, tier: number): string => `${name}/${tier}`;

function tierOf(entry: SectionPart, tier: number): readonly NamedFilter[] {
  if (tier === tierStarts.length || entry.slots.length === 0) return [];
  const slots = entry.slots
    .slice(tierStarts[tier], tierStarts[tier + 1])
    .map((name) => ({ name, typedConfig: emptySlot }));
  return [nestedFilter(tierName(entry, tier), [...slots, ...tierOf(entry, tier + 1)])];
}

/**
 * Wraps filters in a container that can be nested in another. Envoy rejects a `filter_chain` filter directly inside
 * another one.
 */
export function nestedFilter(name: string, filters: readonly NamedFilter[], xdsMatcher: MatcherInit = {}): NamedFilter {
  const extensionConfig = { name, typedConfig: containerOf(filters) };
  return { name, typedConfig: packAny(ExtensionWithMatcherSchema, { extensionConfig, xdsMatcher }) };
}

export const containerOf = (filters: readonly NamedFilter[]) =>
  packAny(FilterChainConfigSchema, filters.length === 0 ? {} : { defaultFilterChain: { filters: [...filters] } });

export const firstGates = nestedFilter(gatesPart.name, [], skipWhileSwitched);

export const inFirstGates = (steps: readonly FilterStep[]): PlacedFilters =>
  mergePlaced(listOf(gatesPart, withSwitches(steps)), {
    configs: steps.some(({ exception }) => exception) ? switchConfigs : {},
    limits: [],
  });

/** Cuts off the tiers of slots that no route of a virtual host needs. `used` has the names that these routes configure. */
export function withoutUnusedSlots(used: ReadonlySet<string>): FilterConfigs {
  const { first, middle, last } = routeSection;
  const tiersOf = ({ slots }: SectionPart) =>
    tierStarts.filter((start) => slots.slice(start).some((slot) => used.has(slot)));
  // An entry with no used slot needs no cut: it is disabled, or a list replaces its slots.
  const parts = [first, last].filter((part) => used.has(part.slots[0] ?? ""));
  return Object.fromEntries(
    [...parts, ...(parts.includes(last) ? [middle] : [])].flatMap((part) => {
      const unused = tiersOf(part).length;
      const holder = unused === 0 ? part.name : tierName(part, unused - 1);
      return unused < tierStarts.length ? [[holder, packFilterList([doNothing(tierName(part, unused))])]] : [];
    }),
  );
}

/** Divides the steps among the parts of a section. Without a limit, `first` gets them all. */
function divide(section: ChainSection, steps: readonly FilterStep[], endsLast = false) {
  const { parts, ...split } = splitAtBackstops(section.last.name, steps, endsLast);
  const [first = [], ...rest] = parts;
  return { ...split, first, middle: rest.at(-2) ?? [], last: rest.at(-1) ?? [] };
}

/**
 * Puts steps into a route's lists. This works only if requests keep their route, since Envoy takes a list from the
 * route that it selects first.
 */
export function inLists(steps: readonly FilterStep[]): PlacedFilters {
  const { first, middle, last, used } = divide(routeLists, steps);
  if (last.length === 0) return listOf(routeLists.first, first);
  const cuts = noOpsFor([...(middle.length === 0 ? [routeLists.middle.name] : []), ...idleBackstops(used)]);
  return listsOf(routeLists, { first, middle, last: [cuts, ...last] });
}

/** `hasBackstops` says whether the listener's entry has any. Its parts cost nothing while empty, so they stay. */
export function inListsOfListener(steps: readonly FilterStep[], hasBackstops: boolean): PlacedFilters {
  const isSkipping = steps.some(({ exception }) => exception);
  const { used, ...divided } = divide(listenerSection, steps, isSkipping);
  const { last, ...parts } = isSkipping
    ? skipping(divided)
    : used.length > 0
      ? divided
      : { ...divided, first: [], last: steps };
  return mergePlaced(
    enabled(listenerEntryName),
    listsOf(listenerSection, { ...parts, last: [noOpsFor(hasBackstops ? idleBackstops(used) : []), ...last] }),
    { configs: isSkipping ? switchConfigs : {}, limits: [] },
  );
}

type StepsByPart = { readonly [part in keyof ChainSection]: readonly FilterStep[] };

/** Only the filters of `first` and `middle` can be skipped, so `last` gets no step with an exception. */
function skipping({ first, middle, last }: StepsByPart): StepsByPart {
  const moves = last.some(({ exception }) => exception);
  return { first: withSwitches(first), middle: withSwitches(moves ? last : middle), last: moves ? [] : last };
}

const idleBackstops = (used: readonly string[]) => backstopNames.filter((name) => !used.includes(name));

const noOpsFor = (names: readonly string[]): FilterStep => ({ filters: names.map((name) => doNothing(name)) });

const listsOf = (section: ChainSection, parts: StepsByPart): PlacedFilters =>
  mergePlaced(...partNames.map((part) => listOf(section[part], parts[part])));

function listOf(entry: SectionPart, steps: readonly FilterStep[]): PlacedFilters {
  const filters = steps.flatMap(({ filters: own, limit }) =>
    limit ? own.map((filter) => ({ ...filter, name: nameInList(limit.counter) })) : own,
  );
  if (filters.length === 0) return mergePlaced();
  return {
    configs: {
      [entry.name]: packFilterList([...(entry.slots.length > 0 ? [doNothing(tierName(entry, 0))] : []), ...filters]),
    },
    limits: steps.flatMap(({ filters: [filter], limit }) =>
      limit ? { ...limit, place: nameInList(limit.counter), action: create(AnySchema, filter?.typedConfig) } : [],
    ),
  };
}

export const inListEntry = (filters: readonly NamedFilter[]): FilterConfigs =>
  listOf(routeLists.first, [{ filters }]).configs;

/** A list in place of the slots. It runs after the one of `inListEntry`. */
export const inSlotEntry = (filters: readonly NamedFilter[]): FilterConfigs =>
  listOf(routeSection.first, [{ filters }]).configs;

/**
 * Puts the filters of a route into slots. Filters beyond the last slot are left out, so the caller must first check
 * with `whyTooMany` that there are none.
 */
export function inSlots(steps: readonly FilterStep[]): PlacedFilters {
  const parts = divide(routeSection, steps);
  const groups = partNames.map((part) => usedGroups(parts[part]).slice(0, maxSlots));
  const slots = partNames.flatMap((part, index) => routeSection[part].slots.slice(0, groups[index]?.length));
  if (slots.length === 0) return mergePlaced();
  const entries = [routeSection.first, ...(parts.used.length > 0 ? [routeSection.last] : [])];
  return mergePlaced(...entries.map(({ name }) => enabled(name)), fillSlots(slots, groups.flat(), earlySlot));
}

const partNames = ["first", "middle", "last"] as const;

/** This many filters without exceptions always fit, since none takes more than six slots, or counts in more than two buckets. */
export const alwaysFit = 6;

/** Says what these steps have too many of, such as rate limits, if Envoy cannot run them all. */
export function whyTooMany(steps: readonly FilterStep[], isInSlots: boolean): string | undefined {
  const parts = divide(routeSection, steps);
  if (!parts.fits) return `more rate limits than the ${maxCharges.enforce} that Envoy can count for a request`;
  if (earlyExceptionsIn(steps) > maxEarlyExceptions)
    return `more filters with exceptions than the ${maxEarlyExceptions} that can run before TrafficExtensions of phase AUTHZ`;
  const isFull = isInSlots && partNames.some((part) => usedGroups(parts[part]).length > maxSlots);
  return isFull ? `more filters than fit in the ${maxSlots} slots of Envoy's filter chain` : undefined;
}

const usedGroups = (steps: readonly FilterStep[]): readonly SlotGroup[] =>
  groupsOf(steps).filter((group, index) => group.length > 0 || (index === 0 && steps.some(({ limit }) => limit)));

const enabled = (name: string): PlacedFilters => ({ configs: { [name]: enabledEntryConfig }, limits: [] });
