// The result of planning a virtual host: routes with extra header matchers, from which `xds` builds Envoy's routes.
// Each is served, or refused because its requests could bypass a guard.
import type { HeaderTest, PathMatch, Route, RouteMatch } from "../core/ir/index.ts";
import { regexTokens } from "../core/regex/index.ts";
import {
  dotSegmentPathPattern,
  overridingHeaders,
  unambiguousPathPattern,
  wholePathPattern,
} from "../filters/index.ts";
import { allPaths, coversPaths } from "./rules/paths.ts";

/** Our own refusals, by the name that the access log gives their route. */
export const refusals = {
  "ambiguous-path": {
    status: 400,
    cause:
      "the path's parameters (;), unnormalized slashes or uppercase letters could let the request bypass a rule's guards",
  },
  "ambiguous-method": {
    status: 400,
    cause: "a backend could convert the method to uppercase, which would bypass that method's guards",
  },
  "method-override": {
    status: 400,
    cause: "a header such as X-HTTP-Method-Override names a method whose guards cannot check this request",
  },
  "guarded-path": {
    status: 403,
    cause: "a regex matches a path of another rule, and each has a guard that the other lacks",
  },
  "guarded-rewrite": { status: 403, cause: "the matching rule would rewrite the path to one that another rule guards" },
} as const;

export type PlannedRoute = {
  /** The index of the host's route from which `route` is made. */
  readonly index: number;
  readonly route: Route;
  /** Set if `route` also runs copies of another rule's filters, because it rewrites requests to that rule's paths. */
  readonly hasBorrowed?: true;
  /** What a request must meet in addition to the match of `route`. The path is the header `:path`. */
  readonly headerTests: readonly HeaderTest[];
  /** The paths that `headerTests` select, in the form in which `exposure` lists them. Unset for unusual requests. */
  readonly shown?: PathMatch | undefined;
  /** Set if the route's requests are refused, and not served. */
  readonly refusal?: keyof typeof refusals;
  /** The request headers that the backend must not get. `true` removes only the variants of a name. */
  readonly removed?: ReadonlyMap<string, boolean>;
};

/** The route of a rule as it is written. */
export const plannedRouteOf = ({ index, route }: Pick<PlannedRoute, "index" | "route">): PlannedRoute => ({
  index,
  route,
  headerTests: [],
});

export const withHeaderTests = (planned: PlannedRoute, ...extraTests: readonly HeaderTest[]): PlannedRoute => ({
  ...planned,
  headerTests: [...planned.headerTests, ...extraTests],
});

export const pathHeaderTest = (pattern: string, isNegated = false): HeaderTest => ({
  header: ":path",
  pattern,
  isNegated,
});

/** Returns the matchers which require that no method override header has a value that matches the pattern. */
export const noMethodOverrideTests = (pattern = ".+"): readonly HeaderTest[] =>
  overridingHeaders.method.map((header) => ({ header, pattern, isNegated: true }));

/**
 * Returns a matcher that rejects paths, such as those with `..`, which a backend may resolve to one outside of this
 * match.
 */
export const noPathEscapeTest = ({ kind }: PathMatch): HeaderTest =>
  kind === "prefix" ? pathHeaderTest(dotSegmentPathPattern, true) : pathHeaderTest(unambiguousPathPattern);

/** Extends a pattern of whole paths to the header `:path`, which also has the query. */
export function withOptionalQuery(pattern: string): string {
  const tokens = regexTokens(pattern).map((token) => (/^(\$|\\z)$/.test(token) ? String.raw`(?:\?.*)?$` : token));
  return String.raw`(?:${tokens.join("")})(?:\?.*)?`;
}

export const headerTestForPathMatch = (path: PathMatch, isNegated = false): HeaderTest =>
  pathHeaderTest(coversPaths(path, allPaths) ? ".*" : withOptionalQuery(wholePathPattern(path)), isNegated);

/** Adds the conditions of a match, except its path, to a route. Returns no route if their methods differ. */
export function withMatchConditions(
  planned: PlannedRoute,
  { method, headers, queryParams, marks = [] }: RouteMatch,
): readonly PlannedRoute[] {
  const routeMatch = planned.route.match;
  if (method && routeMatch.method && method !== routeMatch.method) return [];
  const match = {
    ...routeMatch,
    ...(method && { method }),
    headers: [...routeMatch.headers, ...headers],
    queryParams: [...routeMatch.queryParams, ...queryParams],
    ...(marks.length > 0 && { marks: [...(routeMatch.marks ?? []), ...marks] }),
  };
  return [{ ...planned, route: { ...planned.route, match } }];
}
