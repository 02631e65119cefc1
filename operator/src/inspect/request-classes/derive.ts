// Derives the classes of requests. A class is a set of requests that share one route in the old configuration, one
// route in the new configuration, and the same exceptions in each.
import { useKey, virtualHostKey } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import { CannotSay } from "../../core/replay/index.ts";
import { holds } from "../../core/conditions/index.ts";
import { refOf, routeKeyOf } from "../explain/index.ts";
import { certificateOf, selectionOf } from "./backends.ts";
import { all, always, any, type Condition, findRequest, not, type Sample, type Space } from "./condition.ts";
import type { Configuration } from "./configuration.ts";
import { limitsOf, recounted, withOtherCount } from "./counts.ts";
import type { Handling } from "./handling.ts";
import { filtersOfChain, type Outcome } from "./outcomes.ts";
import { indexRoutes } from "./overlaps.ts";
import { affected } from "./policies.ts";
import { type DecodedTables, type Route, routesAt } from "./routes.ts";
import { type Location, mapPair, type Pair, portsOf, sitesOf } from "./sites.ts";
import { spacesOf } from "./space.ts";

export type RequestClass = Location & {
  readonly kind: "class";
  /** The exact set of requests. */
  readonly when: Condition;
  /** The set in the user's own terms. It may have more requests than `when`. */
  readonly shown: Condition;
  /** The part of `when` that contains the sample request. */
  readonly core: Condition;
  readonly sample: Sample;
  readonly space: Space;
  /** Set if hardly any client sends such requests. */
  readonly isUnusual: boolean;
  readonly routes: Pair<Route>;
  /** All routes of the site. */
  readonly siblings: Pair<readonly Route[]>;
  readonly handlings: Pair<Handling>;
  /** The origins that CORS allows on each side. */
  readonly origins: Pair<readonly string[]>;
};

/** Requests of a site that could not be divided. */
export type Undecided = Location & {
  readonly kind: "undecided";
  readonly reason: string;
  readonly when: Condition;
  readonly shown: Condition;
  readonly handlings: readonly Handling[];
};

export type Derivation = {
  readonly classes: readonly (RequestClass | Undecided)[];
  /** How many sets of requests were searched, as a measure of work. */
  readonly searches: number;
};

/** The maximum number of sets of requests that are searched for one host. */
export const maxSearches = 100_000;

/** The classes of requests that the two configurations handle differently. `renamed` is as for `portsOf`. */
export function deriveChanges(
  before: Configuration,
  after: Configuration,
  renamed?: ReadonlyMap<string, string>,
): Derivation {
  const touched = usersOfChangedBackends(before, after);
  const isSame = ({ entrances }: Location) =>
    deepEqual(
      ...mapPair(entrances, (each) => {
        const { listener, chain, host } = each;
        const program = filtersOfChain(each).map(({ id }) => id);
        return [host, chain?.http && true, chain?.tcp, chain?.tls && true, listener?.udp, program];
      }),
    ) &&
    !entrances.some(({ host, chain }) =>
      host ? touched.has(virtualHostKey(host.routeTable, host.host)) : !chain?.http && touched.size > 0,
    );
  const locations = portsOf(before, after, renamed).values().flatMap(sitesOf);
  const { same = [], other = [] } = Object.groupBy(locations, (location) => (isSame(location) ? "same" : "other"));
  const { classes, searches } = derive(other);
  const moved = recounted(classes, same);
  return {
    searches,
    classes: classes.flatMap((each): Derivation["classes"] => {
      const [earlier, later] = each.handlings;
      if (earlier === undefined || later === undefined) return [each];
      if (moved.has(each)) return [{ ...each, handlings: [earlier, withOtherCount(later)] }];
      return earlier.id === later.id ? [] : [each];
    }),
  };
}

/** The classes of requests that Gateways serve: those that differ from a configuration without any. */
export function deriveServed(configuration: Configuration): Derivation {
  const locations = portsOf(undefined, configuration).values().flatMap(sitesOf);
  return derive(locations.filter(({ site }) => site.gateway !== undefined && site.serverName === undefined));
}

/** The keys of the hosts and listeners whose backends may differ although their names do not. */
function usersOfChangedBackends(before: Configuration, after: Configuration): ReadonlySet<string> {
  const changed = [...after.ir.clusters.keys()].filter((name) => {
    const [earlier, later] = [before.ir.clusters.get(name), after.ir.clusters.get(name)];
    if (earlier === undefined || later === undefined) return false;
    const ref = refOf(later.origin);
    // The weights in a route's own cluster are not part of the cluster.
    if (routeKeyOf(ref) !== "" || !deepEqual(earlier, later)) return true;
    if (certificateOf(before, earlier) !== certificateOf(after, later)) return true;
    return !deepEqual(selectionOf(before, name, ref), selectionOf(after, name, ref));
  });
  const proxies = new Set([...after.ir.listeners.keys()].flatMap((key) => after.ir.listeners.get(key)?.proxy ?? []));
  return new Set(
    changed.flatMap((name) =>
      [...proxies].flatMap((proxy) => [...(after.ir.clusterUses.get(useKey(proxy, name)) ?? [])]),
    ),
  );
}

function derive(locations: Iterable<Location>): Derivation {
  const tables: DecodedTables = new Map();
  const classes: (RequestClass | Undecided)[] = [];
  let searches = 0;
  for (const location of locations) {
    const division = createDivision(location);
    try {
      division.run(tables);
    } catch (error) {
      if (!(error instanceof CannotSay)) throw error;
      classes.push({
        ...location,
        kind: "undecided",
        reason: error.message,
        when: always,
        shown: always,
        handlings: [],
      });
    }
    for (const each of division.classes()) classes.push(each);
    searches += division.searches();
  }
  return { classes, searches };
}

const isRefusal = ({ isAdded }: Route, { handling }: Outcome): boolean => isAdded && handling.rule === undefined;

/** A policy denies its paths case-insensitively, although only one spelling is shown. We prefer a request with that one. */
function usualRequestOf(when: Condition, shown: Condition, space: Space) {
  const first = findRequest(when, space);
  const isOtherCase = first !== undefined && /[A-Z]/.test(String(first.get("path"))) && !holds(shown, first);
  const asShown = isOtherCase ? findRequest(all([when, shown]), space) : first;
  return { usual: asShown ?? first, isShown: asShown !== undefined };
}

function createDivision(location: Location) {
  const spaces = spacesOf(location);
  const found = new Map<string, RequestClass | Undecided>();
  let searches = 0;

  function run(tables: DecodedTables): void {
    const siblings = mapPair(location.entrances, (each) => routesAt(each, location.site, spaces.all, tables));
    const indexes = mapPair(siblings, indexRoutes);
    for (const [at, earlier] of siblings[0].entries())
      for (const to of indexes[1].near(earlier.start)) {
        const later = siblings[1][to];
        if (later === undefined || indexes[0].hasEarlier(later.key, at) || indexes[1].hasEarlier(earlier.key, to))
          continue;
        const start = later.start.length > earlier.start.length ? later.start : earlier.start;
        // A request that repeats a header can match rules for several values. That matters only to a comparison.
        const beside = location.entrances[0].listener === undefined ? later : undefined;
        const rivals = () =>
          mapPair([at, to], (end, side) =>
            indexes[side].near(start, beside).flatMap((index) => (index < end ? (siblings[side][index] ?? []) : [])),
          ).flat();
        for (const before of earlier.outcomes)
          for (const after of later.outcomes)
            if (before.handling.id !== after.handling.id || limitsOf(after.handling).length > 0)
              add([earlier, later], [before, after], rivals(), siblings);
      }
  }

  function add(
    routes: Pair<Route>,
    outcomes: Pair<Outcome>,
    rivals: readonly Route[],
    siblings: RequestClass["siblings"],
  ): void {
    const own = [...routes, ...outcomes];
    const handlings = mapPair(outcomes, ({ handling }) => handling);
    const differing = handlings[0].id === handlings[1].id ? always : affected(handlings);
    const when = all([...own.map((each) => each.when), differing, ...rivals.map((rival) => not(rival.when))]);
    // All requests that one of our generated routes refuses form one class, whichever rules would otherwise take them.
    const refusing = routes.findIndex((route, side) => outcomes[side] && isRefusal(route, outcomes[side]));
    const key = JSON.stringify(
      refusing === -1
        ? [routes.map(({ name, shown }) => [name, shown]), outcomes.map(({ shown, handling }) => [shown, handling.id])]
        : [refusing, routes[refusing]?.name],
    );
    const known = found.get(key);
    if (known !== undefined && (known.kind === "undecided" || !known.isUnusual || refusing !== -1))
      return void found.set(key, { ...known, when: any([when, known.when]) });
    if (++searches > maxSearches) throw new CannotSay(`more than ${maxSearches} combinations of routes for one host`);
    const shown = all([
      ...own.map((each) => each.shown),
      ...rivals.filter(({ isAdded }) => !isAdded).map((rival) => not(rival.shown)),
    ]);
    const whole = { ...location, when: known ? any([when, known.when]) : when, shown, handlings };
    try {
      const { usual, isShown } = usualRequestOf(when, shown, spaces.usual);
      const sample = usual ?? findRequest(when, spaces.all);
      if (sample === undefined) return;
      const isUnusual =
        !isShown ||
        location.site.serverName !== undefined ||
        routes.some(({ isAdded }) => isAdded) ||
        outcomes.some((outcome) => outcome.isPreflight === true || outcome.isUnusual);
      const origins = mapPair(outcomes, (outcome) => outcome.origins ?? []);
      const space = usual ? spaces.usual : spaces.all;
      found.set(key, { ...whole, kind: "class", core: when, sample, space, isUnusual, routes, siblings, origins });
    } catch (error) {
      if (!(error instanceof CannotSay)) throw error;
      found.set(key, { ...whole, kind: "undecided", reason: error.message });
    }
  }

  return { run, classes: () => found.values(), searches: () => searches };
}
