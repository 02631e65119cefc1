// During an upgrade from 0.1.0, open connections keep its filter chain with 42 slots, and the route table that it names. That table has
// today's routes in the form that such a chain reads. docs/adr/0038-earlier-chains-keep-their-tables.md
import { type BackendFilters, filtersOfRule, type RequestFilter } from "../../core/ir/index.ts";
import { merged, type Placed } from "./chain.ts";
import { chooseRoute, type Layout, ownEntries } from "./layout.ts";
import { buildRespond, type NamedFilter } from "../../filters/index.ts";
import { fillSlots, groupsOf } from "./slots.ts";
import type { FilterStep } from "./step.ts";
import { stepsOf as currentStepsOf } from "./steps.ts";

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
  groupsOf(stepsOf(first)).length >= earlierSlots.first.length;

/**
 * Puts filters into the slots of an earlier chain. If they do not fit, requests get 500, as they did in that release.
 */
function fill(
  slots: readonly string[],
  filters: readonly RequestFilter[],
  steps: readonly FilterStep[] = stepsOf(filters),
): Placed {
  const groups = groupsOf(steps);
  if (groups.length > slots.length) return fill(slots, [], [{ filters: [buildRespond({ status: 500 })] }]);
  return merged(ownEntries(filters.filter(({ except }) => !except)), fillSlots(slots, groups, earlyPlace));
}

export const earlierListener = (filters: readonly RequestFilter[]): Placed =>
  fill(earlierSlots.listener, filters, [...stepsOf(filters), { filters: [chooseRoute] }]);

export const earlierRule = (filters: readonly RequestFilter[], first: readonly NamedFilter[]): Placed =>
  fill(earlierSlots.rule, filters, [{ filters: first }, ...stepsOf(filters)]);

export const earlierBackend = ({ first, last }: BackendFilters): Placed =>
  merged(fill(earlierSlots.first.slice(needsEarlyPlace(first) ? 0 : 2), first), fill(earlierSlots.last, last));

export const earlierLayout: Layout = {
  listener: earlierListener,
  route: (route, first) => earlierRule(filtersOfRule(route), first),
  share: (_route, _first, backend) => (backend ? earlierBackend(backend) : merged()),
  reroutes: true,
  isEarlier: true,
};
