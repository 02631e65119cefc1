// Decides whether an unauthenticated client reaches a route's backends, from the effects of its filters. See
// docs/reference/commands/exposure.md#open-or-guarded
import {
  exceptedRouteKey,
  type FilterException,
  filterPathsOf,
  filtersInOrder,
  isSkippedOnRule,
  type PathMatch,
  type RequestFilter,
  type Route,
  routeBackendsOf,
  type VirtualHost,
  type WeightedBackend,
} from "../../core/ir/index.ts";
import { deepEqual, memoize } from "../../core/lib/index.ts";
import { parseRegex } from "../../core/regex/index.ts";
import { anyPathTest, corsPreflightCondition, holdsForMatch, testsIn } from "../../core/conditions/index.ts";
import { publicIssuerRefusalAfter, traitsOf } from "../../filters/index.ts";
import { type Assumption, formatRange, issuerLimitsAccounts, isWideRange } from "./assumptions.ts";
import { configEffectsOf, type GuardContext, guardEffectsOf, type Judgement, withAssumptions } from "./effects.ts";

export type ClientAccess = "guarded" | "unknown" | "open";

export type AccessVerdict<J extends Judgement> = {
  readonly access: ClientAccess;
  /**
   * The guards that block unauthenticated clients only if their assumptions hold. Empty if some guard blocks them
   * unconditionally.
   */
  readonly doubted: readonly (J & { readonly assumptions: readonly Assumption[] })[];
};

/** Whether an unauthenticated client passes all checks of a request: those of its connection, and its filters. */
export function accessVerdictOf<J extends Judgement>(passed: readonly J[]): AccessVerdict<J> {
  const guards = passed.filter(({ effect }) => effect === "guards");
  const isCertain = guards.some(({ assumptions }) => assumptions === undefined);
  const doubted = isCertain
    ? []
    : passed.flatMap((each) => (each.assumptions ? [{ ...each, assumptions: each.assumptions }] : []));
  if (guards.length > 0) return { access: "guarded", doubted };
  return { access: passed.some(({ effect }) => effect === "unknown") ? "unknown" : "open", doubted };
}

type ListenerFilterList = Pick<VirtualHost, "filters">;

/**
 * The filters that run for each of a route's backends. Those `inEffect` have only the exceptions that apply to this
 * route. The `skipped` ones are skipped by all its requests.
 */
const filtersPerBackend = (listener: ListenerFilterList, route: Route) =>
  filterPathsOf(listener, route).map((path) => {
    const all = filtersInOrder(path).map((filter) => withExceptionsForRoute(filter, route));
    return { inEffect: all.filter((each) => !isSkippedOnRule(each)), skipped: all.filter(isSkippedOnRule) };
  });

function withExceptionsForRoute(filter: RequestFilter, { origin }: Route): RequestFilter {
  if (!filter.except?.some(({ routes, detours }) => routes ?? detours)) return filter;
  const { except: declaredExceptions, ...rest } = filter;
  const except = declaredExceptions.flatMap(({ routes, detours: _detours, ...entry }) => {
    if (routes === undefined) return entry;
    return routes.includes(exceptedRouteKey(origin)) ? (exemptsAllRequests(entry) ? {} : entry) : [];
  });
  return except.length > 0 ? { ...rest, except } : rest;
}

/** Whether an exception matches unauthenticated clients, whatever they request. */
const exemptsAllRequests = ({ hostnames, methods, unless, path, clients }: FilterException): boolean =>
  (hostnames ?? methods ?? unless) === undefined &&
  (path === undefined || matchesAnyPath(path)) &&
  (clients?.map(formatRange).some(isWideRange) ?? true);

/** A regex that matches these arbitrary paths is treated as matching every path. */
const arbitraryPaths = ["/zq9", "/Qz/x-7/j.k_"];

function matchesAnyPath({ kind, value }: PathMatch): boolean {
  if (kind !== "regex") return kind === "prefix" && value === "/";
  const regex = parseRegex(value);
  return regex.kind !== "invalid" && arbitraryPaths.every(regex.matches);
}

/** The path and method tests by which a filter's own policies decide who gets through. */
export const pathAndMethodTestsOf = (filter: RequestFilter) => pathAndMethodTestsIn(configEffectsOf(filter));

const pathAndMethodTestsIn = memoize(({ cases }: ReturnType<typeof guardEffectsOf>) =>
  cases
    .flatMap(({ shown }) => (shown === corsPreflightCondition ? [] : testsIn(shown)))
    .flatMap(({ on, ...test }) => (on === "path" || on === "method" ? ({ ...test, on } as const) : []))
    .filter((test) => !deepEqual(test, anyPathTest)),
);

/** Whether a filter asks for a token that anybody can get, of some requests or of some that have this match. */
export const trustsPublicIssuer = (filter: RequestFilter, match?: Route["match"]): boolean =>
  traitsOf(filter).provides === "claims" &&
  configEffectsOf(filter).cases.some(
    ({ shown, assumptions }) =>
      assumptions?.includes(issuerLimitsAccounts) && (match === undefined || holdsForMatch(shown, match) !== false),
  );

/** What a rule's requests pass at one listener. */
export type VerdictContext = ListenerFilterList & {
  /** What the requests to a backend pass besides filters: the check of certificates, and TrafficExtensions. */
  readonly besides: (backend: WeightedBackend | undefined) => readonly Judgement[];
  /** Undefined for a filter that replaces a missing one, and is assumed to be a guard. */
  readonly circumstancesOf: (filter: RequestFilter) => GuardContext | undefined;
};

export type PassedCheck = Judgement & {
  readonly filter?: RequestFilter;
  /** Set for a login that guards the route by its other issuers, once the tokens of a public one are refused. */
  readonly withoutPublicTokens?: Judgement;
};

export type BackendVerdict = AccessVerdict<PassedCheck> & {
  readonly passed: readonly PassedCheck[];
  /** Whether a filter would refuse unauthenticated clients, but exempts the whole route. */
  readonly isExcepted: boolean;
};

/**
 * Who gets through a route to each of its backends. It ignores the requests that a guard's author has deliberately
 * exempted: by `except`, or as CORS preflights.
 */
export const backendVerdictsOf = (route: Route, context: VerdictContext): readonly BackendVerdict[] =>
  filtersPerBackend(context, route).map(({ inEffect, skipped }, index) => {
    const judge = (filter: RequestFilter) => weakestEffect(filter, route, context.circumstancesOf(filter));
    const passed: readonly PassedCheck[] = [
      ...context.besides(routeBackendsOf(route)[index]),
      ...inEffect.map((filter): PassedCheck => {
        const own = judge(filter);
        if (own.effect !== "changes" && filter.except?.some(exemptsAllRequests)) return { filter, effect: "skipped" };
        const withoutPublicTokens =
          own.assumptions?.includes(issuerLimitsAccounts) &&
          guardWithoutPublicTokens(filter, route, context.circumstancesOf(filter));
        return { filter, ...own, ...(withoutPublicTokens && { withoutPublicTokens }) };
      }),
    ];
    return { ...accessVerdictOf(passed), passed, isExcepted: skipped.some((each) => judge(each).effect === "guards") };
  });

function guardWithoutPublicTokens(login: RequestFilter, route: Route, context: GuardContext | undefined) {
  if (!context || login.acknowledged?.includes("public-issuer") || !publicIssuerRefusalAfter(login)) return undefined;
  const judgement = weakestEffect(login, route, { ...context, refusesPublicTokens: true });
  return judgement.effect === "guards" ? judgement : undefined;
}

/**
 * Returns the most permissive effect that a filter has on any request of a route. A filter that refuses everybody
 * counts as a guard.
 */
export function weakestEffect(
  filter: RequestFilter,
  { match }: Pick<Route, "match">,
  guardContext: GuardContext | undefined,
): Judgement {
  let weakest: Judgement = { effect: "guards" };
  for (const each of guardContext ? guardEffectsOf(filter, guardContext).cases : []) {
    const applies = each.shown !== corsPreflightCondition && holdsForMatch(each.shown, match);
    if (applies === false) continue;
    if (each.effect !== "guards" && each.effect !== "refuses") return each;
    weakest = withAssumptions(each.assumptions ?? [], weakest);
    if (applies) break;
  }
  return weakest;
}
