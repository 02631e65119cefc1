// A rule that rewrites `/de` to `/` would serve `/de/admin` without the guard (auth filter) that `/admin` has at the
// same backend. This file finds such bypasses, and chooses a remedy for each guard that is bypassed:
//
//   the rewriting rule                       its requests for the guarded paths
//   is excepted from the guard               ignore that exception
//   has other authentication                 need only that, but cannot skip it (own-authentication.ts)
//   lacks the guard                          pass the guarded rule's filters if that is safe (borrowed-filters.ts),
//                                            and otherwise get 403
//   rewrites to a part of the guarded rule   are served: the rule exposes that part, as a more specific rule would
//   rewrites in a way that we cannot follow  are served, and the rule gets a warning
import { filtersOfRoute, isSubstituteResponse, pathChangeOf } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import { gatesDirectResponse } from "../../filters/index.ts";
import { filtersDecidingOn } from "../override-headers.ts";
import { admitsMoreClients, type Guard, isIgnoredOn, isLenient, isPolicy, lostClientGuards } from "../rules/guards.ts";
import {
  allPaths,
  coversPaths,
  literalPrefixOf,
  lowerCaseMatch,
  matchesPath,
  mayStartWith,
  pathsOverlap,
} from "../rules/paths.ts";
import { bypassesGuards, type Exemption, exemptionsOf, type HostRule, type HostRules } from "../rules/rules.ts";
import { testsDecidingAt } from "../verdict/verdict.ts";
import { type BorrowedFilters, canBorrowAll, copyGuards } from "./borrowed-filters.ts";
import { gapsOfAuthentication, hasOtherAuthentication, openRulesBefore } from "./own-authentication.ts";
import { backendPathsOf, type RewriteReach, rewriteReachOf } from "./reach.ts";

/** Each bypass costs Envoy a route or a test. Beyond this number, a rule only gets the warning. */
export const maxBypasses = 64;

export type RewriteBypass = Remedy & {
  readonly guarded: HostRule;
  /** The paths, as clients send them, that the bypass concerns. If undefined, the requests are served unchanged. */
  readonly paths?: RewriteReach["paths"];
  /** The guards that ignore their exceptions for these paths, apart from the exceptions that are listed in each. */
  readonly enforced: readonly Guard[];
  /** The requests among these that the host already serves without the guards. The remedy spares them. */
  readonly exemptions?: readonly Exemption[];
  /** Set if the rule's own authentication would let CORS preflights reach these paths. */
  readonly refusesPreflights?: boolean;
  /** Set if the bypass takes a method override, or an unusual variant of a path. It then gets no warning. */
  readonly isUnusual?: boolean;
};

type Remedy = {
  /** Set if ignoring exceptions is not enough. */
  readonly remedy?: "borrow" | "refuse";
  /** With `refuse`, these filters still serve the paths in the very form in which the guarded rule matches them. */
  readonly borrowed?: BorrowedFilters;
  /** Set if the missing guards admit unauthenticated clients. */
  readonly isOpen?: boolean;
};

/** Returns a function for the bypasses of a rule, in the order of the guarded rules. */
export function createBypassFinder(rules: HostRules): (rewriting: HostRule) => readonly RewriteBypass[] {
  const byDestination = Map.groupBy(
    rules.all
      .filter(({ guards }) => guards.possible.some(({ choosesClients }) => choosesClients))
      .flatMap((rule) => rule.destinations.map((at) => ({ rule, at }))),
    ({ at }) => at,
  );
  return (given) => {
    if (pathChangeOf(given.route) === undefined) return [];
    const oldPathIds = guardsSeeingOldPath(given, rules);
    const certain = given.guards.certain?.filter(({ id }) => !oldPathIds.includes(id));
    const rewriting = { ...given, guards: { ...given.guards, certain } };
    return [...new Set(given.destinations.flatMap((at) => byDestination.get(at) ?? []).map(({ rule }) => rule))]
      .toSorted((left, right) => left.index - right.index)
      .values()
      .flatMap((guarded) => (bypassesGuards(rewriting, guarded) ? bypassOf(rewriting, guarded, oldPathIds, rules) : []))
      .take(maxBypasses + 1)
      .map((each, index): RewriteBypass => (index < maxBypasses ? each : { guarded: each.guarded, enforced: [] }))
      .toArray()
      .map((each, index, all) => refusedBelowStricter(each, all.slice(index + 1)));
  };
}

const pathTestsOf = ({ filter }: Guard) => (filter ? testsDecidingAt(filter) : []).filter(({ on }) => on === "path");

/**
 * The policies for paths that run on a rule because its rewrite voids their exception. They see `/de/admin` in place of
 * `/admin`, so they count as lost.
 */
function guardsSeeingOldPath({ route, guards }: HostRule, { host }: HostRules): readonly Guard["id"][] {
  const voided = [...(host.filters ?? []), ...filtersOfRoute(route)].filter(({ except }) =>
    except?.some((entry) => isIgnoredOn(route, entry)),
  );
  return (guards.certain ?? [])
    .filter((guard) => voided.some(({ origin }) => deepEqual(origin, guard.filter?.origin)))
    .flatMap((guard) => (pathTestsOf(guard).length > 0 ? guard.id : []));
}

function bypassOf(
  rewriting: HostRule,
  guarded: HostRule,
  oldPathIds: readonly Guard["id"][],
  rules: HostRules,
): readonly RewriteBypass[] {
  const [own, other] = [rewriting.route, guarded.route];
  if (backendPathsOf(other) === undefined || deepEqual(own.origin, other.origin)) return [];
  const reach = rewriteReachOf(own, other);
  const { kind, paths } = reach;
  if (kind === "none") return [];
  const isUnusual = needsUnusualRequest(rewriting, guarded, reach, rules);
  const closed = paths && closeBypass(rewriting, guarded, kind, oldPathIds, rules);
  if (closed) return [{ ...closed, paths, isUnusual }];
  const isExpected = hasOtherAuthentication(rewriting, guarded) || isIntended(rewriting, guarded, kind);
  const losesGuard = lostClientGuards(rewriting.guards, guarded.guards).some(({ id }) => !oldPathIds.includes(id));
  return losesGuard && (kind === "some" || !isExpected) && !isUnusual ? [{ guarded, enforced: [] }] : [];
}

/** Finds a remedy for each lost guard. Undefined if none is needed, or possible. */
function closeBypass(
  rewriting: HostRule,
  guarded: HostRule,
  kind: RewriteReach["kind"],
  oldPathIds: readonly Guard["id"][],
  rules: HostRules,
) {
  const [own, other, isKnown] = [rewriting.route, guarded.route, kind !== "unknown"];
  const seesOldPath = ({ id }: Guard) => oldPathIds.includes(id);
  const hasException = ({ filter }: Guard) =>
    filtersDecidingOn(rules, own).some((each) => each.except && deepEqual(each.origin, filter?.origin));
  const { excepted = [], lacked = [] } = Object.groupBy(lostClientGuards(rewriting.guards, guarded.guards), (guard) =>
    seesOldPath(guard) || hasException(guard) ? "excepted" : "lacked",
  );
  const canCopy = (guard: Guard) => isKnown && copyGuards([guard], own, other) !== undefined;
  // If the rewrite reaches all of a guarded rule, exceptions.ts has left only the exceptions that name the rewritten
  // paths. Their author intends this.
  const needed = excepted.filter((guard) => seesOldPath(guard) || kind !== "whole" || other.match.method);
  // Without its exception, a policy for paths would still see the wrong path. So a copy of it runs.
  const copied = needed.filter(
    (each) => pathTestsOf(each).length > 0 && (seesOldPath(each) || isLenient(each, other)) && canCopy(each),
  );
  const asTheyAre = needed.filter((guard) => !copied.includes(guard) && !seesOldPath(guard));

  const isAlternative = hasOtherAuthentication(rewriting, guarded);
  const gaps = isAlternative && isKnown ? gapsOfAuthentication(rewriting, guarded, lacked) : undefined;
  // The clients that use these gaps must pass the deny lists of the guarded rule.
  const policies = gaps ? lacked.filter((each) => isPolicy(each) && isLenient(each, other) && canCopy(each)) : [];

  const remedy =
    isKnown && remedyOf(rewriting, guarded, asTheyAre, isAlternative ? [] : lacked, [...copied, ...policies]);
  const enforced = [...asTheyAre, ...(gaps?.enforced ?? [])];
  if (!remedy && !gaps?.refusesPreflights && enforced.length === 0) return undefined;
  // A rule with authentication borrows nothing from an open rule, so no earlier route has taken the paths of that one.
  const open = isKnown && rewriting.guards.isGuarded ? openRulesBefore(guarded, rewriting, rules) : [];
  return { ...gaps, ...remedy, guarded, enforced, exemptions: [...exemptionsOf(rewriting, guarded, rules), ...open] };
}

/** `enforced` guards run on the rule as they are. The `lacked` ones must be borrowed, and the `copied` ones have copies. */
function remedyOf(
  rewriting: HostRule,
  guarded: HostRule,
  enforced: readonly Guard[],
  lacked: readonly Guard[],
  copied: readonly Guard[],
): Remedy | undefined {
  const [own, other] = [rewriting.route, guarded.route];
  const testsTheirPaths = ({ by, value }: ReturnType<typeof pathTestsOf>[number]) =>
    [own, other].some(({ match }) => mayStartWith(match.path, literalPrefixOf({ kind: by, value })));
  if (enforced.flatMap(pathTestsOf).some(testsTheirPaths)) return { remedy: "refuse" };
  if (lacked.length + copied.length === 0) return undefined;
  const isOpen = lacked.every((guard) => isLenient(guard, other));
  const borrowsAll = lacked.length > 0 && canBorrowAll(rewriting, guarded, lacked);
  const added = borrowsAll ? copyGuards(copied, own, other) : isOpen && copyGuards([...lacked, ...copied], own, other);
  if (!added) return { remedy: "refuse" };
  // The route for an exception of a fixed response has only the requests with its mark.
  const remedy = other.skips?.some(gatesDirectResponse) ? "refuse" : "borrow";
  return { remedy, isOpen, borrowed: { base: borrowsAll ? other : own, added } };
}

/**
 * A case-sensitive backend may treat `/admin/HELP` as a page of `/admin`. So the filters of `/admin/help` are not enough
 * if `/admin` has other guards. Two rules that differ only in headers or parameters have no such paths.
 */
function refusedBelowStricter(bypass: RewriteBypass, later: readonly RewriteBypass[]): RewriteBypass {
  const { borrowed, ...rest } = bypass;
  const pathsOf = ({ guarded }: RewriteBypass) => lowerCaseMatch(backendPathsOf(guarded.route) ?? allPaths);
  const targetOf = ({ guarded: { route } }: RewriteBypass) => [
    route.match.path,
    route.match.method,
    pathChangeOf(route),
  ];
  const isStricter = (wider: RewriteBypass) =>
    !deepEqual(targetOf(wider), targetOf(bypass)) &&
    pathsOverlap(pathsOf(wider), pathsOf(bypass)) &&
    admitsMoreClients(bypass.guarded.guards, wider.guarded.guards);
  if (bypass.remedy !== "borrow" || !later.some(isStricter)) return bypass;
  return { ...rest, remedy: "refuse", ...(borrowed && bypass.isOpen && { borrowed }) };
}

/** Whether the bypass needs a method override, or a variant of a path whose usual form goes to an earlier rule. */
function needsUnusualRequest(
  rewriting: HostRule,
  guarded: HostRule,
  { kind, paths }: RewriteReach,
  { all }: HostRules,
): boolean {
  const { method } = guarded.route.match;
  if (method !== undefined && (rewriting.route.match.method ?? method) !== method) return true;
  if (kind !== "some" || paths === undefined) return false;
  return all.slice(0, rewriting.index).some((each) => matchesPath(each.route.match.path, paths.example));
}

/** The usual way to expose a part of a guarded application is a rule for that part. A broken rule has its own status. */
const isIntended = ({ route }: HostRule, { route: guarded }: HostRule, kind: RewriteReach["kind"]): boolean =>
  isSubstituteResponse(guarded.action) ||
  (kind === "part" &&
    !deepEqual(backendPathsOf(guarded), backendPathsOf(route)) &&
    (deepEqual(backendPathsOf(guarded), allPaths) || coversPaths(guarded.match.path, route.match.path)));
