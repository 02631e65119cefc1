// Copies a rule's routes for the requests that are excepted from a direct response, timeout, rewrite or CORS policy,
// since Envoy applies these to a whole route. A gate is the filter that marks such requests:
// operator/src/access/README.md
import {
  defaultIdleMs,
  type FilterList,
  filtersOfRoute,
  mapRouteFilters,
  type RequestFilter,
  type Route,
} from "../../../core/ir/index.ts";
import { createExceptionGate, maxExceptedSettings, skipFlagOfFilter, traitsOf } from "../../../filters/index.ts";

/** Each combination of settings that a request may skip, with the larger ones first. */
export const gateCombinationsOf = (gates: FilterList): readonly FilterList[] =>
  gates
    .reduce<readonly FilterList[]>((all, gate) => [...all, ...all.map((subset) => [...subset, gate])], [[]])
    .slice(1)
    .toSorted((left, right) => right.length - left.length);

/**
 * Makes the copy of a route for the requests that skip these settings. For example, if `/health` is excepted from a
 * rule's `directResponse`, the gate marks such requests, and this copy matches the mark and forwards them. The copy
 * must come before the original.
 */
export const routeCopyForSkips = (skips: FilterList, route: Route): Route => ({
  ...route,
  name: `${route.name} without ${skips.map(({ origin }) => origin?.name).join(" and ")}`,
  match: { ...route.match, marks: [...(route.match.marks ?? []), ...skips.map(skipFlagOfFilter)] },
  skips: [...(route.skips ?? []), ...skips],
});

/**
 * Gives the listener's idle timeout to a route copy that skips the rule's timeout. This is needed because its requests
 * first match the original route, which has the rule's timeout.
 */
export function withListenerIdleTimeout(route: Route, listenerIdleMs: () => number | undefined): Route {
  const { action, skips } = route;
  if (action.kind !== "forward" || !skips?.some(({ config }) => config === "idleTimeout")) return route;
  return { ...route, action: { ...action, listenerIdleTimeoutMs: listenerIdleMs() ?? defaultIdleMs } };
}

const gateOfCors = (filter: RequestFilter): RequestFilter | undefined => {
  const { origin, except } = filter;
  return origin && except && traitsOf(filter).isCors && createExceptionGate({ origin, except }, "cors");
};

/**
 * A route, preceded by its copies for the requests that skip CORS filters. A route with too many such filters is left
 * unchanged, and is rejected when it is built.
 */
export function withCorsCopies(route: Route): readonly Route[] {
  const all = filtersOfRoute(route).flatMap((filter) => gateOfCors(filter) ?? []);
  const gates = [...new Map(all.map((gate) => [skipFlagOfFilter(gate), gate])).values()];
  if (gates.length === 0 || gates.length > maxExceptedSettings) return [route];
  return [
    ...gateCombinationsOf(gates).map((skips) => routeCopyForSkips(skips, withoutCors(skips, route))),
    withoutCors([], route),
  ];
}

/**
 * Removes the CORS filters that have these gates. The others lose their exceptions, since other copies match those
 * requests.
 */
function withoutCors(skips: FilterList, route: Route): Route {
  const kept = <F extends RequestFilter>(list: readonly F[]): readonly F[] =>
    list.flatMap((filter) => {
      const gate = gateOfCors(filter);
      if (gate === undefined) return [filter];
      const copy: F & { except?: unknown } = { ...filter };
      delete copy.except;
      return skips.some((each) => skipFlagOfFilter(each) === skipFlagOfFilter(gate)) ? [] : [copy];
    });
  return mapRouteFilters(route, kept);
}
