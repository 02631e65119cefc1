import { ConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/set_metadata/v3/set_metadata_pb";
import {
  type BackendFilters,
  filtersAfter,
  filtersBefore,
  filtersOfBackend,
  filtersOfRoute,
  filtersOfRule,
  owners,
  type RequestFilter,
  type Route,
  sequenceOf,
  type VirtualHost,
  type Way,
  wayOf,
} from "../../core/ir/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { doNothing, merged } from "./chain.ts";
import { onCountingRoute } from "./counting-route.ts";
import { lockingSteps, needsLocks, recheckOf } from "./exceptions.ts";
import { chooseRoute, corsOfListener, type Layout, ownEntries } from "./layout.ts";
import {
  extensionGate,
  gateName,
  isOf,
  keepsPath,
  markOf,
  maxExceptedSettings,
  mayReroute,
  type NamedFilter,
  traitsOf,
  treatsUpgradesApart,
} from "../../filters/index.ts";
import { foreignCookies, withoutRepeatedLogins } from "./logins.ts";
import { readingFlags } from "./route-flags.ts";
import { excessOf, inFirstGates, inLists, inListsOfListener, inSlots } from "./sections.ts";
import type { FilterStep } from "./step.ts";
import { backendFiltersOf, hasOwnEntry, stepsOf, stepsOfListener } from "./steps.ts";

/** This many filters without exceptions always fit, since none takes more than six slots, or counts in more than two buckets. */
const alwaysFit = 6;

/**
 * Puts the filters of routes into lists. It uses slots instead if a request may
 * change its route, or if some requests skip a filter. `hasBackstops` says whether the entry for listeners has any.
 */
export function currentLayout(host: VirtualHost, hasBackstops = true): Layout {
  // A request also changes its route when it leaves the temporary one that gives a listener's filter its buffer.
  const reroutes = mayReroute(host) || (host.filters ?? []).some(needsBuffer);
  const counting = reroutes ? countingLimits(host.filters ?? []) : [];
  const countingCluster = counting[0]?.servers?.[0]?.cluster;
  const stepsOfHost = (filters: readonly RequestFilter[]) =>
    stepsOfListener(
      filters.filter((filter) => !isFirstGate(filter)),
      (steps, filter) => (counting.includes(filter) ? onCountingRoute(steps) : steps),
    );
  const needsSlots = (steps: readonly FilterStep[]) =>
    reroutes || steps.some(({ forUpgrades, exception }) => forUpgrades ?? exception);
  const place = (steps: readonly FilterStep[]) => (needsSlots(steps) ? inSlots(steps) : inLists(steps));
  const { filters: ofHost = [] } = host;
  const stepsOfShare = sharesOf(host, reroutes);
  const hostExcess = ofHost.length > alwaysFit ? excessOf(stepsOfListener(ofHost), false) : undefined;
  const ofListener = (steps: readonly FilterStep[], marks: readonly FilterStep[]) =>
    inListsOfListener(reroutes ? choosingRoute(steps, marks) : [...steps, ...marks], hasBackstops);
  const ofUpgrades = host.filters?.some(treatsUpgradesApart) && stepsOfHost(host.filters).map(asForUpgrades);
  // The temporary route of an upgrade has no flags, so the upgrade leaves it before a step reads them.
  const toOwnRoute = (filters: readonly RequestFilter[]) =>
    readingFlags(filters).map(() => ({ filters: [markFiltered, chooseRoute] }));
  const gates = ofHost.filter(isFirstGate);
  return {
    listener: (filters) =>
      merged(
        inFirstGates(stepsOfListener(gates)),
        corsOfListener(filters),
        ofListener(stepsOfHost(filters), markIfBuffered(filters)),
      ),
    ...(countingCluster !== undefined && { countingCluster }),
    ...(ofUpgrades && {
      forUpgrades: merged(
        inFirstGates([...toOwnRoute(gates), ...stepsOfListener(gates)]),
        ofListener([...toOwnRoute(ofHost), ...ofUpgrades], [{ filters: [markFiltered] }]),
      ).configs,
    }),
    route: (route, first) =>
      merged(ownEntries(filtersOfRule(route)), place(isByShare(route) ? [] : stepsOfShare(route, first))),
    share: (route, first, backend) =>
      merged(ownEntries(filtersOfBackend(backend)), place(isByShare(route) ? stepsOfShare(route, first, backend) : [])),
    excess: (route, first) => {
      if (hostExcess !== undefined) return `the listener and its Gateway have ${hostExcess}`;
      const filters = filtersOfRoute(route);
      // Translation has turned these exceptions into copies of the route, unless there were too many.
      if (filters.some((filter) => filter.except && hasOwnEntry(filter)))
        return `the rule and its backends have more than ${maxExceptedSettings} CORS filters with exceptions`;
      if (filters.length <= alwaysFit && ![...ofHost, ...filters].some(({ except }) => except)) return undefined;
      const shares = [undefined, ...backendFiltersOf(route)].map((backend) => stepsOfShare(route, first, backend));
      const [excess] = shares.flatMap((steps) => excessOf(steps, needsSlots(steps)) ?? []);
      return excess && `the rule, a backendRef and its Service together have ${excess}`;
    },
    reroutes,
  };
}

const isFirstGate = (filter: RequestFilter): boolean => isOf(extensionGate, filter) && filter.config.isFirst;

/**
 * The global limits of a listener that run while a request's route is not final. Envoy skips such a limit unless the
 * route has a backend, so they get a temporary route.
 */
function countingLimits(filters: readonly RequestFilter[]): readonly RequestFilter[] {
  const isGlobal = (filter: RequestFilter) => traitsOf(filter).limit === "global";
  const end = filters.findLastIndex((filter) => !isGlobal(filter));
  return filters.filter((filter, index) => index < end && isGlobal(filter));
}

/** Adds `marks` and a step that selects the route again. They come before the last steps, if those need a backend. */
function choosingRoute(steps: readonly FilterStep[], marks: readonly FilterStep[]): readonly FilterStep[] {
  const end = steps.findLastIndex(({ needsBackend }) => !needsBackend) + 1;
  return steps.toSpliced(end, 0, ...marks, { filters: [chooseRoute] });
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
    const way = wayOf(host, route, backend);
    const stepsIn = (owner: keyof Way) => stepsOf(withoutRepeatedLogins(way[owner], filtersBefore(way, owner)));
    const removal = removalOf(filtersAfter(way, "listener"));
    const all = sequenceOf(way).filter((each) => concerns(route, each));
    return [
      ...(removal.length > 0 ? [{ filters: removal }] : []),
      ...owners.flatMap((owner) => {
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

/** A gate is among the filters of the host, but belongs to some of its routes. */
const concerns = ({ skips = [] }: Route, filter: RequestFilter): boolean =>
  filter.filter !== gateName || skips.some((gate) => markOf(gate) === markOf(filter));

/** Checks the exceptions of guards again, where a later filter or an extension may have changed the path, the method or the route. */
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

/**
 * A step as it runs for upgrades. A route cannot remove a filter from its host's list, only replace it by one of the
 * same name. So each filter that upgrades skip is replaced by one that does nothing.
 */
function asForUpgrades(step: FilterStep): FilterStep {
  const { filters, forUpgrades = filters } = step;
  const skipped = filters.filter(({ name }) => !forUpgrades.some((filter) => filter.name === name));
  return { ...step, filters: [...skipped.map(({ name }) => doNothing(name)), ...forUpgrades] };
}

/** The namespace and key of metadata that an upgrade or a buffered request has once it has passed the filters of its listener. */
export const filteredMark = { namespace: "gatewright.listener", key: "passed" } as const;

/**
 * A last step for a listener whose filters need a buffer. It marks the request, which then no longer matches the
 * temporary route that gave it the buffer.
 */
const markIfBuffered = (filters: readonly RequestFilter[]): readonly FilterStep[] =>
  filters.some(needsBuffer) ? [{ filters: [markFiltered] }] : [];

const needsBuffer = (filter: RequestFilter): boolean => traitsOf(filter).bufferBytes !== undefined;

const markFiltered: NamedFilter = {
  name: "gatewright.passed",
  typedConfig: packAny(ConfigSchema, {
    metadata: [
      { metadataNamespace: filteredMark.namespace, value: { [filteredMark.key]: true }, allowOverwrite: true },
    ],
  }),
};
