// Builds the routes that keep variants of a path from bypassing a guard (an auth filter or limit). Servlet containers
// read `/admin;x` as `/admin`, many backends read `//` and `%2F` as one slash, and Express and ASP.NET are
// case-insensitive. Envoy does none of that. So if a rule would let such a variant bypass a guard, the guarded rule
// gets a second route before that rule. Every Gateway has the routes for `//` and `%2F`, even if it normalizes them:
// after a change of that setting, open connections get new routes but keep the old normalization.
//
// Envoy's `ignore_path_parameters_in_path_matching` does not match `/a;x/b/c` to `/a/b`, and would change unguarded
// rules too. Its `case_sensitive` would let an unguarded `/Admin` capture the requests of `/admin`. Refusing or
// removing all parameters would break `;jsessionid`.
import {
  type HeaderTest,
  matchesByPathAlone,
  type PathChange,
  type Route,
  type RouteAction,
} from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import {
  anyParameters,
  fitsEnvoy,
  ignoringParameters,
  inAnyCase,
  keptSlashesPattern,
  pathInAnyCase,
  pathPattern,
  skippingParameters,
  wholePathPattern,
} from "../../filters/index.ts";
import { allPaths, coversPaths } from "../rules/paths.ts";
import { admitsMoreClients, hasAllGuards, lostGuards } from "../rules/guards.ts";
import { bypassesGuards, type HostRule, type HostRules, sharesBackend } from "../rules/rules.ts";
import { pathIsIn, pathMatches, plainRoute, type PlannedRoute, withQuery } from "../planned-route.ts";

/** The later rules that may get a request for the same method. */
export const laterOverlappingRules = (own: HostRule, { near }: HostRules): readonly HostRule[] =>
  near(own).filter(({ index, route }) => {
    const [one, other] = [own.route.match.method, route.match.method];
    return index > own.index && (one === undefined || other === undefined || one === other);
  });

/**
 * Whether adding path parameters to a path of `guarded` would make it match `matched`, and so bypass a guard or a limit.
 */
export const bypassesByParameters = (matched: HostRule, guarded: HostRule): boolean =>
  !hasAllGuards(matched.guards, guarded.guards) && sharesBackend(matched, guarded, true);

/** Whether the paths of two rules differ only in case. Their authors then mean them to be different paths. */
const differOnlyInCase = (own: HostRule, { start, route: { match } }: HostRule): boolean =>
  start !== own.start && start.toLowerCase() === own.start.toLowerCase() && match.path.kind !== "regex";

/**
 * Whether a guarded rule can serve the requests of `matched` in its place. If it checks clients, it may lack those guards
 * of `matched` that check no clients, such as rate limits and body limits.
 */
export const canServeFor = (guarded: HostRule, matched: HostRule): boolean =>
  hasAllGuards(guarded.guards, matched.guards) ||
  ((guarded.guards.isGuarded || admitsMoreClients(matched.guards, guarded.guards)) &&
    !admitsMoreClients(guarded.guards, matched.guards));

/** The route for the variants of a guarded rule's paths, if one of the `matching` would get them. */
export function routeForVariants(own: HostRule, matching: readonly HostRule[]): PlannedRoute {
  const { route } = own;
  const canServeAll = matching.every((matched) => canServeFor(own, matched));
  if (!hasVariants(own)) return { ...plainRoute(own), ...(!canServeAll && { refusal: "ambiguous-path" }) };
  const written = wholePathPattern(route.match.path);
  const wide = matching.some((matched) => bypassesGuards(matched, own) && !differOnlyInCase(own, matched))
    ? inAnyCase(written)
    : written;
  const pattern = ignoringParameters(wide);
  const ignoresCase = wide !== written && pattern !== undefined;
  const match = { ...route.match, path: { kind: "regex", value: pattern ?? anyParameters } } as const;
  const action = actionForVariants(route, ignoresCase ? "(?i)" : "");
  const canServe = pattern !== undefined && action !== undefined && canServeAll;
  return {
    index: own.index,
    route: { ...route, match, ...(action && { action }) },
    // Envoy tests this first, so nearly all requests never reach the larger regex.
    headerTests: ignoresCase ? excludingOtherCases(own, matching) : [pathMatches(anyParameters)],
    ...(!canServe && { refusal: "ambiguous-path" }),
  };
}

/**
 * If `matched` has all the guards and only exempts some paths from them, no other path needs the guarded rule. A limit
 * that `matched` lacks adds only the paths with parameters.
 */
export function testsForSkippedGuards(matched: HostRule, guarded: HostRule): readonly HeaderTest[] {
  const patterns = lostGuards(matched.guards, guarded.guards).flatMap(({ id, except, choosesClients }) => {
    const own = matched.guards.certain?.find((each) => each.id === id)?.except;
    const entries = own?.filter((entry) => !except.some((each) => deepEqual(each, entry))) ?? [{}];
    return entries.map(({ path }) => (path ? pathIsIn(path).pattern : choosesClients ? undefined : anyParameters));
  });
  const pattern = patterns.join("|");
  // `routeForVariants` already tests for parameters if only limits are at stake.
  const narrows = patterns.every(Boolean) && patterns.some((each) => each !== anyParameters);
  return narrows && fitsEnvoy(pattern) ? [pathMatches(pattern)] : [];
}

const excludingOtherCases = (own: HostRule, later: readonly HostRule[]) =>
  later
    .filter((other) => differOnlyInCase(own, other) && matchesByPathAlone(other.route.match))
    .map(({ route }) => pathIsIn(route.match.path, true));

/**
 * A pattern for one path with parameters, such as `;jsessionid=1`, in any segment. Case and slashes stay as they are, so
 * a backend reads it either as that path or as it was sent.
 */
export const withOwnParameters = (path: string): string =>
  withQuery(path.replaceAll(/[^/]+/g, (segment) => `${pathPattern(segment)}(?:;[^/?%]*)?`));

/** Tests for the paths that may match a regex only through their parameters, as `/admin;.css` matches `.*\.css`. */
export function testsForAmbiguousPaths(regex: string): readonly (readonly HeaderTest[])[] {
  const [hasParameters, genuine] = [pathMatches(anyParameters), ignoringParameters(regex)];
  if (genuine === undefined) return [[hasParameters]];
  // `genuine` wrongly accepts a segment that has only parameters, and slashes that a backend reads differently.
  const others = ["[^?]*/;[^/?]*/.*", keptSlashesPattern(regex) ?? []].flat().join("|");
  return [pathMatches(genuine, true), pathMatches(others)].map((test) => [hasParameters, test]);
}

/**
 * With `paths.case: Insensitive`, the route that matches a rule's path case-insensitively, except where a stricter rule,
 * or one that differs only in case, has that path.
 */
export function routesForOtherCases(own: HostRule, rules: HostRules): readonly PlannedRoute[] {
  const { route, start, guards } = own;
  const path = pathInAnyCase(route.match.path);
  if (!rules.host.ignoresCase || route.origin.kind !== "HTTPRoute" || path.kind === route.match.path.kind) return [];
  const [later, change] = [laterOverlappingRules(own, rules), rewriteOrRedirectOf(route.action)];
  // An unguarded `/public` may lie below a guarded `/`, whose backend may have a different page at `/Public`.
  const isAbove = (other: HostRule) =>
    other.route.match.path.kind === "prefix" && other.start.length < start.length && bypassesGuards(own, other);
  const hidesCase = change !== undefined && change.kind !== "regex";
  if (!hidesCase && !guards.isGuarded && later.some(isAbove)) return [];
  const stricter = later.filter((other) => !start.startsWith(other.start) && admitsMoreClients(guards, other.guards));
  const action =
    change?.kind === "regex"
      ? withPathChange(route.action, { ...change, pattern: change.pattern.replace(/\(\?:(?:\(\?i\))?/, "(?:(?i)") })
      : (actionForVariants(route, "(?i)") ?? route.action);
  const headerTests = [
    ...excludingOtherCases(own, later),
    ...stricter.map((other) => pathIsIn(other.route.match.path, true)),
  ];
  return [{ index: own.index, route: { ...route, match: { ...route.match, path }, action }, headerTests }];
}

/** Whether a rule's paths have variants that a backend may treat as the same path. */
export const hasVariants = ({ route }: HostRule): boolean => !coversPaths(route.match.path, allPaths);

/** A pattern for all variants of a rule's paths. Undefined if it is too large. */
export const pathVariantsPattern = (rule: HostRule): string | undefined =>
  hasVariants(rule) ? ignoringParameters(inAnyCase(wholePathPattern(rule.route.match.path))) : ".*";

/** Undefined if a user's pattern rewrites the path: it might not match, and let the request reach other paths. */
function actionForVariants({ action, match }: Route, flag: string): RouteAction | undefined {
  const change = rewriteOrRedirectOf(action);
  if (change?.kind === "regex") return undefined;
  if (change?.kind !== "prefix" || match.path.kind !== "prefix") return action;
  return withPathChange(action, {
    kind: "regex",
    pattern: `${flag}^${skippingParameters(pathPattern(match.path.value))}${change.value === "/" ? "(?:(?:;[^/]*)?/+)?" : ""}`,
    substitution: change.value.replaceAll("\\", String.raw`\\`),
  });
}

const rewriteOrRedirectOf = (action: RouteAction): PathChange | undefined =>
  action.kind === "respond" ? undefined : action.kind === "forward" ? action.rewrite?.path : action.path;

function withPathChange(action: RouteAction, path: PathChange): RouteAction {
  if (action.kind === "respond") return action;
  return action.kind === "forward" ? { ...action, rewrite: { ...action.rewrite, path } } : { ...action, path };
}
