// Path parameters (`;…`) and slashes that a Gateway keeps (`//`, `%2F`) must not lead a request past the guards of a
// rule.
//
// If Envoy kept `%2F` by default, `/admin%2Fusers` would miss the guards of `/admin` and a backend might still decode
// it (CVE-2021-31920 of Istio). So the default is `UnescapeAndRedirect`, as Envoy recommends for edge proxies. We do
// not offer `UnescapeAndForward`, which changes the path and tells nobody. A route cannot choose, because Envoy
// normalizes before it selects a route. Every Gateway has the routes for kept slashes: after a change of the setting,
// open connections get new routes but keep the old normalization.
//
// Servlet containers read `/admin;x/users` as `/admin/users`, and Envoy does not. We cannot know which kind a backend
// is, so a request must pass the guards of both readings. A guarded rule gets a second route that ignores parameters,
// and an unguarded regular expression gets routes that answer 400, each only if a later rule could match and differs in
// its guards. That is judged by methods and fixed prefixes alone, so it may refuse too much. A smaller body limit
// stands for a larger one, since `import` puts a limit on every rule.
//
// Envoy's `ignore_path_parameters_in_path_matching` does not match `/a;x/b/c` to `/a/b`, and would change unguarded
// rules too. Refusing or removing all parameters would break `;jsessionid`. cases-guards.test.ts and
// path-parameters.test.ts in test/e2e have each gap around guards; a remedy can go once its test passes without it.
import type { PathChange, PathMatch, Route, RouteAction, RouteMatch, VirtualHost } from "../../core/ir/index.ts";
import { literalPrefix } from "../../core/lib/index.ts";
import {
  anyParameters,
  disguisingSlashes,
  ignoringParameters,
  type MatchInit,
  skippingParameters,
  whosePath,
  withParameters,
} from "../../filters/index.ts";
import { type Guards, guardsOfRoutes, satisfies } from "./guards.ts";
import { buildMatch } from "./match.ts";
import { overlapsOf } from "./overlaps.ts";
import { createHeaderRemoval } from "./overriding-headers.ts";
import { pathPattern, wholePathPattern } from "./regex.ts";
import { answering, type RouteInit } from "./route-init.ts";

/** The name of the routes that answer 400, because the guards of a path depend on how the backend reads it. */
export const ambiguousPathRoute = "ambiguous-path";

type Build = (route: Route) => readonly RouteInit[];

/** A route with its guards. `start` is what all of its paths start with, once a slash is appended to them. */
type Candidate = { readonly route: Route; readonly index: number; readonly guards: Guards; readonly start: string };

/**
 * Returns a function that takes the Envoy routes `built` for the route at `index`, and adds those that handle its paths
 * with parameters. `build` must build a variant of that route as `built` was built.
 */
export function createParameterRoutes(
  host: VirtualHost,
): (index: number, built: readonly RouteInit[], build: Build) => readonly RouteInit[] {
  const all = guardsOfRoutes(host).map((each, index) => ({ ...each, index, start: startOf(each.route.match.path) }));
  if (all.length === 0 && host.filters === undefined) return (_, built) => built;
  const byStart = Map.groupBy(all, ({ start }) => start);
  const overlaps = overlapsOf(byStart.keys());
  const overlapping = (own: Candidate) => (overlaps.get(own.start) ?? []).flatMap((start) => byStart.get(start) ?? []);
  const withoutHeaders = createHeaderRemoval<Candidate>(host, all, overlapping);

  function withReadings(own: Candidate, built: readonly RouteInit[], build: Build): readonly RouteInit[] {
    if (own.guards.some.length === 0 && own.route.match.path.kind !== "regex") return built;
    // A login's callback or logout has no backend that could read its path in another way.
    if (own.route.origin.kind === "HTTPFilter") return built;
    const rivals = overlapping(own).filter((other) => other.index > own.index && shareMethod(own, other));
    const stricter = rivals.filter(({ guards }) => !satisfies(own.guards, guards));
    const hasLaxer = rivals.some(({ guards }) => !satisfies(guards, own.guards));
    return [
      ...(stricter.length > 0 ? rejectDisguised(own.route.match) : []),
      ...built,
      ...(hasLaxer ? companions(own, stricter, build) : []),
    ];
  }

  return (index, built, build) => {
    const own = all[index];
    return withoutHeaders(index, own ? withReadings(own, built, build) : built);
  };
}

const startOf = ({ kind, value }: PathMatch): string =>
  kind === "regex" ? literalPrefix(value) : kind === "prefix" && value === "/" ? value : `${value}/`;

function shareMethod(left: Candidate, right: Candidate): boolean {
  const [one, other] = [left.route.match.method, right.route.match.method];
  return one === undefined || other === undefined || one === other;
}

const reject = (match: MatchInit) => answering(ambiguousPathRoute, withParameters(match), 400);

/** Rejects paths that match an expression only through their parameters, as `/admin;.css` matches `.*\.css`. */
function rejectDisguised(match: RouteMatch): readonly RouteInit[] {
  if (match.path.kind !== "regex") return [];
  const built = buildMatch(match);
  const genuine = ignoringParameters(match.path.value);
  if (genuine === undefined) return [reject(whosePath(built, anyParameters))];
  // Also rejects what `genuine` would wrongly accept: a segment that has only parameters, and slashes that a backend
  // reads differently.
  const others = ["[^?]*/;[^/?]*/.*", disguisingSlashes(match.path.value) ?? []].flat().join("|");
  return [whosePath(built, genuine, { invertMatch: true }), whosePath(built, others)].map(reject);
}

/**
 * The additional routes that follow a guarded route. They take the paths that match it only once their parameters are
 * removed.
 */
function companions(own: Candidate, stricter: readonly Candidate[], build: Build): readonly RouteInit[] {
  const { route } = own;
  const { path } = route.match;
  if (path.kind === "prefix" && path.value === "/") return [];
  const pattern = ignoringParameters(wholePathPattern(path));
  const match = { ...route.match, path: { kind: "regex", value: pattern ?? anyParameters } } as const;
  const action = actionOfCompanion(route);
  if (pattern === undefined || action === undefined || stricter.some((rival) => mayMatchAsSent(rival, own)))
    return [reject(buildMatch(match))];
  return build({ ...route, match, action }).map((built) => ({ ...built, match: withParameters(built.match ?? {}) }));
}

/**
 * Whether the rival route may match a path with its parameters left in. A backend that does not remove parameters reads
 * the path that way.
 */
function mayMatchAsSent(rival: Candidate, own: Candidate): boolean {
  const { kind } = rival.route.match.path;
  if (kind !== "prefix") return kind === "regex";
  return own.route.match.path.kind === "regex" || rival.start.length < own.start.length;
}

/**
 * The action for the route that takes a rule's paths with parameters. Undefined if a user's pattern rewrites the path:
 * it might not match, and let the request reach other paths of the backend.
 */
function actionOfCompanion({ action, match }: Route): RouteAction | undefined {
  if (action.kind === "respond") return action;
  const change = action.kind === "forward" ? action.rewrite?.path : action.path;
  if (change?.kind === "regex") return undefined;
  if (change?.kind !== "prefix" || match.path.kind !== "prefix") return action;
  const path: PathChange = {
    kind: "regex",
    pattern: `^${skippingParameters(pathPattern(match.path.value))}${change.value === "/" ? "(?:(?:;[^/]*)?/+)?" : ""}`,
    substitution: change.value.replaceAll("\\", String.raw`\\`),
  };
  return action.kind === "forward" ? { ...action, rewrite: { ...action.rewrite, path } } : { ...action, path };
}
