// Implements `except` of HTTPFilters, which lets matching requests skip a filter. Envoy's matchers decide once, before
// the filter runs, and set a skip flag in filter state. A request that has skipped a guard is refused
// if a later filter rewrites it so that the exception no longer applies. A step is a group of Envoy filters:
// operator/src/access/README.md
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
import { escapeRegex } from "../../core/regex/index.ts";
import {
  buildRequestHeaderMutation,
  buildRespond,
  buildSetFilterState,
  caseInsensitivePathMatch,
  cookiePrefixOf,
  exceptionFlagOf,
  exceptionGateName,
  filterPathsHandledBy,
  flagOfBypass,
  headersSetByMutation,
  identityHeadersOf,
  type NamedFilter,
  overridingHeaders,
  patternIgnoringParameters,
  removeCookies,
  removeHeaderVariants,
  removeHeaderVariantsExcept,
  skipFlagOfFilter,
  storeFilterState,
  traitsOf,
  wholePathPattern,
} from "../../filters/index.ts";
import { noOpFilter } from "./chain.ts";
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

/** The filter that sets a skip flag. It has the flag's name, by which `explain` finds the HTTPFilter. */
export const setSkipFlagFilter = (skipFlag: string): NamedFilter => ({
  ...storeFilterState(skipFlag, "true"),
  name: skipFlag,
});

export function withExceptions(filter: RequestFilter, steps: readonly FilterStep[]): readonly FilterStep[] {
  if (filter.except === undefined) return steps;
  const [skipFlag, replacementFilters] = [skipFlagOfFilter(filter), sanitizersWhenSkipped(filter)];
  const early = steps[0]?.early && { early: steps[0].early };
  if (isAlwaysSkipped(filter)) {
    // A filter that also works outside of its steps, such as the cache, learns only from the flag that it is skipped.
    const needsFlag = traitsOf(filter).runsInCluster ?? hasNoFilters(steps);
    return [{ filters: [...(needsFlag ? [setSkipFlagFilter(skipFlag)] : []), ...replacementFilters], ...early }];
  }
  // The route table fills the slot of a limit, so the decision needs a step before it.
  const decisionSteps: readonly FilterStep[] =
    steps[0]?.limit || hasNoFilters(steps) ? [{ filters: [noOpFilter()], ...early }] : [];
  const isFlagged = stateIsTrue(skipFlag);
  return [...decisionSteps, ...steps].map((step, index) => ({
    ...step,
    exception:
      index > 0
        ? { mark: skipFlag, predicate: isFlagged }
        : {
            mark: skipFlag,
            predicate: anyPredicate([isFlagged, matchesExceptions(filter)]),
            instead: replacementFilters,
          },
  }));
}

const hasNoFilters = (steps: readonly FilterStep[]): boolean => steps.every(({ filters }) => filters.length === 0);

/**
 * A step that refuses a request which has skipped a guard, if its path, method, host or route has since changed so that
 * the exception no longer applies. There is no step if the guard's exceptions depend on none of these.
 */
export function recheckExceptionSteps(guard: RequestFilter): readonly FilterStep[] {
  const entries = exceptionsToCheck(guard);
  const mayStopApplying =
    entries &&
    (guard.exceptOnHost ?? entries.find((entry) => lockedRequestParts.some(({ dependsOn }) => dependsOn(entry))));
  if (!mayStopApplying) return [];
  const predicate = allPredicates([
    stateIsTrue(skipFlagOfFilter(guard)),
    ...(guard.except ? [notPredicate(matchesExceptions(guard))] : []),
  ]);
  const replacementFilters = [buildRespond({ status: 403 })];
  return [
    {
      filters: [noOpFilter()],
      exception: { mark: `${skipFlagOfFilter(guard)}/left`, predicate, instead: replacementFilters },
    },
  ];
}

/** The exceptions of a guard, or of a gate other than that of CORS. Undefined if all requests skip the filter. */
function exceptionsToCheck(filter: RequestFilter): readonly FilterException[] | undefined {
  const { except = [] } = filter;
  const restrictsAccess = traitsOf(filter).isGuard ?? (filter.filter === exceptionGateName && filter.config !== "cors");
  return restrictsAccess && except.every((entry) => Object.keys(entry).length > 0) ? except : undefined;
}

/** The name of the filters that check what extensions have changed, and the start of the names of their flags. */
export const reroutingFilterName = "gatewright.rerouting";

const defineLockedPart = (
  part: string,
  format: string,
  dependsOn: (entry: FilterException) => boolean,
  headers: readonly string[] = [],
) => ({
  mark: `${reroutingFilterName}.${part}`,
  /** The key of the filter state that has the part's value from before the last stage. */
  key: `gatewright.first-${part}`,
  format,
  headers,
  dependsOn,
});

/** The parts of a request that extensions must not change if the request has skipped a guard because of them. */
export const lockedRequestParts = [
  defineLockedPart(
    "path",
    "%PATH(NQ:PATH)%",
    ({ path, unless, detours }) => (path ?? unless ?? detours) !== undefined,
    overridingHeaders.path,
  ),
  defineLockedPart(
    "method",
    "%REQ(:METHOD)%",
    ({ methods, detours }) => (methods ?? detours) !== undefined,
    overridingHeaders.method,
  ),
  // An entry has hostnames only on a wildcard host. A move to another virtual host has its own check.
  defineLockedPart("authority", "%REQ(:AUTHORITY)%", ({ hostnames }) => hostnames !== undefined),
];

/**
 * Whether a route's TrafficExtensions must leave the request as it was when it skipped this guard. Extensions of an
 * OIDC filter's own namespace may change its `publicPaths`, because releases have allowed that.
 */
export const needsRequestPartLocks = (
  { action, extensionNamespaces = [] }: Route,
  { origin, except = [] }: RequestFilter,
): boolean =>
  action.kind === "forward" &&
  extensionNamespaces.some((namespace) => namespace !== origin?.namespace || except.some((each) => !each.isPublicPath));

/**
 * The steps that flag a request which has skipped one of these guards only for its path, method or host, and record
 * that part. The last stage of extensions then checks it: unlike `recheckExceptionSteps`, a stage does not know the
 * exceptions.
 */
export const recordLockedPartsSteps = (guards: readonly RequestFilter[]): readonly FilterStep[] =>
  lockedRequestParts.flatMap(({ mark: skipFlag, key, format, dependsOn }) => {
    const skipPredicates = guards.flatMap((guard) => {
      const entries = exceptionsToCheck(guard) ?? [];
      if (!entries.some(dependsOn)) return [];
      const others = entries.filter((entry) => !dependsOn(entry));
      return allPredicates([
        stateIsTrue(skipFlagOfFilter(guard)),
        ...others.map((entry) => notPredicate(matchesEntry(entry, guard))),
      ]);
    });
    if (skipPredicates.length === 0) return [];
    const replacementFilters = [{ ...buildSetFilterState({ [key]: format }), name: reroutingFilterName }];
    return {
      filters: [noOpFilter()],
      exception: { mark: skipFlag, predicate: anyPredicate(skipPredicates), instead: replacementFilters },
    };
  });

/** Whether a request skips the filter. */
export function matchesExceptions(filter: RequestFilter): Predicate {
  // An OIDC filter must never be skipped for its own callback and logout paths, or nobody could log in.
  const notOwnPaths = filterPathsHandledBy(filter).map(({ path }) =>
    notPredicate(pathIs({ kind: "exact", value: path })),
  );
  return allPredicates([
    anyPredicate((filter.except ?? []).map((entry) => matchesEntry(entry, filter))),
    ...notOwnPaths,
  ]);
}

function matchesEntry(entry: FilterException, filter: RequestFilter): Predicate {
  const { hostnames, methods, path, clients, proxies, routes, isByRoute, detours = [] } = entry;
  const unless = isByRoute ? undefined : entry.unless;
  const { ofMethod: byMethod, ofPath: byPath } = exceptionHeaderTests(entry, filter);
  return allPredicates([
    ...(isByRoute
      ? [routes ? stateIsTrue(exceptionFlagOf(entry)) : notPredicate(stateIsTrue(exceptionFlagOf(entry)))]
      : []),
    ...(methods ? [headerMatches(":method", methods.map(escapeRegex).join("|"))] : []),
    ...byMethod.tests.map(headerTestPredicate),
    ...(hostnames ? [anyPredicate(hostnames.map(hostIs))] : []),
    ...(clients ? [clientIsIn(clients)] : []),
    // Envoy has appended the proxy's own address, so the header has a comma if the proxy has named a client.
    ...(proxies ? [anyPredicate([notPredicate(clientIsIn(proxies)), headerMatches("x-forwarded-for", ".*,.*")])] : []),
    ...(path ? [pathIs(path)] : []),
    ...byPath.tests.map(headerTestPredicate),
    ...(unless ?? []).map((rule) => notPredicate(pathIs(caseInsensitivePathMatch(rule.path)))),
    ...detours.map((each) => notPredicate(takesBypass(each, isByRoute))),
  ]);
}

const takesBypass = (bypass: ExceptionBypass, isByRoute = false): Predicate =>
  allPredicates([
    ...(isByRoute ? [stateIsTrue(flagOfBypass(bypass))] : []),
    anyPredicate(bypass.guarded.map(allHeaderTestsPredicate)),
    ...bypass.open.map(allHeaderTestsPredicate).map(notPredicate),
  ]);

const headerTestPredicate = ({ header, pattern, isNegated }: HeaderTest): Predicate =>
  isNegated ? notPredicate(headerMatches(header, pattern)) : headerMatches(header, pattern);

const allHeaderTestsPredicate = (tests: readonly HeaderTest[]): Predicate =>
  allPredicates(tests.map(headerTestPredicate));

function hostIs(hostname: string): Predicate {
  const name = hostname.startsWith("*") ? String.raw`[\w.-]+${escapeRegex(hostname.slice(1))}` : escapeRegex(hostname);
  return headerMatches(":authority", String.raw`(?i:${name})(?::\d{1,5})?`);
}

/** The header `:path` includes the query, which no part of the path's pattern may match. */
const pathIs = (path: PathMatch): Predicate => headerMatches(":path", pathHeaderPattern(path));

function pathHeaderPattern(path: PathMatch): string {
  // Only a rule's own regex can be too large, and then the exception applies to no path.
  if (path.kind === "regex") return patternIgnoringParameters(path.value) ?? ".*";
  return path.kind === "prefix" && path.value === "/" ? ".*" : String.raw`${wholePathPattern(path)}(?:\?.*)?`;
}

/**
 * For a request that skips the filter, removes the headers that the backend would trust because of the filter, and
 * those that could make the backend serve a different request.
 */
function sanitizersWhenSkipped(filter: RequestFilter): readonly NamedFilter[] {
  const entries = traitsOf(filter).isGuard ? (filter.except ?? []) : [];
  const headers = [
    ...identityHeadersOf(filter),
    ...headersSetByMutation(filter).fromCertificate,
    ...(entries.some(({ path }) => path) ? overridingHeaders.path : []),
  ];
  // The exception has already checked the usual spellings of these headers.
  const methodHeaders = entries.some(({ methods }) => methods) ? overridingHeaders.method : [];
  const removals = [
    ...headers.map(removeHeaderVariants),
    ...methodHeaders.flatMap((name) => removeHeaderVariantsExcept(name, [name])),
  ];
  const prefix = cookiePrefixOf(filter);
  return [
    ...(removals.length > 0 ? [buildRequestHeaderMutation(removals)] : []),
    ...(prefix === undefined ? [] : [removeCookies([prefix])]),
  ];
}
