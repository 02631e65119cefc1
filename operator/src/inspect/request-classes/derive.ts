// Derives the request classes that `diff` and `exposure` report. A class is a set of requests that share one route in
// the old configuration, one route in the new one, and the same filter exceptions in each.
import { resourceUseKey, virtualHostKey } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import { CannotSay } from "../../core/replay/index.ts";
import { holdsForSample } from "../../core/conditions/index.ts";
import { originToRef, routeKeyOf } from "../explain/index.ts";
import { endpointSelection, upstreamCertificateOf } from "./backends.ts";
import {
  all,
  always,
  any,
  findRequest,
  not,
  type RequestCondition,
  type RequestSpace,
  type SampleRequest,
} from "./condition.ts";
import type { Configuration } from "./configuration.ts";
import { classesWithRegroupedCounters, rateLimitsOf, withRegroupedCounter } from "./rate-limit-counters.ts";
import type { RequestOutcome } from "./outcome.ts";
import { filtersOfChain, type OutcomeCase } from "./rule-outcomes.ts";
import { indexRoutes } from "./overlaps.ts";
import { requestsWithOtherOutcome } from "./policies.ts";
import { type ConditionalRoute, conditionalRoutesOfHost, type DecodedTables } from "./routes.ts";
import { type HostComparison, listenerHostsOf, mapPair, type Pair, pairListeners } from "./listener-hosts.ts";
import { requestSpaces } from "./space.ts";

export type RequestClass = HostComparison & {
  readonly kind: "class";
  /** The exact set of requests. */
  readonly when: RequestCondition;
  /** The set in the user's own terms. It may have more requests than `when`. */
  readonly shown: RequestCondition;
  /** The part of `when` that contains the sample request. */
  readonly core: RequestCondition;
  readonly sample: SampleRequest;
  readonly space: RequestSpace;
  /** Set if hardly any client sends such requests. */
  readonly isUnusual: boolean;
  readonly routes: Pair<ConditionalRoute>;
  /** All routes of the host, in each configuration. */
  readonly siblings: Pair<readonly ConditionalRoute[]>;
  readonly outcomes: Pair<RequestOutcome>;
  /** The origins that CORS allows on each side. */
  readonly origins: Pair<readonly string[]>;
};

/** Requests for a host that could not be divided into classes. */
export type UndecidedClass = HostComparison & {
  readonly kind: "undecided";
  readonly reason: string;
  readonly when: RequestCondition;
  readonly shown: RequestCondition;
  readonly outcomes: readonly RequestOutcome[];
};

export type Derivation = {
  readonly classes: readonly (RequestClass | UndecidedClass)[];
  /** How many sets of requests were searched, as a measure of work. */
  readonly searches: number;
};

/** The maximum number of sets of requests that are searched for one host. */
const maxSearches = 100_000;

/** The classes of requests that the two configurations handle differently. `renamed` is as for `pairListeners`. */
export function deriveChangedClasses(
  before: Configuration,
  after: Configuration,
  renamed?: ReadonlyMap<string, string>,
): Derivation {
  const usersOfChanged = usersOfChangedBackends(before, after);
  const isHostUnchanged = ({ selected }: HostComparison) =>
    deepEqual(
      ...mapPair(selected, (each) => {
        const { listener, chain, host } = each;
        const chainFilterIds = filtersOfChain(each).map(({ id }) => id);
        return [host, chain?.http && true, chain?.tcp, chain?.tls && true, listener?.udp, chainFilterIds];
      }),
    ) &&
    !selected.some(({ host, chain }) =>
      host ? usersOfChanged.has(virtualHostKey(host.routeTable, host.host)) : !chain?.http && usersOfChanged.size > 0,
    );
  const hostComparisons = pairListeners(before, after, renamed).values().flatMap(listenerHostsOf);
  const { same = [], other = [] } = Object.groupBy(hostComparisons, (hostComparison) =>
    isHostUnchanged(hostComparison) ? "same" : "other",
  );
  const { classes, searches } = partitionHosts(other);
  const regroupedClasses = classesWithRegroupedCounters(classes, same);
  return {
    searches,
    classes: classes.flatMap((each): Derivation["classes"] => {
      const [oldItem, newItem] = each.outcomes;
      if (oldItem === undefined || newItem === undefined) return [each];
      if (regroupedClasses.has(each)) return [{ ...each, outcomes: [oldItem, withRegroupedCounter(newItem)] }];
      return oldItem.id === newItem.id ? [] : [each];
    }),
  };
}

/** The classes of requests that Gateways serve: those that differ from a configuration without any. */
export function deriveServedClasses(configuration: Configuration): Derivation {
  const hostComparisons = pairListeners(undefined, configuration).values().flatMap(listenerHostsOf);
  return partitionHosts(
    hostComparisons.filter(
      ({ listenerHost }) => listenerHost.gateway !== undefined && listenerHost.serverName === undefined,
    ),
  );
}

/**
 * The keys of the hosts and listeners that use a backend whose settings or endpoints may have changed under the same
 * cluster name.
 */
function usersOfChangedBackends(before: Configuration, after: Configuration): ReadonlySet<string> {
  const changed = [...after.ir.clusters.keys()].filter((name) => {
    const [oldItem, newItem] = [before.ir.clusters.get(name), after.ir.clusters.get(name)];
    if (oldItem === undefined || newItem === undefined) return false;
    const ref = originToRef(newItem.origin);
    // The weights in a route's own cluster are not part of the cluster.
    if (routeKeyOf(ref) !== "" || !deepEqual(oldItem, newItem)) return true;
    if (upstreamCertificateOf(before, oldItem) !== upstreamCertificateOf(after, newItem)) return true;
    return !deepEqual(endpointSelection(before, name, ref), endpointSelection(after, name, ref));
  });
  const proxies = new Set([...after.ir.listeners.keys()].flatMap((key) => after.ir.listeners.get(key)?.proxy ?? []));
  return new Set(
    changed.flatMap((name) =>
      [...proxies].flatMap((proxy) => [...(after.ir.clusterUses.get(resourceUseKey(proxy, name)) ?? [])]),
    ),
  );
}

function partitionHosts(hostComparisons: Iterable<HostComparison>): Derivation {
  const tables: DecodedTables = new Map();
  const classes: (RequestClass | UndecidedClass)[] = [];
  let searches = 0;
  for (const hostComparison of hostComparisons) {
    const partitioner = createPartitioner(hostComparison);
    try {
      partitioner.run(tables);
    } catch (error) {
      if (!(error instanceof CannotSay)) throw error;
      classes.push({
        ...hostComparison,
        kind: "undecided",
        reason: error.message,
        when: always,
        shown: always,
        outcomes: [],
      });
    }
    for (const each of partitioner.classes()) classes.push(each);
    searches += partitioner.searches();
  }
  return { classes, searches };
}

const isBuiltInRefusal = ({ isAdded }: ConditionalRoute, { outcome }: OutcomeCase): boolean =>
  isAdded && outcome.rule === undefined;

/**
 * Finds a sample request for `when`, and prefers one that also meets `shown`: a policy denies its paths
 * case-insensitively, so the first one found may have another case. `isShown` is false if no request or only such a
 * variant exists.
 */
function findUsualSample(when: RequestCondition, shown: RequestCondition, space: RequestSpace) {
  const first = findRequest(when, space);
  const isOtherCase = first !== undefined && /[A-Z]/.test(String(first.get("path"))) && !holdsForSample(shown, first);
  const asShown = isOtherCase ? findRequest(all([when, shown]), space) : first;
  return { usual: asShown ?? first, isShown: asShown !== undefined };
}

function createPartitioner(hostComparison: HostComparison) {
  const spaces = requestSpaces(hostComparison);
  const classesByKey = new Map<string, RequestClass | UndecidedClass>();
  let searches = 0;

  function run(tables: DecodedTables): void {
    const siblings = mapPair(hostComparison.selected, (each) =>
      conditionalRoutesOfHost(each, hostComparison.listenerHost, spaces.all, tables),
    );
    const indexes = mapPair(siblings, indexRoutes);
    for (const [oldIndex, oldItem] of siblings[0].entries())
      for (const newIndex of indexes[1].near(oldItem.start)) {
        const newItem = siblings[1][newIndex];
        if (
          newItem === undefined ||
          indexes[0].hasEarlier(newItem.key, oldIndex) ||
          indexes[1].hasEarlier(oldItem.key, newIndex)
        )
          continue;
        const start = newItem.start.length > oldItem.start.length ? newItem.start : oldItem.start;
        // For `exposure`, which has no old configuration, routes for other values of a header do not count as
        // overlapping. A request that repeats the header can match them too, but that matters only to a comparison.
        const exactValuesOf = hostComparison.selected[0].listener === undefined ? newItem : undefined;
        const precedingOverlaps = () =>
          mapPair([oldIndex, newIndex], (end, side) =>
            indexes[side]
              .near(start, exactValuesOf)
              .flatMap((index) => (index < end ? (siblings[side][index] ?? []) : [])),
          ).flat();
        for (const before of oldItem.outcomes)
          for (const after of newItem.outcomes)
            if (before.outcome.id !== after.outcome.id || rateLimitsOf(after.outcome).length > 0)
              addClass([oldItem, newItem], [before, after], precedingOverlaps(), siblings);
      }
  }

  function addClass(
    routes: Pair<ConditionalRoute>,
    cases: Pair<OutcomeCase>,
    precedingOverlaps: readonly ConditionalRoute[],
    siblings: RequestClass["siblings"],
  ): void {
    const routesAndCases = [...routes, ...cases];
    const outcomes = mapPair(cases, ({ outcome }) => outcome);
    const differing = outcomes[0].id === outcomes[1].id ? always : requestsWithOtherOutcome(outcomes);
    const when = all([
      ...routesAndCases.map((each) => each.when),
      differing,
      ...precedingOverlaps.map((other) => not(other.when)),
    ]);
    // All requests that one of our generated routes refuses form one class, whichever rules would otherwise take them.
    const refusingSide = routes.findIndex((route, side) => cases[side] && isBuiltInRefusal(route, cases[side]));
    const key = JSON.stringify(
      refusingSide === -1
        ? [routes.map(({ name, shown }) => [name, shown]), cases.map(({ shown, outcome }) => [shown, outcome.id])]
        : [refusingSide, routes[refusingSide]?.name],
    );
    const existingClass = classesByKey.get(key);
    if (
      existingClass !== undefined &&
      (existingClass.kind === "undecided" || !existingClass.isUnusual || refusingSide !== -1)
    )
      return void classesByKey.set(key, { ...existingClass, when: any([when, existingClass.when]) });
    if (++searches > maxSearches) throw new CannotSay(`more than ${maxSearches} combinations of routes for one host`);
    const shown = all([
      ...routesAndCases.map((each) => each.shown),
      ...precedingOverlaps.filter(({ isAdded }) => !isAdded).map((other) => not(other.shown)),
    ]);
    const classFields = {
      ...hostComparison,
      when: existingClass ? any([when, existingClass.when]) : when,
      shown,
      outcomes,
    };
    try {
      const { usual, isShown } = findUsualSample(when, shown, spaces.usual);
      const sample = usual ?? findRequest(when, spaces.all);
      if (sample === undefined) return;
      const isUnusual =
        !isShown ||
        hostComparison.listenerHost.serverName !== undefined ||
        routes.some(({ isAdded }) => isAdded) ||
        cases.some((outcome) => outcome.isPreflight === true || outcome.isUnusual);
      const origins = mapPair(cases, (outcome) => outcome.origins ?? []);
      const space = usual ? spaces.usual : spaces.all;
      classesByKey.set(key, {
        ...classFields,
        kind: "class",
        core: when,
        sample,
        space,
        isUnusual,
        routes,
        siblings,
        origins,
      });
    } catch (error) {
      if (!(error instanceof CannotSay)) throw error;
      classesByKey.set(key, { ...classFields, kind: "undecided", reason: error.message });
    }
  }

  return { run, classes: () => classesByKey.values(), searches: () => searches };
}
