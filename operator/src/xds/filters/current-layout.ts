// Places the HTTP filters of a virtual host and its routes in `typed_per_filter_config`. A step (a group of filters)
// goes into a list, which a `filter_chain` filter runs, or into a slot, a composite filter that follows reroutes. A
// share is a weighted backend, and an exception lets some requests skip a filter.
import {
  type BackendFilters,
  type FilterPath,
  filterPathOf,
  filtersAfter,
  filtersBefore,
  filtersInOrder,
  filtersOfBackend,
  filtersOfRoute,
  filtersOfRule,
  listOwners,
  type RequestFilter,
  type Route,
  type VirtualHost,
} from "../../core/ir/index.ts";
import {
  gateName,
  keepsMethods,
  keepsPath,
  maxExceptedSettings,
  mayReroute,
  type NamedFilter,
  skipMarkOfFilter,
} from "../../filters/index.ts";
import { mergePlaced } from "./chain.ts";
import { lockingSteps, needsLocks, recheckOf } from "./exceptions.ts";
import type { FastPath } from "./fast-path.ts";
import { type FilterLayout, ownNameConfigs } from "./layout.ts";
import { listenerLayout, needsBuffer } from "./listener-layout.ts";
import { foreignCookies, withoutRepeatedLogins } from "./logins.ts";
import { alwaysFit, inLists, inSlots, whyTooMany } from "./sections.ts";
import type { FilterStep } from "./step.ts";
import { backendFiltersOf, hasOwnEntry, stepsOf } from "./steps.ts";

/** Uses slots if a request may change its route or skip a filter. `hasBackstops`: see `backstop.ts`. */
export function currentLayout(host: VirtualHost, hasBackstops = true, fast?: FastPath): FilterLayout {
  // A request also changes its route when it leaves the temporary one that gives a listener's filter its buffer.
  const reroutes = mayReroute(host) || (host.filters ?? []).some(needsBuffer);
  const needsSlots = (steps: readonly FilterStep[]) =>
    reroutes || steps.some(({ forUpgrades, exception }) => forUpgrades ?? exception);
  const layOut = (steps: readonly FilterStep[]) => (needsSlots(steps) ? inSlots(steps) : inLists(steps));
  const { filters: hostFilters = [] } = host;
  const stepsOfShare = sharesOf(host, reroutes);
  const layoutOf = (filters: readonly RequestFilter[]) => listenerLayout({ filters, reroutes, hasBackstops, fast });
  const { placed, excess: hostExcess, ...temporaryRoutes } = layoutOf(hostFilters);
  return {
    listener: (filters) => (filters === hostFilters ? placed : layoutOf(filters).placed),
    ...temporaryRoutes,
    route: (route, first) =>
      mergePlaced(ownNameConfigs(filtersOfRule(route)), layOut(isByShare(route) ? [] : stepsOfShare(route, first))),
    share: (route, first, backend) =>
      mergePlaced(
        ownNameConfigs(filtersOfBackend(backend)),
        layOut(isByShare(route) ? stepsOfShare(route, first, backend) : []),
      ),
    excess: (route, first) => {
      if (hostExcess !== undefined) return `the listener and its Gateway have ${hostExcess}`;
      const filters = filtersOfRoute(route);
      // Translation has turned these exceptions into copies of the route, unless there were too many.
      if (filters.some((filter) => filter.except && hasOwnEntry(filter)))
        return `the rule and its backends have more than ${maxExceptedSettings} CORS filters with exceptions`;
      if (filters.length <= alwaysFit && ![...hostFilters, ...filters].some(({ except }) => except)) return undefined;
      const shares = [undefined, ...backendFiltersOf(route)].map((backend) => stepsOfShare(route, first, backend));
      const [excess] = shares.flatMap((steps) => whyTooMany(steps, needsSlots(steps)) ?? []);
      return excess && `the rule, a backendRef and its Service together have ${excess}`;
    },
    retriesByMethod: fast !== undefined && keepsMethods(host),
    reroutes,
  };
}

/**
 * Whether each share (weighted backend) of a route gets a list of its own. That list replaces the route's, so it must
 * have the filters of the rule too.
 */
const isByShare = (route: Route): boolean => backendFiltersOf(route).some((filters) => filters !== undefined);

/**
 * Returns a function that gives the steps for one backend of a route: all that follow the listener's.
 */
function sharesOf(host: VirtualHost, reroutes: boolean) {
  const removalOf = foreignCookies(host);
  return (route: Route, first: readonly NamedFilter[], backend?: BackendFilters): readonly FilterStep[] => {
    const path = filterPathOf(host, route, backend);
    const stepsIn = (owner: keyof FilterPath) =>
      stepsOf(withoutRepeatedLogins(path[owner], filtersBefore(path, owner)));
    const removal = removalOf(filtersAfter(path, "listener"));
    const all = filtersInOrder(path).filter((each) => concerns(route, each));
    return [
      ...(removal.length > 0 ? [{ filters: removal }] : []),
      ...listOwners.flatMap((owner) => {
        if (owner === "listener") return [];
        if (owner !== "rule") return stepsIn(owner);
        const own = stepsIn(owner).map((step) => (route.action.kind === "forward" ? step : asWithoutBackend(step)));
        return [{ filters: first }, ...own];
      }),
      ...rechecksOf(host, all, reroutes),
      ...lockingSteps(all.filter((each) => needsLocks(route, each))),
    ];
  };
}

/** A gate, which marks the requests of an exception, is among the host's filters, but concerns only some routes. */
const concerns = ({ skips = [] }: Route, filter: RequestFilter): boolean =>
  filter.filter !== gateName || skips.some((gate) => skipMarkOfFilter(gate) === skipMarkOfFilter(filter));

/** Checks the exceptions of auth filters again, where a later filter may have changed the path, method or route. */
function rechecksOf(
  { rerouting }: VirtualHost,
  filters: readonly RequestFilter[],
  reroutes: boolean,
): readonly FilterStep[] {
  if (!filters.some(({ except, exceptOnHost }) => except ?? exceptOnHost)) return [];
  const end = rerouting === "early" ? filters.length : filters.findLastIndex((filter) => !keepsPath(filter));
  return filters.filter(({ exceptOnHost }, at) => at < end || (reroutes && exceptOnHost)).flatMap(recheckOf);
}

const asWithoutBackend = (step: FilterStep): FilterStep => ({ ...step, filters: step.withoutBackend ?? step.filters });
