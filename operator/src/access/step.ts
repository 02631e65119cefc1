// What `access` tells `xds`: the routes of a host in the order in which Envoy must try them.
import type { HeaderTest, PathMatch, Route, RouteMatch } from "../core/ir/index.ts";
import { regexTokens } from "../core/lib/index.ts";
import { leavingPrefix, overridingHeaders, unambiguousPath, wholePathPattern } from "../filters/index.ts";
import { allPaths, coversPaths } from "./paths.ts";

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
  "guarded-rewrite": { status: 403, cause: "the matching rule would rewrite the path to one that another rule guards" },
} as const;

export type Step = {
  /** The index of the host's route from which `route` is made. */
  readonly index: number;
  /** The index of another route, if `route` has its filters. */
  readonly lender?: number;
  readonly route: Route;
  readonly narrowing: readonly HeaderTest[];
  /** The step's paths for people, if ordinary clients request them and `narrowing` selects them. */
  readonly shown?: PathMatch | undefined;
  /** Set if the route's requests are refused, and not served. */
  readonly refusal?: keyof typeof refusals;
  /**
   * The request headers that the backend must not get. Each has a flag that says whether only variants of its name are
   * removed.
   */
  readonly removed?: ReadonlyMap<string, boolean>;
};

export const stepOf = ({ index, route }: Pick<Step, "index" | "route">): Step => ({ index, route, narrowing: [] });

export const narrowed = (step: Step, ...more: readonly HeaderTest[]): Step => ({
  ...step,
  narrowing: [...step.narrowing, ...more],
});

export const byPath = (pattern: string, isNegated = false): HeaderTest => ({ header: ":path", pattern, isNegated });

/** No header of the request overrides its method with one of these. */
export const withoutOverride = (pattern = ".+"): readonly HeaderTest[] =>
  overridingHeaders.method.map((header) => ({ header, pattern, isNegated: true }));

/** No backend reads the path as one outside of this match. */
export const staysWithin = ({ kind }: PathMatch): HeaderTest =>
  kind === "prefix" ? byPath(leavingPrefix, true) : byPath(unambiguousPath);

/** Extends a pattern of whole paths to the header `:path`, which also has the query. */
export function withQuery(pattern: string): string {
  const tokens = regexTokens(pattern).map((token) => (/^(\$|\\z)$/.test(token) ? String.raw`(?:\?.*)?$` : token));
  return String.raw`(?:${tokens.join("")})(?:\?.*)?`;
}

export const atPaths = (path: PathMatch, isNegated = false): HeaderTest =>
  byPath(coversPaths(path, allPaths) ? ".*" : withQuery(wholePathPattern(path)), isNegated);

/** Adds the conditions of a match, except its path, to a step. Returns no step if their methods differ. */
export function alsoMatching(step: Step, { method, headers, queryParams, marks = [] }: RouteMatch): readonly Step[] {
  const own = step.route.match;
  if (method && own.method && method !== own.method) return [];
  const match = {
    ...own,
    ...(method && { method }),
    headers: [...own.headers, ...headers],
    queryParams: [...own.queryParams, ...queryParams],
    ...(marks.length > 0 && { marks: [...(own.marks ?? []), ...marks] }),
  };
  return [{ ...step, route: { ...step.route, match } }];
}
