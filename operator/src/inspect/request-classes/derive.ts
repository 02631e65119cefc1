// Derives the request classes that `diff` and `exposure` report. A class is a set of requests that share one route in
// the old configuration, one route in the new one, and the same filter exceptions in each.
import { useKey, virtualHostKey } from "../../core/ir/index.ts";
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
import { affectedRequests } from "./policies.ts";
import { type ConditionalRoute, type DecodedTables, routesAt } from "./routes.ts";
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
  /** All routes of the host. */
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
export const maxSearches = 100_000;

/** The classes of requests that the two configurations handle differently. `renamed` is as for `pairListeners`. */
export function deriveChanges(
  before: Configuration,
  after: Configuration,
  renamed?: ReadonlyMap<string, string>,
): Derivation {
  const touched = usersOfChangedBackends(before, after);
  const isSame = ({ selected }: HostComparison) =>
    deepEqual(
      ...mapPair(selected, (each) => {
        const { listener, chain, host } = each;
        const program = filtersOfChain(each).map(({ id }) => id);
        return [host, chain?.http && true, chain?.tcp, chain?.tls && true, listener?.udp, program];
      }),
    ) &&
    !selected.some(({ host, chain }) =>
      host ? touched.has(virtualHostKey(host.routeTable, host.host)) : !chain?.http && touched.size > 0,
    );
  const locations = pairListeners(before, after, renamed).values().flatMap(listenerHostsOf);
  const { same = [], other = [] } = Object.groupBy(locations, (location) => (isSame(location) ? "same" : "other"));
  const { classes, searches } = derive(other);
  const moved = classesWithRegroupedCounters(classes, same);
  return {
    searches,
    classes: classes.flatMap((each): Derivation["classes"] => {
      const [earlier, later] = each.outcomes;
      if (earlier === undefined || later === undefined) return [each];
      if (moved.has(each)) return [{ ...each, outcomes: [earlier, withRegroupedCounter(later)] }];
      return earlier.id === later.id ? [] : [each];
    }),
  };
}

/** The classes of requests that Gateways serve: those that differ from a configuration without any. */
export function deriveServed(configuration: Configuration): Derivation {
  const locations = pairListeners(undefined, configuration).values().flatMap(listenerHostsOf);
  return derive(
    locations.filter(({ listenerHost }) => listenerHost.gateway !== undefined && listenerHost.serverName === undefined),
  );
}

/** The keys of the hosts and listeners whose backends may differ although their names do not. */
function usersOfChangedBackends(before: Configuration, after: Configuration): ReadonlySet<string> {
  const changed = [...after.ir.clusters.keys()].filter((name) => {
    const [earlier, later] = [before.ir.clusters.get(name), after.ir.clusters.get(name)];
    if (earlier === undefined || later === undefined) return false;
    const ref = originToRef(later.origin);
    // The weights in a route's own cluster are not part of the cluster.
    if (routeKeyOf(ref) !== "" || !deepEqual(earlier, later)) return true;
    if (upstreamCertificateOf(before, earlier) !== upstreamCertificateOf(after, later)) return true;
    return !deepEqual(endpointSelection(before, name, ref), endpointSelection(after, name, ref));
  });
  const proxies = new Set([...after.ir.listeners.keys()].flatMap((key) => after.ir.listeners.get(key)?.proxy ?? []));
  return new Set(
    changed.flatMap((name) =>
      [...proxies].flatMap((proxy) => [...(after.ir.clusterUses.get(useKey(proxy, name)) ?? [])]),
    ),
  );
}

function derive(locations: Iterable<HostComparison>): Derivation {
  const tables: DecodedTables = new Map();
  const classes: (RequestClass | UndecidedClass)[] = [];
  let searches = 0;
  for (const location of locations) {
    const partitioner = createPartitioner(location);
    try {
      partitioner.run(tables);
    } catch (error) {
      if (!(error instanceof CannotSay)) throw error;
      classes.push({
        ...location,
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

const isRefusal = ({ isAdded }: ConditionalRoute, { outcome }: OutcomeCase): boolean =>
  isAdded && outcome.rule === undefined;

/** Prefers a request with the spelling that is shown, although a policy denies its paths case-insensitively. */
function usualRequestOf(when: RequestCondition, shown: RequestCondition, space: RequestSpace) {
  const first = findRequest(when, space);
  const isOtherCase = first !== undefined && /[A-Z]/.test(String(first.get("path"))) && !holdsForSample(shown, first);
  const asShown = isOtherCase ? findRequest(all([when, shown]), space) : first;
  return { usual: asShown ?? first, isShown: asShown !== undefined };
}

function createPartitioner(location: HostComparison) {
  const spaces = requestSpaces(location);
  const found = new Map<string, RequestClass | UndecidedClass>();
  let searches = 0;

  function run(tables: DecodedTables): void {
    const siblings = mapPair(location.selected, (each) => routesAt(each, location.listenerHost, spaces.all, tables));
    const indexes = mapPair(siblings, indexRoutes);
    for (const [at, earlier] of siblings[0].entries())
      for (const to of indexes[1].near(earlier.start)) {
        const later = siblings[1][to];
        if (later === undefined || indexes[0].hasEarlier(later.key, at) || indexes[1].hasEarlier(earlier.key, to))
          continue;
        const start = later.start.length > earlier.start.length ? later.start : earlier.start;
        // A request that repeats a header can match rules for several values. That matters only to a comparison.
        const beside = location.selected[0].listener === undefined ? later : undefined;
        const overlapping = () =>
          mapPair([at, to], (end, side) =>
            indexes[side].near(start, beside).flatMap((index) => (index < end ? (siblings[side][index] ?? []) : [])),
          ).flat();
        for (const before of earlier.outcomes)
          for (const after of later.outcomes)
            if (before.outcome.id !== after.outcome.id || rateLimitsOf(after.outcome).length > 0)
              add([earlier, later], [before, after], overlapping(), siblings);
      }
  }

  function add(
    routes: Pair<ConditionalRoute>,
    cases: Pair<OutcomeCase>,
    overlapping: readonly ConditionalRoute[],
    siblings: RequestClass["siblings"],
  ): void {
    const own = [...routes, ...cases];
    const outcomes = mapPair(cases, ({ outcome }) => outcome);
    const differing = outcomes[0].id === outcomes[1].id ? always : affectedRequests(outcomes);
    const when = all([...own.map((each) => each.when), differing, ...overlapping.map((other) => not(other.when))]);
    // All requests that one of our generated routes refuses form one class, whichever rules would otherwise take them.
    const refusing = routes.findIndex((route, side) => cases[side] && isRefusal(route, cases[side]));
    const key = JSON.stringify(
      refusing === -1
        ? [routes.map(({ name, shown }) => [name, shown]), cases.map(({ shown, outcome }) => [shown, outcome.id])]
        : [refusing, routes[refusing]?.name],
    );
    const known = found.get(key);
    if (known !== undefined && (known.kind === "undecided" || !known.isUnusual || refusing !== -1))
      return void found.set(key, { ...known, when: any([when, known.when]) });
    if (++searches > maxSearches) throw new CannotSay(`more than ${maxSearches} combinations of routes for one host`);
    const shown = all([
      ...own.map((each) => each.shown),
      ...overlapping.filter(({ isAdded }) => !isAdded).map((other) => not(other.shown)),
    ]);
    const whole = { ...location, when: known ? any([when, known.when]) : when, shown, outcomes };
    try {
      const { usual, isShown } = usualRequestOf(when, shown, spaces.usual);
      const sample = usual ?? findRequest(when, spaces.all);
      if (sample === undefined) return;
      const isUnusual =
        !isShown ||
        location.listenerHost.serverName !== undefined ||
        routes.some(({ isAdded }) => isAdded) ||
        cases.some((outcome) => outcome.isPreflight === true || outcome.isUnusual);
      const origins = mapPair(cases, (outcome) => outcome.origins ?? []);
      const space = usual ? spaces.usual : spaces.all;
      found.set(key, { ...whole, kind: "class", core: when, sample, space, isUnusual, routes, siblings, origins });
    } catch (error) {
      if (!(error instanceof CannotSay)) throw error;
      found.set(key, { ...whole, kind: "undecided", reason: error.message });
    }
  }

  return { run, classes: () => found.values(), searches: () => searches };
}
