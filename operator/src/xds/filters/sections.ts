// Builds the fixed containers in Envoy's `http_filters`, and fills them through `typed_per_filter_config`. So an edit
// never changes the filter chain, which would drain its connections. These are the containers, in order:
//
// - `gatewright.listener`: first list, backstops, middle list, backstops, last list
// - `gatewright.early`: one slot, for authentication before TrafficExtensions of phase AUTHZ
// - `gatewright.route.list`: a route's first list
// - `gatewright.route`: first slots, for a route that uses slots
// - `gatewright.route.limited`: backstops, middle slots or list, backstops, last slots or list
//
// A list is the per-route configuration of a `filter_chain` filter, and has any length. A slot is an empty composite
// filter, which also follows a change of route. Both are filled with steps (groups of filters). A backstop is a second
// local rate limiter, which keeps its counts when a route update resets the route's own.
// docs/adr/0016-filter-chains-never-change.md
import { create } from "@bufbuild/protobuf";
import { type Any, AnySchema } from "@bufbuild/protobuf/wkt";
import { ExtensionWithMatcherSchema } from "@gatewright/crd-types/proto/envoy/extensions/common/matching/v3/extension_matcher_pb";
import { FilterChainConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/filter_chain/v3/filter_chain_pb";
import { filtersOfRoute, type VirtualHost } from "../../core/ir/index.ts";
import { buildRespond, type NamedFilter } from "../../filters/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { backstopNames, buildBackstops, maxCharges, splitAtBackstops } from "./backstop.ts";
import {
  type ChainBuilder,
  disabledEntry,
  ecdsEntry,
  enabledEntryConfig,
  type FilterConfigs,
  mergePlacedFilters,
  noOpFilter,
  type PlacedFilters,
} from "./chain.ts";
import { type FastPath, isLimitInChain } from "./fast-path.ts";
import { isLocalLimitFilter } from "./layout.ts";
import { limitFilterName } from "./limits.ts";
import { packFilterList } from "./lists.ts";
import type { MatcherInit } from "./predicates.ts";
import { skipSwitchConfigs, skipWhileSwitchOnMatcher, withSkipSwitches } from "./skipping.ts";
import {
  countEarlyExceptions,
  emptySlot,
  fillSlots,
  groupStepsIntoSlots,
  maxEarlyExceptions,
  type SlotGroup,
} from "./slots.ts";
import type { FilterStep } from "./step.ts";

type SectionPart = { readonly name: string; readonly slots: readonly string[] };

/**
 * A section of the filter chain has three parts. The backstops for limits before authentication run before `middle`,
 * and those for limits after it run before `last`. The entry of `last` contains all backstops.
 */
type ChainSection = { readonly first: SectionPart; readonly middle: SectionPart; readonly last: SectionPart };

const maxSlots = 40;

const createPartWithSlots = (name: string, index: number): SectionPart => ({
  name,
  slots: Array.from({ length: maxSlots }, (_, slot) => `gatewright.slot.${index * maxSlots + slot}`),
});

/**
 * The section for routes that use slots. Its first part is an entry of its own, so only requests with a limit pay for
 * the rest.
 */
const routeSlotSection: ChainSection = {
  first: createPartWithSlots("gatewright.route", 0),
  middle: createPartWithSlots("gatewright.route.middle", 1),
  last: createPartWithSlots("gatewright.route.limited", 2),
};

/**
 * The section for routes that have lists. If they used the entry with slots, each list would need a filter that does
 * nothing in place of the slots, which costs 1 % of a request.
 */
const routeListSection: ChainSection = { ...routeSlotSection, first: { name: "gatewright.route.list", slots: [] } };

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
const authnExceptPart: SectionPart = { name: "gatewright.authn.except", slots: [] };

export const listenerEntryName = listenerSection.last.name;
/** The names of a listener's lists, in the order in which they run. */
export const listenerListNames = [listenerSection.first.name, listenerSection.middle.name, listenerEntryName];
export const listFilterName = routeListSection.first.name;
export const slotFilterName = routeSlotSection.first.name;
export const slotNames = Object.values(routeSlotSection).flatMap(({ slots }) => slots);

const earlyAuthSlotName = "gatewright.early";

export const earlyAuthEntry: ChainBuilder = () => [disabledEntry(earlyAuthSlotName, emptySlot)];

/**
 * The entries that all chains have in common, by name. Each can be built with or without backstops. A version with slots
 * must never be replaced, not even by a later release: Envoy 1.40 would free the slots of the requests that wait, and
 * these would skip their guards. docs/adr/0016-filter-chains-never-change.md
 */
export const sharedEntries = new Map<string, (hasBackstops: boolean) => Any>([
  [
    listenerSection.last.name,
    (hasBackstops) =>
      filterChainConfigOf([
        nestedContainer(listenerSection.first.name, [], skipWhileSwitchOnMatcher),
        ...buildMiddleAndLastParts(listenerSection, hasBackstops, skipWhileSwitchOnMatcher),
      ]),
  ],
  [routeSlotSection.first.name, () => filterChainConfigOf(buildSlotTiers(routeSlotSection.first, 0))],
  [
    routeSlotSection.last.name,
    (hasBackstops) =>
      filterChainConfigOf(hasBackstops ? buildMiddleAndLastParts(routeSlotSection, true) : buildPartsWithoutSlots()),
  ],
]);

/** The entry whose version with backstops has slots, so that an Envoy keeps it when the last limit goes. */
export const limitedRouteEntryName = routeSlotSection.last.name;

/**
 * The entry for routes with limits, while no route has one. Envoy gets the full entry before the first such route. If
 * the route overtakes it all the same, its lists still run, and its slots are refused.
 */
const buildPartsWithoutSlots = (): readonly NamedFilter[] => [
  nestedContainer(routeSlotSection.middle.name, []),
  { ...buildRespond({ status: 503 }), name: tierName(routeSlotSection.last, 0) },
];

/** The names of the entries whose backstops the host needs. */
export const entriesNeedingBackstops = ({ filters = [], routes }: VirtualHost, fast?: FastPath): readonly string[] => [
  ...(filters.some((filter) => isLocalLimitFilter(filter) && !isLimitInChain(filter, fast))
    ? [listenerSection.last.name]
    : []),
  ...(routes.some((route) => filtersOfRoute(route).some(isLocalLimitFilter)) ? [limitedRouteEntryName] : []),
];

const sharedEntry = ({ name }: SectionPart) => ({ ...ecdsEntry(name), disabled: true });

export const listenerEntry: ChainBuilder = () => [sharedEntry(listenerSection.last)];

export const routeEntries: ChainBuilder = () => [
  disabledEntry(routeListSection.first.name, filterChainConfigOf([])),
  ...[routeSlotSection.first, routeSlotSection.last].map(sharedEntry),
];

const buildMiddleAndLastParts = (
  { middle, last }: ChainSection,
  hasBackstops: boolean,
  matcher?: MatcherInit,
): readonly NamedFilter[] => [
  ...(hasBackstops ? buildBackstops(last.name, "anonymous") : []),
  nestedContainer(middle.name, buildSlotTiers(middle, 0), matcher),
  ...(hasBackstops ? buildBackstops(last.name, "authenticated") : []),
  ...buildSlotTiers(last, 0),
];

/**
 * The first slot of each tier. A filter inside an entry cannot be disabled, only replaced by one of the same name in a
 * list. So the slots are in nested tiers, and replacing one tier cuts off all slots from there on.
 */
const tierStarts = [0, 2, 6, 14];

const tierName = ({ name }: SectionPart, tier: number): string => `${name}/${tier}`;

function buildSlotTiers(entry: SectionPart, tier: number): readonly NamedFilter[] {
  if (tier === tierStarts.length || entry.slots.length === 0) return [];
  const slots = entry.slots
    .slice(tierStarts[tier], tierStarts[tier + 1])
    .map((name) => ({ name, typedConfig: emptySlot }));
  return [nestedContainer(tierName(entry, tier), [...slots, ...buildSlotTiers(entry, tier + 1)])];
}

/**
 * Wraps filters in a container that can be nested in another. Envoy rejects a `filter_chain` filter directly inside
 * another one.
 */
export function nestedContainer(
  name: string,
  filters: readonly NamedFilter[],
  xdsMatcher: MatcherInit = {},
): NamedFilter {
  const extensionConfig = { name, typedConfig: filterChainConfigOf(filters) };
  return { name, typedConfig: packAny(ExtensionWithMatcherSchema, { extensionConfig, xdsMatcher }) };
}

export const filterChainConfigOf = (filters: readonly NamedFilter[]) =>
  packAny(FilterChainConfigSchema, filters.length === 0 ? {} : { defaultFilterChain: { filters: [...filters] } });

export const authnExceptContainer = nestedContainer(authnExceptPart.name, [], skipWhileSwitchOnMatcher);

export const placeInAuthnExceptList = (steps: readonly FilterStep[]): PlacedFilters =>
  mergePlacedFilters(placeInList(authnExceptPart, withSkipSwitches(steps)), {
    configs: steps.some(({ exception }) => exception) ? skipSwitchConfigs : {},
    limits: [],
  });

/**
 * Cuts off the tiers of slots that no route of a virtual host needs. `usedNames` has the names that these routes
 * configure.
 */
export function disableUnusedSlotTiers(usedNames: ReadonlySet<string>): FilterConfigs {
  const { first, middle, last } = routeSlotSection;
  const usedTiersOf = ({ slots }: SectionPart) =>
    tierStarts.filter((start) => slots.slice(start).some((slot) => usedNames.has(slot)));
  // An entry with no used slot needs no cut: it is disabled, or a list replaces its slots.
  const parts = [first, last].filter((part) => usedNames.has(part.slots[0] ?? ""));
  return Object.fromEntries(
    [...parts, ...(parts.includes(last) ? [middle] : [])].flatMap((part) => {
      const firstUnusedTier = usedTiersOf(part).length;
      const holder = firstUnusedTier === 0 ? part.name : tierName(part, firstUnusedTier - 1);
      return firstUnusedTier < tierStarts.length
        ? [[holder, packFilterList([noOpFilter(tierName(part, firstUnusedTier))])]]
        : [];
    }),
  );
}

/** Divides the steps among the parts of a section. Without a limit, `first` gets them all. */
function divideAmongParts(section: ChainSection, steps: readonly FilterStep[], endsLast = false) {
  const { parts, ...split } = splitAtBackstops(section.last.name, steps, endsLast);
  const [first = [], ...rest] = parts;
  return { ...split, first, middle: rest.at(-2) ?? [], last: rest.at(-1) ?? [] };
}

/**
 * Puts steps into a route's lists. This works only if requests keep their route, since Envoy takes a list from the
 * route that it selects first.
 */
export function placeInRouteLists(steps: readonly FilterStep[]): PlacedFilters {
  const { first, middle, last, used: usedNames } = divideAmongParts(routeListSection, steps);
  if (last.length === 0) return placeInList(routeListSection.first, first);
  const noOpStep = noOpsFor([
    ...(middle.length === 0 ? [routeListSection.middle.name] : []),
    ...unusedBackstopNames(usedNames),
  ]);
  return placeInSectionLists(routeListSection, { first, middle, last: [noOpStep, ...last] });
}

/**
 * Places steps in the lists of a listener. `hasBackstops` says whether the listener's entry has any. Its parts cost
 * nothing while empty, so they stay.
 */
export function placeInListenerLists(steps: readonly FilterStep[], hasBackstops: boolean): PlacedFilters {
  const hasExceptions = steps.some(({ exception }) => exception);
  const { used: usedNames, ...divided } = divideAmongParts(listenerSection, steps, hasExceptions);
  const { last, ...parts } = hasExceptions
    ? withSkipSwitchesByPart(divided)
    : usedNames.length > 0
      ? divided
      : { ...divided, first: [], last: steps };
  return mergePlacedFilters(
    enableEntry(listenerEntryName),
    placeInSectionLists(listenerSection, {
      ...parts,
      last: [noOpsFor(hasBackstops ? unusedBackstopNames(usedNames) : []), ...last],
    }),
    { configs: hasExceptions ? skipSwitchConfigs : {}, limits: [] },
  );
}

type StepsByPart = { readonly [part in keyof ChainSection]: readonly FilterStep[] };

/** Only the filters of `first` and `middle` can be skipped, so `last` gets no step with an exception. */
function withSkipSwitchesByPart({ first, middle, last }: StepsByPart): StepsByPart {
  const mustMoveLast = last.some(({ exception }) => exception);
  return {
    first: withSkipSwitches(first),
    middle: withSkipSwitches(mustMoveLast ? last : middle),
    last: mustMoveLast ? [] : last,
  };
}

const unusedBackstopNames = (usedNames: readonly string[]) => backstopNames.filter((name) => !usedNames.includes(name));

const noOpsFor = (names: readonly string[]): FilterStep => ({ filters: names.map((name) => noOpFilter(name)) });

const placeInSectionLists = (section: ChainSection, parts: StepsByPart): PlacedFilters =>
  mergePlacedFilters(...partNames.map((part) => placeInList(section[part], parts[part])));

function placeInList(entry: SectionPart, steps: readonly FilterStep[]): PlacedFilters {
  const filters = steps.flatMap(({ filters: stepFilters, limit }) =>
    limit ? stepFilters.map((filter) => ({ ...filter, name: limitFilterName(limit.counter) })) : stepFilters,
  );
  if (filters.length === 0) return mergePlacedFilters();
  return {
    configs: {
      [entry.name]: packFilterList([...(entry.slots.length > 0 ? [noOpFilter(tierName(entry, 0))] : []), ...filters]),
    },
    limits: steps.flatMap(({ filters: [filter], limit }) =>
      limit ? { ...limit, place: limitFilterName(limit.counter), action: create(AnySchema, filter?.typedConfig) } : [],
    ),
  };
}

export const listEntryConfigs = (filters: readonly NamedFilter[]): FilterConfigs =>
  placeInList(routeListSection.first, [{ filters }]).configs;

/** Configures a list in place of the slots. It runs after the one of `listEntryConfigs`. */
export const slotEntryListConfigs = (filters: readonly NamedFilter[]): FilterConfigs =>
  placeInList(routeSlotSection.first, [{ filters }]).configs;

/**
 * Puts the filters of a route into slots. Filters beyond the last slot are left out, so the caller must first check
 * with `capacityError` that there are none.
 */
export function placeInCompositeSlots(steps: readonly FilterStep[]): PlacedFilters {
  const parts = divideAmongParts(routeSlotSection, steps);
  const groups = partNames.map((part) => nonEmptySlotGroups(parts[part]).slice(0, maxSlots));
  const slots = partNames.flatMap((part, index) => routeSlotSection[part].slots.slice(0, groups[index]?.length));
  if (slots.length === 0) return mergePlacedFilters();
  const entries = [routeSlotSection.first, ...(parts.used.length > 0 ? [routeSlotSection.last] : [])];
  return mergePlacedFilters(
    ...entries.map(({ name }) => enableEntry(name)),
    fillSlots(slots, groups.flat(), earlyAuthSlotName),
  );
}

const partNames = ["first", "middle", "last"] as const;

/** This many filters without exceptions always fit, since none takes more than six slots, or counts in more than two buckets. */
export const guaranteedFilterCapacity = 6;

/** Returns what these steps have too many of, such as rate limits. Undefined if Envoy can run them all. */
export function capacityError(steps: readonly FilterStep[], isInSlots: boolean): string | undefined {
  const parts = divideAmongParts(routeSlotSection, steps);
  if (!parts.fits) return `more rate limits than the ${maxCharges.enforce} that Envoy can count for a request`;
  if (countEarlyExceptions(steps) > maxEarlyExceptions)
    return `more filters with exceptions than the ${maxEarlyExceptions} that can run before TrafficExtensions of phase AUTHZ`;
  const isFull = isInSlots && partNames.some((part) => nonEmptySlotGroups(parts[part]).length > maxSlots);
  return isFull ? `more filters than fit in the ${maxSlots} slots of Envoy's filter chain` : undefined;
}

const nonEmptySlotGroups = (steps: readonly FilterStep[]): readonly SlotGroup[] =>
  groupStepsIntoSlots(steps).filter(
    (group, index) => group.length > 0 || (index === 0 && steps.some(({ limit }) => limit)),
  );

const enableEntry = (name: string): PlacedFilters => ({ configs: { [name]: enabledEntryConfig }, limits: [] });
