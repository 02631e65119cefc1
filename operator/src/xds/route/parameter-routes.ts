// Path parameters (`;…`), slashes that a Gateway keeps (`//`, `%2F`) and capitals must not lead a request past the guards
// of a rule.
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
// Express and ASP.NET read `/Admin` as `/admin`, so the second route also ignores case if the later rule admits other
// clients to the same backend. With `paths.case: Insensitive`, each rule is followed by a route for the other cases,
// which so has its precedence. Envoy's `case_sensitive` would let an open `/Admin` take the requests of `/admin`.
//
// Envoy's `ignore_path_parameters_in_path_matching` does not match `/a;x/b/c` to `/a/b`, and would change unguarded
// rules too. Refusing or removing all parameters would break `;jsessionid`. cases-guards.test.ts and
// path-parameters.test.ts in test/e2e have each gap around guards; a remedy can go once its test passes without it.
import {
  backendsOf,
  destinationOf,
  isClosed,
  matchesByPathAlone,
  type PathChange,
  type PathMatch,
  type Route,
  type RouteAction,
  type RouteMatch,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { literalPrefix } from "../../core/lib/index.ts";
import { admitsOthers, type Guards, guardsOfRoutes, satisfies } from "../../access/index.ts";
import {
  anyParameters,
  disguisingSlashes,
  ignoringParameters,
  inAnyCase,
  type MatchInit,
  pathInAnyCase,
  pathPattern,
  skippingParameters,
  wholePathPattern,
  whosePath,
  withParameters,
} from "../../filters/index.ts";
import { buildMatch } from "./match.ts";
import { overlapsOf } from "./overlaps.ts";
import { createHeaderRemoval } from "./overriding-headers.ts";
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
  const byStart = Map.groupBy(all, ({ start }) => start.toLowerCase());
  const overlaps = overlapsOf(byStart.keys());
  const overlapping = (own: Candidate) =>
    (overlaps.get(own.start.toLowerCase()) ?? []).flatMap((start) => byStart.get(start) ?? []);
  const withoutHeaders = createHeaderRemoval<Candidate>(host, all, overlapping);

  function withReadings(own: Candidate, built: readonly RouteInit[], build: Build): readonly RouteInit[] {
    if (own.guards.some.length === 0 && own.route.match.path.kind !== "regex" && !host.ignoresCase) return built;
    // A login's callback or logout has no backend that could read its path in another way.
    if (own.route.origin.kind === "HTTPFilter") return built;
    const rivals = overlapping(own).filter((other) => other.index > own.index && shareMethod(own, other));
    const stricter = rivals.filter(({ guards }) => !satisfies(own.guards, guards));
    const hasLaxer = rivals.some(({ guards }) => !satisfies(guards, own.guards));
    return [
      ...(stricter.length > 0 ? rejectDisguised(own.route.match) : []),
      ...built,
      ...(host.ignoresCase ? otherCases(own, rivals, build) : []),
      ...(hasLaxer ? companions(own, rivals, stricter, build) : []),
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
 * removed, or in another case.
 */
function companions(
  own: Candidate,
  rivals: readonly Candidate[],
  stricter: readonly Candidate[],
  build: Build,
): readonly RouteInit[] {
  const { route } = own;
  const { path } = route.match;
  if (path.kind === "prefix" && path.value === "/") return [];
  const written = wholePathPattern(path);
  const wide = rivals.some((rival) => opensBackendOf(own, rival)) ? inAnyCase(written) : written;
  const pattern = ignoringParameters(wide);
  const ignoresCase = wide !== written && pattern !== undefined;
  const narrow = ignoresCase ? sparing(twinsOf(own, rivals)) : withParameters;
  const match = { ...route.match, path: { kind: "regex", value: pattern ?? anyParameters } } as const;
  const action = actionOfCompanion(route, ignoresCase ? "(?i)" : "");
  if (pattern === undefined || action === undefined || stricter.some((rival) => mayMatchAsSent(rival, own)))
    return [answering(ambiguousPathRoute, narrow(buildMatch(match)), 400)];
  return narrowed(build({ ...route, match, action }), narrow);
}

const narrowed = (routes: readonly RouteInit[], narrow: (match: MatchInit) => MatchInit): readonly RouteInit[] =>
  routes.map((built) => ({ ...built, match: narrow(built.match ?? {}) }));

/** Whether the rival takes other clients to the route's backend. A closed rule and a merged cluster may stand for any. */
const opensBackendOf = ({ route, guards }: Candidate, rival: Candidate): boolean =>
  admitsOthers(rival.guards, guards) &&
  backendsOf(rival.route).some(
    (other) =>
      isClosed(route.action) ||
      backendsOf(route).some((own) => own.isMerged ?? other.isMerged ?? destinationOf(own) === destinationOf(other)),
  );

/** The rules that follow a route with the same path in another case. Their authors tell these paths apart. */
function twinsOf({ start }: Candidate, rivals: readonly Candidate[]): readonly Candidate[] {
  const sorted = rivals.toSorted((left, right) => left.index - right.index);
  const end = sorted.findIndex((rival) => rival.start.toLowerCase() !== start.toLowerCase());
  return sorted
    .slice(0, end === -1 ? undefined : end)
    .filter(
      ({ route: { match }, start: other }) =>
        other !== start && match.path.kind !== "regex" && matchesByPathAlone(match),
    );
}

/** Leaves these rules the paths that they match as written. */
const sparing =
  (rivals: readonly Candidate[]) =>
  (match: MatchInit): MatchInit =>
    [...new Set(rivals.map(({ route }) => wholePathPattern(route.match.path)))].reduce(
      (rest, pattern) =>
        whosePath(rest, String.raw`(?:${pattern.replace(/(?<!\\)\$$/, "")})(?:\?.*)?`, { invertMatch: true }),
      match,
    );

/**
 * Whether an open rule lies below a guarded prefix of its backend, as `/public` below `/`. That backend may have another
 * page at `/Public`. A rule that answers 500 may have lost its guard, but a catch-all that answers 404 guards nothing.
 */
function isExceptionOf(own: Candidate, rival: Candidate): boolean {
  const { match, action } = rival.route;
  if (own.guards.isGuarded || (action.kind === "respond" && action.status === 404)) return false;
  return match.path.kind === "prefix" && rival.start.length < own.start.length && opensBackendOf(rival, own);
}

/** The routes that take a rule's path in other cases, unless a stricter rule or a twin spells it that way. */
function otherCases(own: Candidate, rivals: readonly Candidate[], build: Build): readonly RouteInit[] {
  const { route, start, guards } = own;
  const path = pathInAnyCase(route.match.path);
  if (route.origin.kind !== "HTTPRoute" || path.kind === route.match.path.kind) return [];
  const change = rewriteOrRedirectOf(route.action);
  const hidesCase = change !== undefined && change.kind !== "regex";
  if (!hidesCase && rivals.some((rival) => isExceptionOf(own, rival))) return [];
  const stricter = rivals.filter((rival) => !start.startsWith(rival.start) && admitsOthers(guards, rival.guards));
  const action =
    change?.kind === "regex"
      ? withPathChange(route.action, { ...change, pattern: change.pattern.replace(/\(\?:(?:\(\?i\))?/, "(?:(?i)") })
      : (actionOfCompanion(route, "(?i)") ?? route.action);
  return narrowed(
    build({ ...route, match: { ...route.match, path }, action }),
    sparing([...twinsOf(own, rivals), ...stricter]),
  );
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
function actionOfCompanion({ action, match }: Route, flag: string): RouteAction | undefined {
  const change = rewriteOrRedirectOf(action);
  if (change?.kind === "regex") return undefined;
  if (change?.kind !== "prefix" || match.path.kind !== "prefix") return action;
  const path: PathChange = {
    kind: "regex",
    pattern: `${flag}^${skippingParameters(pathPattern(match.path.value))}${change.value === "/" ? "(?:(?:;[^/]*)?/+)?" : ""}`,
    substitution: change.value.replaceAll("\\", String.raw`\\`),
  };
  return withPathChange(action, path);
}

function rewriteOrRedirectOf(action: RouteAction): PathChange | undefined {
  if (action.kind === "respond") return undefined;
  return action.kind === "forward" ? action.rewrite?.path : action.path;
}

function withPathChange(action: RouteAction, path: PathChange): RouteAction {
  if (action.kind === "respond") return action;
  return action.kind === "forward" ? { ...action, rewrite: { ...action.rewrite, path } } : { ...action, path };
}
