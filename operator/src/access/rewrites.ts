// Prevents rewrite bypasses, which this code calls detours. A rule that rewrites `/de` to `/` would serve `/de/admin`
// without the guard that `/admin` has at the same backend. So those requests must pass that guard, and are refused if
// the guard would check the wrong path. A rule that rewrites to a subset of a guarded rule's paths exposes that subset,
// as a more specific rule would.
import {
  type ExceptedDetour,
  type FilterException,
  type Filters,
  filtersOfRoute,
  isSameRule,
  hasValueConditions,
  holdsFor,
  isStandIn,
  maxRegexProgramSize,
  type PathChange,
  pathChangeOf,
  type PathMatch,
  type Route,
  type VirtualHost,
} from "../core/ir/index.ts";
import { deepEqual, regexProblem } from "../core/lib/index.ts";
import {
  gatesAnswer,
  hostWideGateOf,
  ignoringParameters,
  leavingPrefix,
  markOf,
  unambiguousPath,
} from "../filters/index.ts";
import { preflight } from "./conditions/matchers.ts";
import { canBorrow, copiesOf, effectOn, isLenient, isPolicy, type RuleFilters } from "./lent-filters.ts";
import { formatRange, isWide } from "./premises.ts";
import { plainEffectsOf } from "./effects.ts";
import { type Lead, leadOf, partly, targetOf } from "./leads.ts";
import { filtersAt, headersDecidingIn, naming, overridden, removing, unjudgedOverrides } from "./overrides.ts";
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
  /** The parts of these paths that the host already serves without the guards. */
  readonly openings?: readonly Opening[];
  /** Set if ignoring exceptions is not enough. The rule then runs filters of `past` for these paths, or refuses them. */
  readonly remedy?: "borrow" | "refuse";
  /** The rule's filters for these paths. If they are then refused, only their other spellings are. */
  readonly lent?: Lent;
  /** Set if `past` admits unauthenticated clients. */
  readonly isOpen?: boolean;
  /** Set if the rule's own authentication would let CORS preflights reach these paths. */
  readonly refusesPreflights?: boolean;
  /** Set if the rule's author needs no warning: the bypass takes a method override, or an unusual spelling of a path. */
  readonly isSettled?: boolean;
};

/** `added` are copies of guards, which follow the filters of `base`. */
type Lent = { readonly base: RuleFilters; readonly added: Filters };

/** Returns a function that finds the guarded rules whose paths a rule's rewrite can reach. */
export function createDetours(rules: Rules): (own: Rule) => readonly Detour[] {
  const guarded = rules.all.filter(({ guards }) => guards.some.some(({ choosesClients }) => choosesClients));
  const byDestination = Map.groupBy(
    guarded.flatMap((rule) => rule.destinations.map((at) => ({ rule, at }))),
    ({ at }) => at,
  );
  return (stated) => {
    if (pathChangeOf(stated.route) === undefined) return [];
    const { own, misled } = withoutMisledGuards(stated, rules);
    return [...new Set(own.destinations.flatMap((at) => byDestination.get(at) ?? []).map(({ rule }) => rule))]
      .toSorted((left, right) => left.index - right.index)
      .values()
      .flatMap((past) => (bypasses(own, past) ? detourOf(own, past, misled, rules) : []))
      .take(maxDetours + 1)
      .map((detour, index): Detour => (index < maxDetours ? detour : { past: detour.past, excepting: [] }))
      .toArray()
      .map((detour, index, all) =>
        detour.remedy === "borrow" && all.slice(index + 1).some((later) => isStricter(later.past, detour.past))
          ? refusing(detour)
          : detour,
      );
  };
}

/** The paths of an open rule are still served as that rule spells them. */
const refusing = ({ lent, ...detour }: Detour): Detour => ({
  ...detour,
  remedy: "refuse",
  ...(lent && detour.isOpen && { lent }),
});

const testsPaths = ({ filter }: Guard): boolean =>
  (filter ? testsDecidingAt(filter) : []).some(({ on }) => on === "path");

const isIgnoredOn = ({ origin }: Route, { unless = [] }: FilterException): boolean =>
  unless.some(({ rule }) => isSameRule(rule, origin));

/** A policy for paths that ignores its exception on a rewriting rule runs there, but sees the wrong paths. */
function withoutMisledGuards(own: Rule, { host }: Rules) {
  const excepted = [...(host.filters ?? []), ...filtersOfRoute(own.route)].filter(({ except }) =>
    except?.some((entry) => isIgnoredOn(own.route, entry)),
  );
  const { all } = own.guards;
  const misled = (all ?? [])
    .filter((guard) => excepted.some(({ origin }) => deepEqual(origin, guard.filter?.origin)) && testsPaths(guard))
    .map(({ id }) => id);
  return { misled, own: { ...own, guards: { ...own.guards, all: all?.filter(({ id }) => !misled.includes(id)) } } };
}

/** Below a wider rule, a case-sensitive backend may treat `/admin/HELP` as a page of `/admin`. */
function isStricter(wider: Rule, own: Rule): boolean {
  const [one = allPaths, other = allPaths] = [targetOf(wider.route), targetOf(own.route)];
  return overlap(lower(one), lower(other)) && admitsOthers(own.guards, wider.guards);
}

function detourOf(own: Rule, past: Rule, misled: readonly Guard["id"][], rules: Rules): readonly Detour[] {
  if (targetOf(past.route) === undefined || deepEqual(own.route.origin, past.route.origin)) return [];
  const lead = leadOf(own.route, past.route);
  const { kind, paths } = lead;
  if (kind === "none") return [];
  const isSettled = isOdd(own, past, lead, rules);
  const { skipped = [], lacked = [] } = lossesOf(own, past, rules);
  const isMisled = ({ id }: Guard) => misled.includes(id);
  // An exception that reaches all of a guarded rule applies only if it also names the rewritten paths, which shows that
  // its author intends this.
  const ignoring = skipped.filter((guard) => isMisled(guard) || kind !== "whole" || past.route.match.method);
  const isKnown = paths !== undefined && kind !== "unknown";
  const canCopy = (guard: Guard) => isKnown && copiesOf([guard], own.route, past.route) !== undefined;
  const copied = ignoring.filter(
    (each) => testsPaths(each) && (isMisled(each) || isLenient(each, past)) && canCopy(each),
  );
  const excepting = ignoring.filter((guard) => !copied.includes(guard) && !isMisled(guard));
  const hasAlternative = hasOtherAuthentication(own, past);
  const gaps = hasAlternative && isKnown ? gapsOf(own, past, lacked) : undefined;
  const policies = gaps ? lacked.filter((each) => isPolicy(each) && isLenient(each, past) && canCopy(each)) : [];
  const remedy = isKnown && remedyOf(own, past, excepting, hasAlternative ? [] : lacked, [...copied, ...policies]);
  const detour = { ...gaps, ...remedy, past, excepting: [...excepting, ...(gaps?.excepting ?? [])], isSettled };
  if (paths && (remedy || detour.refusesPreflights || detour.excepting.length > 0))
    return [
      {
        ...detour,
        paths,
        openings: [...openingsOf(own, past, rules), ...(gaps ? openRulesBefore(past, own, rules) : [])],
      },
    ];
  const isTold = kind === "some" || (!hasAlternative && !needsNoWarning(own, past, kind));
  return isTold && !isSettled && ![...skipped, ...lacked].every(isMisled) ? [{ past, excepting: [] }] : [];
}

/** Two different kinds of authentication are alternatives, and neither admits unauthenticated clients. */
const hasOtherAuthentication = ({ guards }: Rule, { guards: past }: Rule): boolean =>
  guards.isGuarded &&
  past.all !== undefined &&
  guards.some.some(({ id, choosesClients }) => choosesClients && !past.some.some((each) => each.id === id));

/** The earlier rules that only turn some clients away. Their paths need no authentication. */
const openRulesBefore = (past: Rule, own: Rule, { near }: Rules): readonly Opening[] =>
  near(past)
    .filter((each) => each.index < past.index && each.route.action.kind === "forward" && bypasses(own, each))
    .filter((each) => lostGuards(own.guards, each.guards).every((one) => !one.choosesClients || isLenient(one, each)))
    .map(({ route }) => ({ match: route.match, of: route }));

const allowsPreflights = ({ filter }: Guard): boolean =>
  filter !== undefined && plainEffectsOf(filter).cases.some(({ shown }) => shown === preflight);

/**
 * How to close the gaps that exceptions and CORS preflights leave in a rule's authentication, as far as the `lacked`
 * guards do not have them too. Undefined if it has none.
 */
function gapsOf({ route, guards }: Rule, past: Rule, lacked: readonly Guard[]) {
  const own = (guards.all ?? []).filter((guard) => guard.choosesClients && effectOn(route, guard) === "guards");
  const exceptionsOf = ({ filter }: Guard) =>
    (filter?.except ?? [])
      .filter((entry) => !isIgnoredOn(route, entry))
      .map(({ isByRoute: _isByRoute, unless: _unless, ...entry }) => entry);
  const isForAnybody = ({ clients }: FilterException) => clients?.map(formatRange).some(isWide) ?? true;
  if (!own.every((guard) => allowsPreflights(guard) || exceptionsOf(guard).some(isForAnybody))) return undefined;
  const strict = lacked.filter((guard) => !isLenient(guard, past));
  const isHarmless = (entry: FilterException) =>
    !isForAnybody(entry) || strict.every(({ except }) => !entry.path && except.some((each) => deepEqual(each, entry)));
  return {
    excepting: own
      .filter((guard) => !exceptionsOf(guard).every(isHarmless))
      .map((guard) => ({ ...guard, except: exceptionsOf(guard).filter(isHarmless) })),
    refusesPreflights: route.cors === undefined && own.every(allowsPreflights) && !strict.every(allowsPreflights),
  };
}

function remedyOf(
  own: Rule,
  past: Rule,
  excepting: readonly Guard[],
  lacked: readonly Guard[],
  copied: readonly Guard[],
): Pick<Detour, "remedy" | "lent" | "isOpen"> | undefined {
  if (excepting.some((guard) => namesPathsOf(guard, [own, past]))) return { remedy: "refuse" };
  if (lacked.length + copied.length === 0) return undefined;
  const isOpen = lacked.every((guard) => isLenient(guard, past));
  const borrows = lacked.length > 0 && canBorrow(own, past, lacked);
  const added =
    borrows || isOpen ? copiesOf([...(borrows ? [] : lacked), ...copied], own.route, past.route) : undefined;
  if (added === undefined) return { remedy: "refuse" };
  // The route for an exception of a fixed response has only the requests with its mark.
  const remedy = past.route.skips?.some(gatesAnswer) ? "refuse" : "borrow";
  return { remedy, isOpen, lent: { base: borrows ? past.route : own.route, added } };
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
  return all.slice(0, own.index).some((each) => takesPath(each.route.match.path, paths.example));
}

/**
 * The usual way to expose a part of a guarded application is a rule for that part. A broken rule has its own status.
 */
const needsNoWarning = ({ route }: Rule, { route: past }: Rule, kind: Lead["kind"]): boolean =>
  isStandIn(past.action) ||
  (kind === "part" &&
    !deepEqual(targetOf(past), targetOf(route)) &&
    (deepEqual(targetOf(past), allPaths) || coversPaths(past.match.path, route.match.path)));

const borrowing = (
  own: Route,
  past: Route,
  { base: { filters, extensions, extensionNamespaces }, added }: Lent,
): Route => ({
  ...own,
  name: `${own.name} like ${past.name}`,
  extensions: [...extensions, ...added.map((each) => ({ origin: past.origin, ...each }))],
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
    ...detoursOf(rule).flatMap(({ past, lent }) => (lent ? borrowing(rule.route, past.route, lent) : [])),
  ]);
}

/**
 * The subsets of a rule's `step` whose rewrite reaches guarded paths, and those of them that the host leaves public.
 */
function partsOf(step: Step, own: Rule, { past, paths, openings: stated = [] }: Detour, maxOpenings: number) {
  const change = pathChangeOf(own.route);
  if (paths === undefined || change === undefined) return { open: [], guarded: [] };
  const { marks: _marks, method, ...match } = past.route.match;
  const openings = (isExact(own.route.match.path, change) ? stated : [])
    .flatMap((opening) => withoutForeignMarks(opening, own.route))
    .slice(0, maxOpenings);
  const shown =
    (step.shown ?? (step.narrowing.length === 0 && deepEqual(step.route.match, own.route.match)))
      ? paths.usual
      : undefined;
  const guarded = alsoMatching({ ...narrowed(step, byPath(paths.pattern)), shown }, match).flatMap((each) =>
    method
      ? [
          ...alsoMatching(each, { ...match, method, headers: [], queryParams: [] }),
          ...overridden({ ...each, shown: undefined }, naming(method)),
        ]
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
export const stepsOfDetours = (step: Step, own: Rule, detours: readonly Detour[], maxOpenings: number) =>
  detours.flatMap((detour): readonly Step[] => {
    const { remedy, past, lent, refusesPreflights } = detour;
    const change = pathChangeOf(own.route);
    if (change === undefined || (remedy === undefined && !refusesPreflights)) return [];
    const { open, guarded } = partsOf(step, own, detour, Math.ceil(maxOpenings / detours.length));
    const refused = (each: Step): Step => ({ ...each, refusal: "guarded-rewrite" });
    const preflights = (refusesPreflights ? guarded : []).map((each) => ({
      ...narrowed(each, ...preflightTests),
      shown: undefined,
    }));
    const whole = { ...past.route.match, headers: [], queryParams: [] };
    const parts = past.route.skips?.some(gatesAnswer)
      ? withoutForeignMarks({ match: whole, of: past.route }, own.route)
      : [{ match: { ...whole, marks: [] } }];
    const asSpelled = (each: Step) =>
      parts.flatMap((part) => stepsOfOpening(each, own.route, change, part, past.route));
    const served = (remedy === "borrow" ? guarded : guarded.flatMap(asSpelled)).flatMap((each) => {
      if (lent === undefined) return [];
      const copy = { ...each, route: borrowing(each.route, past.route, lent), lender: past.index };
      return [
        ...unjudgedOverrides({ ...each, shown: undefined }, lent.added),
        removing(copy, headersDecidingIn(lent.added)),
      ];
    });
    const rest = remedy === "refuse" ? guarded.map((each) => (lent ? { ...each, shown: undefined } : each)) : [];
    return [...open, ...preflights.map(refused), ...served, ...rest.map(refused)];
  });

const preflightTests = [
  { header: ":method", pattern: "OPTIONS" },
  { header: "access-control-request-method", pattern: ".+" },
];

/** The requests of a rewrite bypass, in a form that an exception can test. If there is no such form, the guard runs. */
export function exceptedDetourOf(own: Rule, detour: Detour): readonly ExceptedDetour[] {
  const step = stepOf({ ...own, route: { ...own.route, match: { path: allPaths, headers: [], queryParams: [] } } });
  const parts = partsOf({ ...step, shown: allPaths }, own, detour, maxDetours / 4);
  const testsOf = (steps: readonly Step[]) =>
    steps
      .map(({ narrowing, route: { match } }) =>
        match.method ? [...narrowing, { header: ":method", pattern: match.method }] : narrowing,
      )
      .filter((tests) => tests.every(({ pattern }) => regexProblem(pattern, maxRegexProgramSize) === undefined));
  const open = parts.open.filter(({ route: { match } }) => !hasValueConditions(match) && !match.marks);
  const shownOpen = open.flatMap(({ shown: path, route: { match } }) =>
    path ? { path, ...(match.method && { method: match.method }) } : [],
  );
  const [guarded, { method }] = [testsOf(parts.guarded), detour.past.route.match];
  if (guarded.length === 0 || detour.paths === undefined) return [];
  return [
    {
      rule: own.route.origin,
      guarded,
      open: testsOf(open),
      shown: { path: detour.paths.usual, ...(method && { method }) },
      ...(shownOpen.length > 0 && { shownOpen }),
    },
  ];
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
  const shown = step.shown && (partly(target, own.match.path, change).paths?.usual ?? step.shown);
  return pattern === undefined
    ? []
    : alsoMatching({ ...narrowed(step, byPath(pattern), isPlain, ...overrides), shown }, match);
}
