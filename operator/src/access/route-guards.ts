// Compares the verdicts on a host's routes, for the requests that a backend may read as those of another route.
import { filtersOfRoute, isClosed, type RequestFilter, type Route, type VirtualHost } from "../core/ir/index.ts";
import { circumstancesOf } from "./effects.ts";
import { choosesClients, isEnvoyFilter, knownFilters, traitsOf } from "../filters/index.ts";
import { whoPasses } from "./verdict.ts";

export type Guard = {
  /** A body limit in bytes, or a text that is equal for equal guards. */
  readonly id: number | string;
  /** Its exceptions on the route. Those by path are left out, since they match no path with a second reading. */
  readonly except: readonly string[];
  readonly choosesClients: boolean;
};

/** Everything that a route has in order to reject or throttle requests. */
export type Guards = {
  /** The guards that some of a route's requests pass. */
  readonly some: readonly Guard[];
  /** The guards that all of a route's requests pass. Undefined if it lets no request through. */
  readonly all: readonly Guard[] | undefined;
  /** Whether these guards refuse strangers. */
  readonly isGuarded: boolean;
};

/**
 * Whether every request of the first route passes all guards of the second. If so, a request that is meant for the
 * second route misses no guard by taking the first.
 */
export const satisfies = ({ all: given }: Guards, { some: wanted }: Pick<Guards, "some">): boolean =>
  given === undefined || wanted.every((guard) => enforces(given, guard));

/** Whether a client whom the second route refuses may get through the first. */
export const admitsOthers = (own: Guards, { some }: Guards): boolean =>
  !satisfies(own, { some: some.filter((guard) => guard.choosesClients) });

const enforces = (given: readonly Guard[], wanted: Guard): boolean =>
  given.some(
    ({ id, except }) =>
      (typeof id === "number" && typeof wanted.id === "number" ? id <= wanted.id : id === wanted.id) &&
      except.every((entry) => wanted.except.includes(entry)),
  );

/** The guards of each route of a host. None if they cannot differ, and each path has one rule. */
export function guardsOfRoutes(host: VirtualHost): readonly { readonly route: Route; readonly guards: Guards }[] {
  const { routes } = host;
  // The other filters of the listener are the same for all routes.
  const filters = host.filters?.filter(({ except }) => except?.some(({ isByRoute }) => isByRoute)) ?? [];
  if (filters.length === 0 && !host.ignoresCase && !routes.some(mayHaveGuards)) return [];
  const overridden = [...new Set(routes.flatMap(({ overrides = [] }) => overrides.map(({ extension }) => extension)))];
  return routes.map((route) => ({ route, guards: guardsOf(route, filters, overridden) }));
}

/**
 * `overridden` names the extensions that any route of the host overrides. Each configuration of these counts as a guard,
 * since it may be the stricter one.
 */
function guardsOf(route: Route, filters: readonly RequestFilter[], overridden: readonly string[]): Guards {
  const { action, overrides } = route;
  // A route that only answers errors counts as a guard: an invalid guard may be the cause, and a `directResponse` with
  // an error keeps clients out too.
  if (isClosed(action))
    return { some: [{ id: "closed", except: [], choosesClients: true }], all: undefined, isGuarded: true };
  const ofModules = overridden.map((name): Guard => {
    const override = overrides?.find(({ extension }) => extension === name);
    return { id: JSON.stringify([name, override?.filterName, override?.config]), except: [], choosesClients: false };
  });
  const verdicts = whoPasses(route, {
    filters,
    besides: () => [],
    circumstancesOf: () => circumstancesOf(undefined, {}),
  });
  const ways = verdicts.map(({ passed }) => [
    ...ofModules,
    ...passed.flatMap(({ filter, effect }) => (filter ? identify(filter, effect !== "changes") : [])),
  ]);
  const some = ways.flat();
  return {
    some,
    all: some.filter((guard) => ways.every((guards) => enforces(guards, guard))),
    isGuarded: verdicts.every(({ access }) => access === "guarded"),
  };
}

/** The guards of a listener that except some routes by name. They still apply to the paths that no route takes. */
export const guardsOfRest = ({ filters = [] }: VirtualHost): readonly Guard[] =>
  filters.filter(({ except }) => except?.some(({ routes }) => routes)).flatMap((filter) => identify(filter, true));

function identify(filter: RequestFilter, mayRefuse: boolean): readonly Guard[] {
  const traits = traitsOf(filter);
  if (!(traits.isGuard ?? traits.restricts ?? traits.limitsBody)) return [];
  const { origin, except: entries = [] } = filter;
  const id =
    traits.limitsBody && isEnvoyFilter(filter)
      ? knownFilters.get(filter.filter)?.prepare(filter.config.value).maxBodyBytes
      : origin
        ? `${origin.namespace}/${origin.name}`
        : JSON.stringify(filter);
  const except = entries.flatMap((entry) => ((entry.path ?? entry.unless) ? [] : JSON.stringify(entry)));
  return id === undefined ? [] : [{ id, except, choosesClients: mayRefuse && choosesClients(traits) }];
}

/** A quick test for whether a route may have guards, which spares most hosts the full comparison. */
export const mayHaveGuards = (route: Route): boolean =>
  isClosed(route.action) || route.overrides !== undefined || filtersOfRoute(route).length > 0;
