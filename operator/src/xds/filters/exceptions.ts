// Implements `except` of HTTPFilters, which lets matching requests skip a filter. Envoy's matchers decide once, at the
// filter's first step, and leave a mark in filter state. A request that has skipped a guard (an auth filter) is refused
// if it is later rewritten; `locks` are the parts that must stay: docs/adr/0120-exceptions.md
import { exceptionHeaderTests } from "../../access/index.ts";
import {
  type ExceptionBypass,
  type FilterException,
  type HeaderTest,
  isAlwaysSkipped,
  type PathMatch,
  type RequestFilter,
  type Route,
} from "../../core/ir/index.ts";
import { escapeRegex } from "../../core/lib/index.ts";
import {
  buildRespond,
  cookiePrefixOf,
  exceptionFlagOf,
  filterPathsHandledBy,
  flagOfBypass,
  formatFilterState,
  gateName,
  identityHeadersOf,
  ignoringParameters,
  mutatingRequest,
  type NamedFilter,
  overridingHeaders,
  pathInAnyCase,
  removeCookies,
  removeOtherSpellings,
  removeSpellings,
  skipMarkOfFilter,
  storeFilterState,
  traitsOf,
  wholePathPattern,
} from "../../filters/index.ts";
import { doNothing } from "./chain.ts";
import {
  allPredicates,
  anyPredicate,
  clientIsIn,
  headerMatches,
  notPredicate,
  type Predicate,
  stateIsTrue,
} from "./predicates.ts";
import type { FilterStep } from "./step.ts";

/** The filter that sets a mark. It has the mark's name, by which `explain` finds the HTTPFilter. */
export const markFilter = (mark: string): NamedFilter => ({ ...storeFilterState(mark, "true"), name: mark });

export function withExceptions(filter: RequestFilter, steps: readonly FilterStep[]): readonly FilterStep[] {
  if (filter.except === undefined) return steps;
  const [mark, instead] = [skipMarkOfFilter(filter), whenSkipped(filter)];
  const early = steps[0]?.early && { early: steps[0].early };
  if (isAlwaysSkipped(filter)) {
    // A filter that also works outside of its steps, such as the cache, learns only from the mark that it is skipped.
    const needsMark = traitsOf(filter).runsInCluster ?? isIdle(steps);
    return [{ filters: [...(needsMark ? [markFilter(mark)] : []), ...instead], ...early }];
  }
  // The route table fills the slot of a limit, so the decision needs a step before it.
  const lead: readonly FilterStep[] = steps[0]?.limit || isIdle(steps) ? [{ filters: [doNothing()], ...early }] : [];
  const marked = stateIsTrue(mark);
  return [...lead, ...steps].map((step, index) => ({
    ...step,
    exception:
      index > 0
        ? { mark, predicate: marked }
        : { mark, predicate: anyPredicate([marked, matchesExceptions(filter)]), instead },
  }));
}

const isIdle = (steps: readonly FilterStep[]): boolean => steps.every(({ filters }) => filters.length === 0);

/**
 * A step that refuses a request which has skipped a guard, if its path, method, host or route has since changed so that
 * the exception no longer applies. There is no step if the guard's exceptions depend on none of these.
 */
export function recheckOf(guard: RequestFilter): readonly FilterStep[] {
  const entries = exceptionsToCheck(guard);
  const mayStopApplying =
    entries && (guard.exceptOnHost ?? entries.find((entry) => locks.some(({ dependsOn }) => dependsOn(entry))));
  if (!mayStopApplying) return [];
  const predicate = allPredicates([
    stateIsTrue(skipMarkOfFilter(guard)),
    ...(guard.except ? [notPredicate(matchesExceptions(guard))] : []),
  ]);
  const instead = [buildRespond({ status: 403 })];
  return [{ filters: [doNothing()], exception: { mark: `${skipMarkOfFilter(guard)}/left`, predicate, instead } }];
}

/** The exceptions of a guard, or of a gate other than that of CORS. Undefined if all requests skip the filter. */
function exceptionsToCheck(filter: RequestFilter): readonly FilterException[] | undefined {
  const { except = [] } = filter;
  const restrictsAccess = traitsOf(filter).isGuard ?? (filter.filter === gateName && filter.config !== "cors");
  return restrictsAccess && except.every((entry) => Object.keys(entry).length > 0) ? except : undefined;
}

/** The name of the filters that check what extensions have changed, and the start of the names of their marks. */
export const reroutingFilter = "gatewright.rerouting";

const lockOf = (
  part: string,
  format: string,
  dependsOn: (entry: FilterException) => boolean,
  headers: readonly string[] = [],
) => ({
  mark: `${reroutingFilter}.${part}`,
  /** The key of the filter state that has the part's value from before the last stage. */
  key: `gatewright.first-${part}`,
  format,
  headers,
  dependsOn,
});

/** The parts of a request that extensions must not change if the request has skipped a guard because of them. */
export const locks = [
  lockOf(
    "path",
    "%PATH(NQ:PATH)%",
    ({ path, unless, detours }) => (path ?? unless ?? detours) !== undefined,
    overridingHeaders.path,
  ),
  lockOf(
    "method",
    "%REQ(:METHOD)%",
    ({ methods, detours }) => (methods ?? detours) !== undefined,
    overridingHeaders.method,
  ),
  // An entry has hostnames only on a wildcard host. A move to another virtual host has its own check.
  lockOf("authority", "%REQ(:AUTHORITY)%", ({ hostnames }) => hostnames !== undefined),
];

/**
 * Whether a route's TrafficExtensions must leave the request as it was when it skipped this guard. Extensions of an
 * OIDC filter's own namespace may change its `publicPaths`, because releases have allowed that.
 */
export const needsLocks = (
  { action, extensionNamespaces = [] }: Route,
  { origin, except = [] }: RequestFilter,
): boolean =>
  action.kind === "forward" &&
  extensionNamespaces.some((namespace) => namespace !== origin?.namespace || except.some((each) => !each.isPublicPath));

/**
 * The steps that mark a request which has skipped one of these guards only for its path, method or host, and record
 * that part. The last stage of extensions then checks it: unlike `recheckOf`, a stage does not know the exceptions.
 */
export const lockingSteps = (guards: readonly RequestFilter[]): readonly FilterStep[] =>
  locks.flatMap(({ mark, key, format, dependsOn }) => {
    const skipping = guards.flatMap((guard) => {
      const entries = exceptionsToCheck(guard) ?? [];
      if (!entries.some(dependsOn)) return [];
      const others = entries.filter((entry) => !dependsOn(entry));
      return allPredicates([
        stateIsTrue(skipMarkOfFilter(guard)),
        ...others.map((entry) => notPredicate(matchesEntry(entry, guard))),
      ]);
    });
    if (skipping.length === 0) return [];
    const instead = [{ ...formatFilterState({ [key]: format }), name: reroutingFilter }];
    return { filters: [doNothing()], exception: { mark, predicate: anyPredicate(skipping), instead } };
  });

/** Whether a request skips the filter. */
export function matchesExceptions(filter: RequestFilter): Predicate {
  // An OIDC filter must never be skipped for its own callback and logout paths, or nobody could log in.
  const own = filterPathsHandledBy(filter).map(({ path }) => notPredicate(pathIs({ kind: "exact", value: path })));
  return allPredicates([anyPredicate((filter.except ?? []).map((entry) => matchesEntry(entry, filter))), ...own]);
}

function matchesEntry(entry: FilterException, filter: RequestFilter): Predicate {
  const { hostnames, methods, path, clients, routes, isByRoute, detours = [] } = entry;
  const unless = isByRoute ? undefined : entry.unless;
  const { ofMethod: byMethod, ofPath: byPath } = exceptionHeaderTests(entry, filter);
  return allPredicates([
    ...(isByRoute
      ? [routes ? stateIsTrue(exceptionFlagOf(entry)) : notPredicate(stateIsTrue(exceptionFlagOf(entry)))]
      : []),
    ...(methods ? [headerMatches(":method", methods.map(escapeRegex).join("|"))] : []),
    ...byMethod.tests.map(passes),
    ...(hostnames ? [anyPredicate(hostnames.map(hostIs))] : []),
    ...(clients ? [clientIsIn(clients)] : []),
    ...(path ? [pathIs(path)] : []),
    ...byPath.tests.map(passes),
    ...(unless ?? []).map((rule) => notPredicate(pathIs(pathInAnyCase(rule.path)))),
    ...detours.map((each) => notPredicate(takesBypass(each, isByRoute))),
  ]);
}

const takesBypass = (bypass: ExceptionBypass, isByRoute = false): Predicate =>
  allPredicates([
    ...(isByRoute ? [stateIsTrue(flagOfBypass(bypass))] : []),
    anyPredicate(bypass.guarded.map(passesAll)),
    ...bypass.open.map(passesAll).map(notPredicate),
  ]);

const passes = ({ header, pattern, isNegated }: HeaderTest): Predicate =>
  isNegated ? notPredicate(headerMatches(header, pattern)) : headerMatches(header, pattern);

const passesAll = (tests: readonly HeaderTest[]): Predicate => allPredicates(tests.map(passes));

function hostIs(hostname: string): Predicate {
  const name = hostname.startsWith("*") ? String.raw`[\w.-]+${escapeRegex(hostname.slice(1))}` : escapeRegex(hostname);
  return headerMatches(":authority", String.raw`(?i:${name})(?::\d{1,5})?`);
}

/** The header `:path` includes the query, which no part of the path's pattern may match. */
const pathIs = (path: PathMatch): Predicate => headerMatches(":path", patternOf(path));

function patternOf(path: PathMatch): string {
  // Only a rule's own regex can be too large, and then the exception applies to no path.
  if (path.kind === "regex") return ignoringParameters(path.value) ?? ".*";
  return path.kind === "prefix" && path.value === "/" ? ".*" : String.raw`${wholePathPattern(path)}(?:\?.*)?`;
}

/**
 * For a request that skips the filter, removes the headers that the backend would trust because of the filter, and
 * those that could make the backend serve a different request.
 */
function whenSkipped(filter: RequestFilter): readonly NamedFilter[] {
  const entries = traitsOf(filter).isGuard ? (filter.except ?? []) : [];
  const headers = [...identityHeadersOf(filter), ...(entries.some(({ path }) => path) ? overridingHeaders.path : [])];
  // The exception has already checked the usual spellings of these headers.
  const methodHeaders = entries.some(({ methods }) => methods) ? overridingHeaders.method : [];
  const removals = [
    ...headers.map(removeSpellings),
    ...methodHeaders.flatMap((name) => removeOtherSpellings(name, [name])),
  ];
  const prefix = cookiePrefixOf(filter);
  return [
    ...(removals.length > 0 ? [mutatingRequest(removals)] : []),
    ...(prefix === undefined ? [] : [removeCookies([prefix])]),
  ];
}
