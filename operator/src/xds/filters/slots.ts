// Fills slots with a route's steps (groups of HTTP filters). A slot is an empty composite filter in the chain. Unlike a
// `filter_chain` filter's list, it follows the route that a request has when it gets there, and it can tell requests
// apart. https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/composite_filter
import type { Any } from "@bufbuild/protobuf/wkt";
import {
  CompositePerRouteSchema,
  CompositeSchema,
  ExecuteFilterActionSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/composite/v3/composite_pb";
import { packAny } from "../../core/proto/index.ts";
import { type NamedFilter, storeFilterState } from "../../filters/index.ts";
import { enabledEntryConfig, noOpFilter, type PlacedFilters } from "./chain.ts";
import { setSkipFlagFilter } from "./exceptions.ts";
import { matcherAction, type MatcherInit, matcherWhen, nestedMatcher, stateMatcher } from "./predicates.ts";
import type { FilterStep } from "./step.ts";
import { upgradeMatcher } from "./upgrades.ts";

export const emptySlot = packAny(CompositeSchema, {});

export type SlotGroup = readonly FilterStep[];

/**
 * Divides steps into groups that can share a slot. After a filter that waits, Envoy 1.40 skips the others of its slot,
 * so a step that waits is a group by itself. The groups before and after it may be empty. Steps that some requests
 * skip share a slot only with those of the same filter.
 */
export function groupStepsIntoSlots(steps: readonly FilterStep[]): readonly SlotGroup[] {
  const groups: FilterStep[][] = [[]];
  for (const step of steps) {
    if (step.waits) groups.push([step], []);
    else if (step.filters.length === 0) continue;
    else if (canJoinLastGroup(step, groups)) groups.at(-1)?.push(step);
    else groups.push([step]);
  }
  return groups;
}

/** No request may skip the first group, which selects the route's limits. */
function canJoinLastGroup({ exception }: FilterStep, groups: readonly SlotGroup[]): boolean {
  const [head] = groups.at(-1) ?? [];
  return head === undefined ? groups.length > 1 || !exception : head.exception?.mark === exception?.mark;
}

/**
 * Puts groups of steps into slots. `slots` has a name for each group. If there are limits, the first group must not
 * wait, because the filters that select the route's limits are added to it.
 */
export function fillSlots(slots: readonly string[], groups: readonly SlotGroup[], earlySlot: string): PlacedFilters {
  const limits = slots.flatMap((place, index) =>
    (groups[index] ?? []).flatMap(({ limit, filters }) =>
      limit ? { ...limit, place, action: executeFiltersAction(filters) } : [],
    ),
  );
  const limitSelection = { filters: limits.map(({ place, counter }) => storeFilterState(place, counter)) };
  // The steps that also run early, before extensions of phase AUTHZ. A limit among them gets a separate instance there,
  // which counts failed authentication attempts, and still runs in its usual slot.
  const early = groups.flat().filter((step) => step.early);
  const record = earlyAuthRecordOf(early);
  const configs: Record<string, Any> = {};
  if (early.length > 0 && countEarlyExceptions(early) <= maxEarlyExceptions)
    configs[earlySlot] = asPerRoute(
      earlyMatcher([...early, { filters: [storeFilterState(earlyAuthRecordKey, record)] }]),
    );
  for (const [index, slot] of slots.entries()) {
    const group: SlotGroup = [...(groups[index] ?? []), ...(index === 0 ? [limitSelection] : [])];
    // The route table fills the slot of a limit.
    if (group[0]?.limit) configs[slot] = enabledEntryConfig;
    else if (filtersIn(group).length > 0) {
      const defaultMatcher = runMatcher(filtersIn(group), slotVariantMatcher(group, record));
      const exception = group[0]?.exception;
      const skipFilters = exception?.instead
        ? [setSkipFlagFilter(exception.mark), ...exception.instead, ...deselectLimits(exception.mark, slots, groups)]
        : [];
      configs[slot] = asPerRoute(
        exception
          ? matcherWhen(
              exception.predicate,
              matcherAction("except", executeFiltersAction(skipFilters)),
              nestedMatcher(defaultMatcher),
            )
          : defaultMatcher,
      );
    }
  }
  return { configs, limits };
}

const filtersIn = (group: SlotGroup): readonly NamedFilter[] => group.flatMap(({ filters }) => filters);

/** Deselects the limit for the requests that have this skip flag, and so skip it. */
const deselectLimits = (mark: string, slots: readonly string[], groups: readonly SlotGroup[]): readonly NamedFilter[] =>
  slots.flatMap((place, index) => {
    const [step] = groups[index] ?? [];
    return step?.limit && step.exception?.mark === mark ? [storeFilterState(place, "none")] : [];
  });

/** The early slot has a list of filters for each combination of exceptions, so their number is limited. */
export const maxEarlyExceptions = 4;

export const countEarlyExceptions = (steps: readonly FilterStep[]): number =>
  steps.filter(({ early, exception }) => early && exception?.instead).length;

/** Chooses the filters of the early slot, which all steps must share. `chosen` run before `steps`. */
function earlyMatcher([step, ...rest]: readonly FilterStep[], chosen: readonly NamedFilter[] = []): MatcherInit {
  if (step === undefined) return runMatcher(chosen);
  const defaultMatcher = earlyMatcher(rest, [...chosen, ...step.filters]);
  if (step.exception?.instead === undefined) return defaultMatcher;
  const { mark, predicate, instead: skipFilters } = step.exception;
  const others = rest.filter(({ exception }) => exception?.mark !== mark);
  const skipping = earlyMatcher(others, [...chosen, setSkipFlagFilter(mark), ...skipFilters]);
  return matcherWhen(predicate, nestedMatcher(skipping), nestedMatcher(defaultMatcher));
}

/** Matches the requests that get other filters in a slot: upgrades, and those that have passed some filters early. */
function slotVariantMatcher(group: SlotGroup, record: string) {
  if (group[0]?.forUpgrades) return upgradeMatcher(executeFiltersAction(group[0].forUpgrades));
  const rest = group.filter(({ early }) => !early);
  if (rest.length === group.length) return undefined;
  return stateMatcher(earlyAuthRecordKey, [record], matcherAction("rest", executeFiltersAction(filtersIn(rest))))
    .matcherType;
}

/**
 * The action that runs these filters in a slot. Without filters, it runs one that does nothing, because with the action
 * `SkipFilter` Envoy would log an error with each request.
 */
const executeFiltersAction = (filters: readonly NamedFilter[]): Any =>
  packAny(ExecuteFilterActionSchema, {
    filterChain: { typedConfig: filters.length > 0 ? [...filters] : [noOpFilter()] },
  });

const runMatcher = (
  filters: readonly NamedFilter[],
  matcherType?: ReturnType<typeof slotVariantMatcher>,
): MatcherInit => ({
  ...(matcherType && { matcherType }),
  onNoMatch: matcherAction("filters", executeFiltersAction(filters)),
});

const asPerRoute = (matcher: MatcherInit): Any => packAny(CompositePerRouteSchema, { matcher });

/** Keeps a slot empty for a route, although its virtual host fills it. */
export const emptySlotOverride = asPerRoute({});

// Filters that authenticate run early, before extensions of phase AUTHZ, and leave a record of their names in filter
// state. They are also in their usual slots, which skip them only if the request has that record. So a request that an
// extension moves to another rule still passes that rule's authentication.

/** The key of the record in filter state. */
const earlyAuthRecordKey = "gatewright.authentication";

const earlyAuthRecordOf = (steps: readonly FilterStep[]): string =>
  steps
    .flatMap(({ early, exception }) => (early ? `${early.namespace}/${early.name}${exception?.mark ?? ""}` : []))
    .join(" ");
