// Prevents bypasses through path variants, which this code calls spellings. Servlet containers read `/admin;x` as
// `/admin`, many backends read `//` and `%2F` as one slash, and Express and ASP.NET are case-insensitive. Envoy does
// none of that. So if a rule would let such a variant bypass a guard, the guarded rule gets a second route before that
// rule. Every Gateway has the routes for `//` and `%2F`, even if it normalizes them: after a change of that setting,
// open connections get new routes but keep the old normalization.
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
} from "../core/ir/index.ts";
import { deepEqual } from "../core/lib/index.ts";
import {
  anyParameters,
  disguisingSlashes,
  fitsEnvoy,
  ignoringParameters,
  inAnyCase,
  pathInAnyCase,
  pathPattern,
  skippingParameters,
  wholePathPattern,
} from "../filters/index.ts";
import { allPaths, coversPaths } from "./paths.ts";
import { admitsOthers, lostGuards, satisfies } from "./route-guards.ts";
import { bypasses, type Rule, type Rules, sharesBackend } from "./rules.ts";
import { atPaths, byPath, type Step, stepOf, withQuery } from "./step.ts";

/** The later rules that may get a request for the same method. */
export const rivalsOf = (own: Rule, { near }: Rules): readonly Rule[] =>
  near(own).filter(({ index, route }) => {
    const [one, other] = [own.route.match.method, route.match.method];
    return index > own.index && (one === undefined || other === undefined || one === other);
  });

/**
 * Whether adding path parameters to a path of `guarded` would make it match `taker`, and so bypass a guard or a limit.
 */
export const takesParameters = (taker: Rule, guarded: Rule): boolean =>
  !satisfies(taker.guards, guarded.guards) && sharesBackend(taker, guarded, true);

/** Whether the paths of two rules differ only in case. Their authors then mean them to be different paths. */
const areTwins = (own: Rule, { start, route: { match } }: Rule): boolean =>
  start !== own.start && start.toLowerCase() === own.start.toLowerCase() && match.path.kind !== "regex";

/**
 * Whether a guarded rule can serve the requests of `taker` in its place. If it checks clients, it may lack those guards
 * of `taker` that check no clients, such as rate limits and body limits.
 */
export const canServeFor = (guarded: Rule, taker: Rule): boolean =>
  satisfies(guarded.guards, taker.guards) ||
  ((guarded.guards.isGuarded || admitsOthers(taker.guards, guarded.guards)) &&
    !admitsOthers(guarded.guards, taker.guards));

/** The step for the variants of a guarded rule's paths, if one of the `takers` would get them. */
export function otherSpellings(own: Rule, takers: readonly Rule[]): Step {
  const { route } = own;
  const canServeAll = takers.every((taker) => canServeFor(own, taker));
  if (!hasSpellings(own)) return { ...stepOf(own), ...(!canServeAll && { refusal: "ambiguous-path" }) };
  const written = wholePathPattern(route.match.path);
  const wide = takers.some((taker) => bypasses(taker, own) && !areTwins(own, taker)) ? inAnyCase(written) : written;
  const pattern = ignoringParameters(wide);
  const ignoresCase = wide !== written && pattern !== undefined;
  const match = { ...route.match, path: { kind: "regex", value: pattern ?? anyParameters } } as const;
  const action = actionForSpellings(route, ignoresCase ? "(?i)" : "");
  const canServe = pattern !== undefined && action !== undefined && canServeAll;
  return {
    index: own.index,
    route: { ...route, match, ...(action && { action }) },
    // Envoy tests this first, so nearly all requests never reach the larger regex.
    narrowing: ignoresCase ? sparingTwins(own, takers) : [byPath(anyParameters)],
    ...(!canServe && { refusal: "ambiguous-path" }),
  };
}

/**
 * If `taker` has all the guards and only exempts some paths from them, no other path needs the guarded rule. A limit
 * that `taker` lacks adds only the paths with parameters.
 */
export function whereSkipped(taker: Rule, guarded: Rule): readonly HeaderTest[] {
  const patterns = lostGuards(taker.guards, guarded.guards).flatMap(({ id, except, choosesClients }) => {
    const own = taker.guards.all?.find((each) => each.id === id)?.except;
    const entries = own?.filter((entry) => !except.some((each) => deepEqual(each, entry))) ?? [{}];
    return entries.map(({ path }) => (path ? atPaths(path).pattern : choosesClients ? undefined : anyParameters));
  });
  const pattern = patterns.join("|");
  // `otherSpellings` already tests for parameters if only limits are at stake.
  const narrows = patterns.every(Boolean) && patterns.some((each) => each !== anyParameters);
  return narrows && fitsEnvoy(pattern) ? [byPath(pattern)] : [];
}

const sparingTwins = (own: Rule, rivals: readonly Rule[]) =>
  rivals
    .filter((rival) => areTwins(own, rival) && matchesByPathAlone(rival.route.match))
    .map(({ route }) => atPaths(route.match.path, true));

/**
 * A pattern for one path with parameters, such as `;jsessionid=1`, in any segment. Case and slashes stay as they are, so
 * a backend reads it either as that path or as it was sent.
 */
export const withOwnParameters = (path: string): string =>
  withQuery(path.replaceAll(/[^/]+/g, (segment) => `${pathPattern(segment)}(?:;[^/?%]*)?`));

/** Tests for the paths that may match a regex only through their parameters, as `/admin;.css` matches `.*\.css`. */
export function disguisesAs(regex: string): readonly (readonly HeaderTest[])[] {
  const [hasParameters, genuine] = [byPath(anyParameters), ignoringParameters(regex)];
  if (genuine === undefined) return [[hasParameters]];
  // `genuine` wrongly accepts a segment that has only parameters, and slashes that a backend reads differently.
  const others = ["[^?]*/;[^/?]*/.*", disguisingSlashes(regex) ?? []].flat().join("|");
  return [byPath(genuine, true), byPath(others)].map((test) => [hasParameters, test]);
}

/**
 * With `paths.case: Insensitive`, the step that matches a rule's path case-insensitively, except where a stricter rule,
 * or one that differs only in case, has that path.
 */
export function otherCases(own: Rule, rules: Rules): readonly Step[] {
  const { route, start, guards } = own;
  const path = pathInAnyCase(route.match.path);
  if (!rules.host.ignoresCase || route.origin.kind !== "HTTPRoute" || path.kind === route.match.path.kind) return [];
  const [rivals, change] = [rivalsOf(own, rules), rewriteOrRedirectOf(route.action)];
  // An unguarded `/public` may lie below a guarded `/`, whose backend may have a different page at `/Public`.
  const isAbove = (rival: Rule) =>
    rival.route.match.path.kind === "prefix" && rival.start.length < start.length && bypasses(own, rival);
  const hidesCase = change !== undefined && change.kind !== "regex";
  if (!hidesCase && !guards.isGuarded && rivals.some(isAbove)) return [];
  const stricter = rivals.filter((rival) => !start.startsWith(rival.start) && admitsOthers(guards, rival.guards));
  const action =
    change?.kind === "regex"
      ? withPathChange(route.action, { ...change, pattern: change.pattern.replace(/\(\?:(?:\(\?i\))?/, "(?:(?i)") })
      : (actionForSpellings(route, "(?i)") ?? route.action);
  const narrowing = [...sparingTwins(own, rivals), ...stricter.map((rival) => atPaths(rival.route.match.path, true))];
  return [{ index: own.index, route: { ...route, match: { ...route.match, path }, action }, narrowing }];
}

/** Whether a rule's paths have variants that a backend may treat as the same path. */
export const hasSpellings = ({ route }: Rule): boolean => !coversPaths(route.match.path, allPaths);

/** A pattern for all variants of a rule's paths. Undefined if it is too large. */
export const spellingsOf = (rule: Rule): string | undefined =>
  hasSpellings(rule) ? ignoringParameters(inAnyCase(wholePathPattern(rule.route.match.path))) : ".*";

/** Undefined if a user's pattern rewrites the path: it might not match, and let the request reach other paths. */
function actionForSpellings({ action, match }: Route, flag: string): RouteAction | undefined {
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
