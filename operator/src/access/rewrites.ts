// A rule that rewrites `/de` to `/` would serve `/de/admin` without the guard that `/admin` has at the same backend. That
// guard would see the wrong path, so the rule refuses those requests. A rule that rewrites to a part of a guarded rule opens
// that part, as a more specific rule would.
import { isStandIn, type PathChange, pathChangeOf, type PathMatch, type Route } from "../core/ir/index.ts";
import { deepEqual } from "../core/lib/index.ts";
import { ignoringParameters, inAnyCase, isUnambiguousPath, leavingPrefix, unambiguousPath } from "../filters/index.ts";
import { conditionOfPath } from "./conditions/matchers.ts";
import { holds } from "./conditions/sample.ts";
import { filtersAt, naming, overridden } from "./overrides.ts";
import { allPaths, coversPaths, lower, overlap, startOf, withoutSlash } from "./paths.ts";
import { isExact, type Leading, pathsAtBackend, pathsLeadingTo } from "./rewritten-paths.ts";
import { admitsOthers, lostGuards } from "./route-guards.ts";
import { bypasses, type Opening, openingsOf, type Rule, type Rules } from "./rules.ts";
import { alsoMatching, byPath, narrowed, type Step, withoutOverride, withQuery } from "./step.ts";

/** Each refusal is a route of Envoy. Beyond this number, a rule only gets the warning. */
export const maxRefusals = 64;

const targetOf = (route: Route) => pathsAtBackend(route.match.path, pathChangeOf(route));

/**
 * Where a rewrite leads. With `part`, it names a part of a guarded rule's paths. With `some`, those of its own paths that
 * match the pattern lead there. With `whole`, it serves just what the guarded rule does.
 */
export type Lead = { readonly kind: "none" | "part" | "whole" | "unknown" | "some"; readonly pattern?: string };

export function leadOf(own: Route, guarded: Route): Lead {
  const [{ path }, change, result, target] = [own.match, pathChangeOf(own), targetOf(own), targetOf(guarded)];
  if (change === undefined || deepEqual([path, change], [guarded.match.path, pathChangeOf(guarded)]))
    return { kind: "none" };
  // Envoy does not normalize a rewritten path, so a backend may read `/public/..` as `/`.
  const [start = ""] = change.kind === "regex" ? change.substitution.split("\\") : [change.value];
  if (target === undefined || !isUnambiguousPath(start)) return { kind: "unknown" };
  const reach = lower(result ?? { kind: "prefix", value: start.replace(/\/[^/]*$/, "") || "/" });
  if (isExact(path, change) && !overlap(reach, lower(target))) return { kind: "none" };
  const leading = pathsLeadingTo(target, path, change);
  if (leading.kind !== "all" && !coversPaths(lower(target), reach)) return partly(leading);
  if (reach.kind !== "prefix" || !coversPaths(reach, lower(target))) return { kind: "part" };
  return result && path.kind === "prefix" ? { kind: "whole", pattern: ".*" } : { kind: "unknown" };
}

function partly(leading: Leading): Lead {
  const pattern = leading.kind === "some" ? ignoringParameters(inAnyCase(leading.pattern)) : undefined;
  return pattern ? { kind: "some", pattern } : { kind: leading.kind === "none" ? "none" : "unknown" };
}

export type Detour = {
  readonly past: Rule;
  /** A pattern for the paths that the rule refuses. */
  readonly refused?: string;
  /** Set if the rule's author need not hear of it: only odd spellings and overrides are refused. */
  readonly isSettled?: boolean;
};

/** Returns a function for the guarded rules to whose paths a rule rewrites. */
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
          .take(maxRefusals + 1)
          .map((detour, index) => (index < maxRefusals ? detour : { past: detour.past }))
          .toArray();
}

function detourOf(own: Rule, past: Rule, rules: Rules): readonly Detour[] {
  const [{ match, origin }, target] = [own.route, targetOf(past.route)];
  if (target === undefined || deepEqual(origin, past.route.origin)) return [];
  const { kind, pattern } = leadOf(own.route, past.route);
  if (kind === "none") return [];
  const { method } = past.route.match;
  const isOtherMethod = method !== undefined && (match.method ?? method) !== method;
  const isSettled = isOtherMethod || (kind === "some" && hasOwnRule(own.route, target, rules));
  // Two logins of different kinds are two ways in, and neither admits strangers.
  const isLaxer = !own.guards.isGuarded || !admitsOthers(past.guards, own.guards);
  const skipped = skippedGuards(own, past, rules);
  // An exception that leads to a whole rule holds only if it names the new paths too, and then its author means it.
  const isMeant = kind === "whole" && method === undefined;
  const refuses = skipped.some((isSkipped) => (isSkipped ? !isMeant : isLaxer));
  if (pattern !== undefined && refuses) return [{ past, refused: pattern, isSettled }];
  const isTold = kind === "some" || (isLaxer && !isStandIn(past.route.action) && !isUsualPart(own, past, kind));
  return isTold && !isSettled ? [{ past }] : [];
}

/** For each guard that a rule lacks, whether that is by an exception. */
const skippedGuards = (own: Rule, past: Rule, rules: Rules): readonly boolean[] =>
  lostGuards(own.guards, past.guards)
    .filter(({ choosesClients }) => choosesClients)
    .map(({ filter }) =>
      filtersAt(rules, own.route).some(({ except, origin }) => except && deepEqual(origin, filter?.origin)),
    );

/** The usual way to open a part of a guarded application is a rule for that part. */
const isUsualPart = ({ route }: Rule, { route: past }: Rule, kind: Lead["kind"]): boolean =>
  kind === "part" &&
  !deepEqual(targetOf(past), targetOf(route)) &&
  (deepEqual(targetOf(past), allPaths) || coversPaths(past.match.path, route.match.path));

/** Whether an earlier rule takes the usual spelling of the path that leads to the target. */
function hasOwnRule(route: Route, target: PathMatch, { host }: Rules): boolean {
  const start = (path: PathMatch) => withoutSlash(startOf({ ...path, value: path.value.replace("(?i)", "") }));
  const rest = start(target).slice(targetOf(route)?.value.length);
  const sent = new Map([["path", [`${start(route.match.path)}/${rest}`.replaceAll(/\/+/g, "/")]]]);
  return host.routes.find((each) => each === route || holds(conditionOfPath(each.match.path), sent)) !== route;
}

/** The steps that precede a `step` of a rule: for each detour those that serve what is open, and then its refusal. */
export const stepsOfDetours = (
  step: Step,
  own: Rule,
  detours: readonly Detour[],
  rules: Rules,
  maxOpenings: number,
): readonly Step[] =>
  detours.flatMap(({ past, refused }) => {
    const change = pathChangeOf(own.route);
    if (refused === undefined || change === undefined) return [];
    const { marks: _marks, method, ...match } = past.route.match;
    const refusals = alsoMatching(narrowed({ ...step, refusal: "guarded-rewrite" }, byPath(refused)), match);
    const openings = isExact(own.route.match.path, change)
      ? openingsOf(own, past, rules).slice(0, Math.ceil(maxOpenings / detours.length))
      : [];
    return [
      ...openings.flatMap((opening) => stepsOfOpening(step, own.route, change, opening, past.route)),
      ...refusals.flatMap((each) =>
        method
          ? [
              ...alsoMatching(each, { ...past.route.match, headers: [], queryParams: [] }),
              ...overridden(each, naming(method)),
            ]
          : each,
      ),
    ];
  });

function stepsOfOpening(step: Step, own: Route, change: PathChange, { match, of }: Opening, past: Route) {
  const [target, guarded] = [pathsAtBackend(match.path, pathChangeOf(of ?? past)), targetOf(past)];
  const isRewritten = pathChangeOf(of ?? past) !== undefined;
  // We know where a rewritten path arrives only for a rule that names a part of the guarded one.
  const isPart = of && target && guarded && coversPaths(past.match.path, match.path) && !coversPaths(target, guarded);
  if (target === undefined || (isRewritten && !isPart)) return [];
  const leading = pathsLeadingTo(target, own.match.path, change);
  if (leading.kind !== "some") return [];
  const pattern = target.kind === "regex" ? ignoringParameters(leading.pattern) : withQuery(leading.pattern);
  const isPlain = target.kind === "regex" ? byPath(unambiguousPath) : byPath(leavingPrefix, true);
  const overrides = match.method === undefined ? [] : withoutOverride;
  return pattern === undefined ? [] : alsoMatching(narrowed(step, byPath(pattern), isPlain, ...overrides), match);
}
