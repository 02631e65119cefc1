// Prevents rewrite bypasses, which this code calls detours. A rule that rewrites `/de` to `/` would serve `/de/admin`
// without the guard that `/admin` has at the same backend. So those requests must pass that guard, and are refused if
// the guard would check the wrong path. A rule that rewrites to a subset of a guarded rule's paths exposes that subset,
// as a more specific rule would.
import {
  type ExceptedDetour,
  type FilterException,
  filtersOfRule,
  hasValueConditions,
  holdsFor,
  isStandIn,
  maxRegexProgramSize,
  type PathChange,
  pathChangeOf,
  type PathMatch,
  type RequestFilter,
  type Route,
  type VirtualHost,
} from "../core/ir/index.ts";
import { deepEqual, regexProblem } from "../core/lib/index.ts";
import {
  gatesAnswer,
  hostWideGateOf,
  ignoringParameters,
  keepsPath,
  leavingPrefix,
  markOf,
  traitsOf,
  unambiguousPath,
} from "../filters/index.ts";
import { never } from "./conditions/condition.ts";
import { plainEffectsOf } from "./effects.ts";
import { type Lead, leadOf, targetOf } from "./leads.ts";
import { asksServer, filtersAt, naming, overridden } from "./overrides.ts";
import { allPaths, coversPaths, literalOf, lower, mayStartWith, overlap, takesPath } from "./paths.ts";
import { isExact, pathsAtBackend, pathsLeadingTo } from "./rewritten-paths.ts";
import { admitsOthers, type Guard, lostGuards } from "./route-guards.ts";
import { bypasses, type Opening, openingsOf, type Rule, type Rules, rulesOf } from "./rules.ts";
import { alsoMatching, byPath, narrowed, type Step, stepOf, withoutOverride, withQuery } from "./step.ts";
import { testsDecidingAt } from "./verdict.ts";

/** Each rewrite bypass costs Envoy a route or a test. Beyond this number, a rule only gets the warning. */
export const maxDetours = 64;

export type Detour = {
  readonly past: Rule;
  /**
   * The request paths that reach the guarded rule, as a pattern and in readable form. If undefined, the requests are
   * served unchanged.
   */
  readonly paths?: { readonly pattern: string; readonly usual: PathMatch };
  /** The guards whose exception is ignored for these paths. */
  readonly excepting: readonly Guard[];
  /** Set if ignoring exceptions is not enough. The rule then runs the filters of `past` for these paths, or refuses them. */
  readonly remedy?: "borrow" | "refuse";
  /** Set if the rule's author needs no warning: the bypass takes a method override, or an unusual spelling of a path. */
  readonly isSettled?: boolean;
};

/** Returns a function that finds the guarded rules whose paths a rule's rewrite can reach. */
export function createDetours(rules: Rules): (own: Rule) => readonly Detour[] {
  const guarded = rules.all.filter(({ guards }) => guards.some.some(({ choosesClients }) => choosesClients));
  const byDestination = Map.groupBy(
    guarded.flatMap((rule) => rule.destinations.map((at) => ({ rule, at }))),
    ({ at }) => at,
  );
  return (own) =>
    pathChangeOf(own.route) === undefined
      ? []
      : [...new Set(own.destinations.flatMap((at) => byDestination.get(at) ?? []).map(({ rule }) => rule))]
          .toSorted((left, right) => left.index - right.index)
          .values()
          .flatMap((past) => (bypasses(own, past) ? detourOf(own, past, rules) : []))
          .take(maxDetours + 1)
          .map((detour, index): Detour => (index < maxDetours ? detour : { past: detour.past, excepting: [] }))
          .toArray()
          .map((detour, index, all) =>
            detour.remedy === "borrow" && all.slice(index + 1).some((later) => isStricter(later.past, detour.past))
              ? { ...detour, remedy: "refuse" }
              : detour,
          );
}

/** Below a wider rule, a case-sensitive backend may treat `/admin/HELP` as a page of `/admin`. */
function isStricter(wider: Rule, own: Rule): boolean {
  const [one = allPaths, other = allPaths] = [targetOf(wider.route), targetOf(own.route)];
  return overlap(lower(one), lower(other)) && admitsOthers(own.guards, wider.guards);
}

function detourOf(own: Rule, past: Rule, rules: Rules): readonly Detour[] {
  if (targetOf(past.route) === undefined || deepEqual(own.route.origin, past.route.origin)) return [];
  const lead = leadOf(own.route, past.route);
  const { kind, paths } = lead;
  if (kind === "none") return [];
  const isSettled = isOdd(own, past, lead, rules);
  const { skipped = [], lacked = [] } = lossesOf(own, past, rules);
  // An exception that reaches all of a guarded rule applies only if it also names the rewritten paths, which shows that
  // its author intends this.
  const excepting = kind === "whole" && !past.route.match.method ? [] : skipped;
  // Two different kinds of authentication are alternatives, and neither admits unauthenticated clients.
  const isLaxer = !own.guards.isGuarded || !admitsOthers(past.guards, own.guards);
  const remedy = paths && kind !== "unknown" && remedyOf(own, past, excepting, isLaxer ? lacked : []);
  if (remedy) return [{ past, paths, excepting, isSettled, remedy }];
  if (paths && excepting.length > 0) return [{ past, paths, excepting, isSettled }];
  const isTold = kind === "some" || (isLaxer && !needsNoWarning(own, past, kind));
  return isTold && !isSettled ? [{ past, excepting: [] }] : [];
}

function remedyOf(own: Rule, past: Rule, excepting: readonly Guard[], lacked: readonly Guard[]): Detour["remedy"] {
  if (excepting.some((guard) => namesPathsOf(guard, [own, past]))) return "refuse";
  if (lacked.length === 0) return undefined;
  return canBorrow(own, past, lacked) ? "borrow" : "refuse";
}

/** Whether a guard's policies may test for paths of these rules. A guard sees a path before it is rewritten. */
const namesPathsOf = ({ filter }: Guard, rules: readonly Rule[]): boolean =>
  (filter ? testsDecidingAt(filter) : []).some(
    ({ on, by, value }) =>
      on === "path" && rules.some(({ route }) => mayStartWith(route.match.path, literalOf({ kind: by, value }))),
  );

/**
 * The guards of `past` that a rule bypasses: `skipped` through an exception, and `lacked` because it never had them.
 */
const lossesOf = (own: Rule, past: Rule, rules: Rules) =>
  Object.groupBy(
    lostGuards(own.guards, past.guards).filter(({ choosesClients }) => choosesClients),
    ({ filter }) =>
      filtersAt(rules, own.route).some((each) => each.except && deepEqual(each.origin, filter?.origin))
        ? "skipped"
        : "lacked",
  );

/**
 * Whether the bypass needs a method override, or a path variant that the rule for the canonical path does not match.
 */
function isOdd(own: Rule, past: Rule, { kind, paths }: Lead, { all }: Rules): boolean {
  const { method } = past.route.match;
  if (method !== undefined && (own.route.match.method ?? method) !== method) return true;
  if (kind !== "some" || paths === undefined) return false;
  return all.find((each) => each === own || takesPath(each.route.match.path, paths.example)) !== own;
}

/**
 * The usual way to expose a part of a guarded application is a rule for that part. A broken rule has its own status.
 */
const needsNoWarning = ({ route }: Rule, { route: past }: Rule, kind: Lead["kind"]): boolean =>
  isStandIn(past.action) ||
  (kind === "part" &&
    !deepEqual(targetOf(past), targetOf(route)) &&
    (deepEqual(targetOf(past), allPaths) || coversPaths(past.match.path, route.match.path)));

/**
 * Whether the filters of `past` can replace a rule's own: they must include the rule's filters, and must not depend on
 * the path.
 */
function canBorrow({ route, guards }: Rule, past: Rule, lacked: readonly Guard[]): boolean {
  const filters = filtersOfRule(past.route);
  const isAmong = (own?: RequestFilter) => filters.some((each) => deepEqual(each.origin ?? each, own?.origin ?? own));
  const isBlind = (filter: RequestFilter) =>
    keepsPath(filter) &&
    !asksServer(filter) &&
    !traitsOf(filter).storesResponses &&
    testsDecidingAt(filter).length === 0 &&
    plainEffectsOf(filter).cases.every(({ effect, when }) => effect !== "unknown" || when === never) &&
    !filter.except?.some(({ path, detours }) => detours ?? (path && overlap(path, route.match.path)));
  return (
    past.route.action.kind === "forward" &&
    past.route.origin.namespace === route.origin.namespace &&
    !admitsOthers(past.guards, guards) &&
    [...filtersOfRule(route), ...lacked.map(({ filter }) => filter)].every(isAmong) &&
    filters.every(isBlind)
  );
}

const borrowing = (own: Route, { name, filters, extensions, extensionNamespaces }: Route): Route => ({
  ...own,
  name: `${own.name} like ${name}`,
  extensions,
  ...(filters && { filters }),
  ...(extensionNamespaces && { extensionNamespaces }),
});

/**
 * The routes of a host, and their copies with the filters of other rules. Each Envoy route is named after one of them.
 */
export function routesServedOn(host: VirtualHost): readonly Route[] {
  if (!host.routes.some(pathChangeOf)) return host.routes;
  const rules = rulesOf(host);
  const detoursOf = createDetours(rules);
  return rules.all.flatMap((rule) => [
    rule.route,
    ...detoursOf(rule).flatMap(({ past, remedy }) => (remedy === "borrow" ? borrowing(rule.route, past.route) : [])),
  ]);
}

/**
 * The subsets of a rule's `step` whose rewrite reaches guarded paths, and those of them that the host leaves public.
 */
function partsOf(step: Step, own: Rule, { past, paths }: Detour, rules: Rules, maxOpenings: number) {
  const change = pathChangeOf(own.route);
  if (paths === undefined || change === undefined) return { open: [], guarded: [] };
  const { marks: _marks, method, ...match } = past.route.match;
  const openings = (isExact(own.route.match.path, change) ? openingsOf(own, past, rules) : [])
    .flatMap((opening) => withoutForeignMarks(opening, own.route))
    .slice(0, maxOpenings);
  const guarded = alsoMatching(narrowed(step, byPath(paths.pattern)), match).flatMap((each) =>
    method
      ? [...alsoMatching(each, { ...match, method, headers: [], queryParams: [] }), ...overridden(each, naming(method))]
      : each,
  );
  const opened = (each: Step) => openings.flatMap((one) => stepsOfOpening(each, own.route, change, one, past.route));
  return { open: guarded.flatMap(opened), guarded };
}

/**
 * All exceptions of a fixed response set the same mark. If `own` has an exception that the opening's rule lacks, the mark
 * does not show that this rule would serve the request. The request then also needs the host-wide mark.
 */
function withoutForeignMarks(opening: Opening, own: Route): readonly Opening[] {
  const { of, match } = opening;
  if (of?.skips === undefined) return [opening];
  const applies = (entry: FilterException, route: Route) =>
    holdsFor(entry, route.origin) && overlap(entry.path, route.match.path);
  const gates = of.skips
    .filter((gate) => gatesAnswer(gate) && gate.except?.some((entry) => applies(entry, own) && !applies(entry, of)))
    .map(hostWideGateOf);
  if (!gates.every((gate) => gate !== undefined)) return [];
  return [{ of, match: { ...match, marks: [...(match.marks ?? []), ...gates.map(markOf)] } }];
}

/**
 * The steps that precede a rule's `step`. For each rewrite bypass, these are the steps that serve its public paths, and
 * then its remedy.
 */
export const stepsOfDetours = (step: Step, own: Rule, detours: readonly Detour[], rules: Rules, maxOpenings: number) =>
  detours.flatMap((detour): readonly Step[] => {
    const { remedy, past } = detour;
    if (remedy === undefined) return [];
    const { open, guarded } = partsOf(step, own, detour, rules, Math.ceil(maxOpenings / detours.length));
    const remedied = (each: Step): Step =>
      remedy === "borrow"
        ? { ...each, route: borrowing(each.route, past.route), lender: past.index }
        : { ...each, refusal: "guarded-rewrite" };
    return [...open, ...guarded.map(remedied)];
  });

/** The requests of a rewrite bypass, in a form that an exception can test. If there is no such form, the guard runs. */
export function exceptedDetourOf(own: Rule, detour: Detour, rules: Rules): readonly ExceptedDetour[] {
  const step = stepOf({ ...own, route: { ...own.route, match: { path: allPaths, headers: [], queryParams: [] } } });
  const parts = partsOf(step, own, detour, rules, maxDetours / 4);
  const testsOf = (steps: readonly Step[]) =>
    steps
      .map(({ narrowing, route: { match } }) =>
        match.method ? [...narrowing, { header: ":method", pattern: match.method }] : narrowing,
      )
      .filter((tests) => tests.every(({ pattern }) => regexProblem(pattern, maxRegexProgramSize) === undefined));
  const open = testsOf(parts.open.filter(({ route: { match } }) => !hasValueConditions(match) && !match.marks));
  const [guarded, { method }] = [testsOf(parts.guarded), detour.past.route.match];
  if (guarded.length === 0 || detour.paths === undefined) return [];
  return [{ rule: own.route.origin, guarded, open, shown: { path: detour.paths.usual, ...(method && { method }) } }];
}

function stepsOfOpening(step: Step, own: Route, change: PathChange, { match, of }: Opening, past: Route) {
  const [target, guarded] = [pathsAtBackend(match.path, pathChangeOf(of ?? past)), targetOf(past)];
  const isRewritten = pathChangeOf(of ?? past) !== undefined;
  // We know where a rewritten path arrives only for a rule that names a subset of the guarded rule's paths.
  const isPart = of && target && guarded && coversPaths(past.match.path, match.path) && !coversPaths(target, guarded);
  const isWhole = of === undefined && deepEqual(match.path, past.match.path);
  if (target === undefined || (isRewritten && !isPart && !isWhole)) return [];
  const leading = pathsLeadingTo(target, own.match.path, change);
  if (leading.kind !== "some" && leading.kind !== "all") return [];
  const paths = leading.kind === "some" ? leading.pattern : ".*";
  const pattern = target.kind === "regex" ? ignoringParameters(paths) : withQuery(paths);
  const isPlain = target.kind === "regex" ? byPath(unambiguousPath) : byPath(leavingPrefix, true);
  const overrides = match.method === undefined ? [] : withoutOverride();
  return pattern === undefined ? [] : alsoMatching(narrowed(step, byPath(pattern), isPlain, ...overrides), match);
}
