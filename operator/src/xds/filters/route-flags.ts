// Lets named routes skip a listener's filter (an exception). A listener's filters cannot see which route takes a
// request. So a route has a flag in its metadata for each exception that depends on it, and the listener's first step
// copies the flags of the request's route to the filter state. If the request later gets another route,
// `recheckExceptionSteps` refuses it there.
import { appliesToRule, isSameRule, type Origin, type RequestFilter, type Route } from "../../core/ir/index.ts";
import {
  buildSetFilterState,
  exceptionFlagOf,
  flagOfBypass,
  routeFlagsNamespace,
  skipFlagPrefix,
} from "../../filters/index.ts";
import type { FilterStep } from "./step.ts";

/** Each flag, with a test for the rules whose routes have it. */
const routeFlagsIn = (filters: readonly RequestFilter[]) =>
  filters
    .flatMap(({ except = [] }) => except.filter(({ isByRoute }) => isByRoute))
    .flatMap((entry) => [
      {
        flag: exceptionFlagOf(entry),
        isOn: (rule: Origin) => appliesToRule(entry, rule) === (entry.routes !== undefined),
      },
      ...(entry.detours ?? []).map((each) => ({
        flag: flagOfBypass(each),
        isOn: (rule: Origin) => isSameRule(each.rule, rule),
      })),
    ]);

/** Returns a function that gives the metadata with a route's flags; undefined if the route has none. */
export function routeFlagsOf(listenerFilters: readonly RequestFilter[] = []) {
  const flags = routeFlagsIn(listenerFilters);
  return ({ origin }: Route) => {
    const routeFlags = flags.filter(({ isOn }) => isOn(origin));
    return routeFlags.length === 0
      ? undefined
      : { [routeFlagsNamespace]: Object.fromEntries(routeFlags.map(({ flag }) => [flag, "true"])) };
  };
}

export function flagCopySteps(listenerFilters: readonly RequestFilter[]): readonly FilterStep[] {
  const flags = routeFlagsIn(listenerFilters).map(({ flag }) => flag);
  if (flags.length === 0) return [];
  const formats = Object.fromEntries(flags.map((flag) => [flag, `%METADATA(ROUTE:${routeFlagsNamespace}:${flag})%`]));
  return [{ filters: [{ ...buildSetFilterState(formats), name: `${skipFlagPrefix}flags` }] }];
}
