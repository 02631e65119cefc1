import { filtersOfRoute, isClosed, type RequestFilter, type Route } from "../../core/ir/index.ts";
import { isEnvoyFilter, traitsOf } from "../../filters/index.ts";
import { knownFilters } from "../extension/index.ts";
import { filtersOfBackends, filtersOfRule } from "../filters/index.ts";

/** Identifies a guard: a body limit in bytes, or a text that is equal for equal guards. */
type Guard = number | string;

/** Everything that a route has in order to reject or throttle requests. */
export type Guards = {
  /** The guards that some of a route's requests pass. */
  readonly some: readonly Guard[];
  /** The guards that all of a route's requests pass. Undefined if it lets no request through. */
  readonly all: readonly Guard[] | undefined;
};

/**
 * Whether every request of the first route passes all guards of the second. If so, a request that is meant for the
 * second route misses no guard by taking the first.
 */
export const satisfies = ({ all: given }: Guards, { some: wanted }: Guards): boolean =>
  given === undefined || wanted.every((guard) => enforces(given, guard));

const enforces = (given: readonly Guard[], wanted: Guard): boolean =>
  typeof wanted === "string"
    ? given.includes(wanted)
    : given.some((guard) => typeof guard === "number" && guard <= wanted);

/**
 * The guards of a route. `overridden` names the extensions that any route of the host overrides. Each configuration of
 * these counts as a guard, since it may be the stricter one.
 */
export function guardsOf(route: Route, overridden: readonly string[]): Guards {
  const { action, overrides } = route;
  // A route that only answers errors counts as a guard: an invalid guard may be the cause, and a `directResponse` with
  // an error keeps clients out too.
  if (isClosed(action)) return { some: ["closed"], all: undefined };
  const own = [
    ...filtersOfRule(route).flatMap(identify),
    ...overridden.map((name) => {
      const override = overrides?.find(({ extension }) => extension === name);
      return JSON.stringify([name, override?.filterName, override?.config]);
    }),
  ];
  const ofBackends = filtersOfBackends(route).map((filters) => filters.flatMap(identify));
  const shared = ofBackends.flat().filter((guard) => ofBackends.every((guards) => enforces(guards, guard)));
  return { some: [...own, ...ofBackends.flat()], all: [...own, ...shared] };
}

function identify(filter: RequestFilter): readonly Guard[] {
  const { isGuard, restricts, limitsBody } = traitsOf(filter);
  if (limitsBody && isEnvoyFilter(filter) && filter.except === undefined)
    return [knownFilters.get(filter.filter)?.prepare(filter.config.value).maxBodyBytes ?? []].flat();
  if (!(isGuard ?? restricts ?? limitsBody)) return [];
  const { origin } = filter;
  return [origin ? `${origin.namespace}/${origin.name}` : JSON.stringify(filter)];
}

/** A quick test for whether a route may have guards, which spares most hosts the full comparison. */
export const mayHaveGuards = (route: Route): boolean =>
  isClosed(route.action) || route.overrides !== undefined || filtersOfRoute(route).length > 0;
