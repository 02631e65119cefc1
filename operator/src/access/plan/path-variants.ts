// Builds the routes that keep variants of a path from bypassing a guard. Servlet containers read `/admin;x` as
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
} from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import {
  caseInsensitivePathMatch,
  caseInsensitivePattern,
  fitsEnvoyRegexLimit,
  hasPathParametersPattern,
  keptSlashesPattern,
  pathPattern,
  patternIgnoringParameters,
  prefixIgnoringParameters,
  wholePathPattern,
} from "../../filters/index.ts";
import { allPaths, coversPaths } from "../rules/paths.ts";
import { admitsMoreClients, guardsBypassedBy, hasAllGuards } from "../rules/guards.ts";
import { bypassesGuards, type HostRule, type HostRules, sharesBackend } from "../rules/rules.ts";
import {
  headerTestForPathMatch,
  pathHeaderTest,
  type PlannedRoute,
  plannedRouteOf,
  withOptionalQuery,
} from "../planned-route.ts";

/** The later rules that may get a request for the same method. */
export const laterOverlappingRules = (rule: HostRule, { near }: HostRules): readonly HostRule[] =>
  near(rule).filter(({ index, route }) => {
    const [one, other] = [rule.route.match.method, route.match.method];
    return index > rule.index && (one === undefined || other === undefined || one === other);
  });

/**
 * Whether adding path parameters to a path of `guarded` would make it match `matched`, and so bypass a guard or a limit.
 */
export const bypassesByParameters = (matched: HostRule, guarded: HostRule): boolean =>
  !hasAllGuards(matched.guards, guarded.guards) && sharesBackend(matched, guarded, true);

/** Whether the paths of two rules differ only in case. Their authors then mean them to be different paths. */
const differOnlyInCase = (rule: HostRule, { start, route: { match } }: HostRule): boolean =>
  start !== rule.start && start.toLowerCase() === rule.start.toLowerCase() && match.path.kind !== "regex";

/**
 * Whether a guarded rule can serve the requests of `matched` in its place. If it checks clients, it may lack those guards
 * of `matched` that check no clients, such as rate limits and body limits.
 */
export const canServeFor = (guarded: HostRule, matched: HostRule): boolean =>
  hasAllGuards(guarded.guards, matched.guards) ||
  ((guarded.guards.isGuarded || admitsMoreClients(matched.guards, guarded.guards)) &&
    !admitsMoreClients(guarded.guards, matched.guards));

/**
 * Returns the route that sends the variants of a guarded rule's paths to that rule. `matching` are the later rules that
 * Envoy would otherwise choose for them. If the rule cannot serve them safely, the route refuses them.
 */
export function routeForPathVariants(rule: HostRule, matching: readonly HostRule[]): PlannedRoute {
  const { route } = rule;
  const canServeAll = matching.every((matched) => canServeFor(rule, matched));
  if (!hasPathVariants(rule)) return { ...plannedRouteOf(rule), ...(!canServeAll && { refusal: "ambiguous-path" }) };
  const writtenPattern = wholePathPattern(route.match.path);
  const widenedPattern = matching.some((matched) => bypassesGuards(matched, rule) && !differOnlyInCase(rule, matched))
    ? caseInsensitivePattern(writtenPattern)
    : writtenPattern;
  const pattern = patternIgnoringParameters(widenedPattern);
  const ignoresCase = widenedPattern !== writtenPattern && pattern !== undefined;
  const match = { ...route.match, path: { kind: "regex", value: pattern ?? hasPathParametersPattern } } as const;
  const action = actionForVariants(route, ignoresCase ? "(?i)" : "");
  const canServe = pattern !== undefined && action !== undefined && canServeAll;
  return {
    index: rule.index,
    route: { ...route, match, ...(action && { action }) },
    // Envoy tests this first, so nearly all requests never reach the larger regex.
    headerTests: ignoresCase ? testsExcludingCaseTwins(rule, matching) : [pathHeaderTest(hasPathParametersPattern)],
    ...(!canServe && { refusal: "ambiguous-path" }),
  };
}

/**
 * If `matched` has all the guards and only exempts some paths from them, no other path needs the guarded rule. A limit
 * that `matched` lacks adds only the paths with parameters.
 */
export function testsForSkippedGuards(matched: HostRule, guarded: HostRule): readonly HeaderTest[] {
  const patterns = guardsBypassedBy(matched.guards, guarded.guards).flatMap(({ id, except, choosesClients }) => {
    const rule = matched.guards.certain?.find((each) => each.id === id)?.except;
    const entries = rule?.filter((entry) => !except.some((each) => deepEqual(each, entry))) ?? [{}];
    return entries.map(({ path }) =>
      path ? headerTestForPathMatch(path).pattern : choosesClients ? undefined : hasPathParametersPattern,
    );
  });
  const pattern = patterns.join("|");
  // `routeForPathVariants` already tests for parameters if only limits are at stake.
  const narrows = patterns.every(Boolean) && patterns.some((each) => each !== hasPathParametersPattern);
  return narrows && fitsEnvoyRegexLimit(pattern) ? [pathHeaderTest(pattern)] : [];
}

const testsExcludingCaseTwins = (rule: HostRule, later: readonly HostRule[]) =>
  later
    .filter((other) => differOnlyInCase(rule, other) && matchesByPathAlone(other.route.match))
    .map(({ route }) => headerTestForPathMatch(route.match.path, true));

/**
 * A pattern for one path with parameters, such as `;jsessionid=1`, in any segment. Case and slashes stay as they are, so
 * a backend reads it either as that path or as it was sent.
 */
export const pathWithParametersPattern = (path: string): string =>
  withOptionalQuery(path.replaceAll(/[^/]+/g, (segment) => `${pathPattern(segment)}(?:;[^/?%]*)?`));

/** Tests for the paths that may match a regex only through their parameters, as `/admin;.css` matches `.*\.css`. */
export function testsForAmbiguousPaths(regex: string): readonly (readonly HeaderTest[])[] {
  const [hasParameters, genuineMatch] = [pathHeaderTest(hasPathParametersPattern), patternIgnoringParameters(regex)];
  if (genuineMatch === undefined) return [[hasParameters]];
  // `genuineMatch` wrongly accepts a segment that has only parameters, and slashes that a backend reads differently.
  const others = ["[^?]*/;[^/?]*/.*", keptSlashesPattern(regex) ?? []].flat().join("|");
  return [pathHeaderTest(genuineMatch, true), pathHeaderTest(others)].map((test) => [hasParameters, test]);
}

/**
 * With `paths.case: Insensitive`, the route that matches a rule's path case-insensitively, except where a stricter rule,
 * or one that differs only in case, has that path.
 */
export function routesForOtherCases(rule: HostRule, rules: HostRules): readonly PlannedRoute[] {
  const { route, start, guards } = rule;
  const path = caseInsensitivePathMatch(route.match.path);
  if (!rules.host.ignoresCase || route.origin.kind !== "HTTPRoute" || path.kind === route.match.path.kind) return [];
  const [later, change] = [laterOverlappingRules(rule, rules), rewriteOrRedirectOf(route.action)];
  // An unguarded `/public` may lie below a guarded `/`, whose backend may have a different page at `/Public`.
  const isGuardedParent = (other: HostRule) =>
    other.route.match.path.kind === "prefix" && other.start.length < start.length && bypassesGuards(rule, other);
  const rewriteNormalizesCase = change !== undefined && change.kind !== "regex";
  if (!rewriteNormalizesCase && !guards.isGuarded && later.some(isGuardedParent)) return [];
  const stricter = later.filter((other) => !start.startsWith(other.start) && admitsMoreClients(guards, other.guards));
  const action =
    change?.kind === "regex"
      ? withPathChange(route.action, { ...change, pattern: change.pattern.replace(/\(\?:(?:\(\?i\))?/, "(?:(?i)") })
      : (actionForVariants(route, "(?i)") ?? route.action);
  const headerTests = [
    ...testsExcludingCaseTwins(rule, later),
    ...stricter.map((other) => headerTestForPathMatch(other.route.match.path, true)),
  ];
  return [{ index: rule.index, route: { ...route, match: { ...route.match, path }, action }, headerTests }];
}

/** Whether a rule's paths have variants that a backend may treat as the same path. */
export const hasPathVariants = ({ route }: HostRule): boolean => !coversPaths(route.match.path, allPaths);

/** A pattern for all variants of a rule's paths. Undefined if it is too large. */
export const pathVariantsPattern = (rule: HostRule): string | undefined =>
  hasPathVariants(rule)
    ? patternIgnoringParameters(caseInsensitivePattern(wholePathPattern(rule.route.match.path)))
    : ".*";

/**
 * Returns the route's action, with a prefix rewrite turned into a regex that also matches variants. Undefined if a
 * user's regex rewrites the path: it might not match a variant, and let the request reach other paths.
 */
function actionForVariants({ action, match }: Route, regexFlag: string): RouteAction | undefined {
  const change = rewriteOrRedirectOf(action);
  if (change?.kind === "regex") return undefined;
  if (change?.kind !== "prefix" || match.path.kind !== "prefix") return action;
  return withPathChange(action, {
    kind: "regex",
    pattern: `${regexFlag}^${prefixIgnoringParameters(pathPattern(match.path.value))}${change.value === "/" ? "(?:(?:;[^/]*)?/+)?" : ""}`,
    substitution: change.value.replaceAll("\\", String.raw`\\`),
  });
}

const rewriteOrRedirectOf = (action: RouteAction): PathChange | undefined =>
  action.kind === "respond" ? undefined : action.kind === "forward" ? action.rewrite?.path : action.path;

function withPathChange(action: RouteAction, path: PathChange): RouteAction {
  if (action.kind === "respond") return action;
  return action.kind === "forward" ? { ...action, rewrite: { ...action.rewrite, path } } : { ...action, path };
}
