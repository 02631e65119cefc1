// A rule that rewrites `/de` to `/` would serve `/de/admin` without the guard that `/admin` has at the same backend.
// This file finds such bypasses, and chooses a remedy for each guard that is bypassed:
//
//   the rewriting rule                       its requests for the guarded paths
//   is excepted from the guard               ignore that exception
//   has other authentication                 need only that, but cannot skip it (own-authentication.ts)
//   lacks the guard                          pass the guarded rule's filters if that is safe (borrowed-filters.ts),
//                                            and otherwise get 403
//   rewrites to a part of the guarded rule   are served: the rule exposes that part, as a more specific rule would
//   rewrites in a way that we cannot follow  are told apart while they are served (unpredictable.ts)
import { filtersOfRoute, isSubstituteResponse, pathChangeOf } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import { isDirectResponseGate } from "../../filters/index.ts";
import { routeSpecificFilters } from "../override-headers.ts";
import {
  admitsAnonymousClients,
  admitsMoreClients,
  bypassedAccessGuards,
  type Guard,
  isExceptionIgnoredOn,
  isRbacGuard,
} from "../rules/guards.ts";
import {
  allPaths,
  coversPaths,
  literalPrefixOf,
  lowerCaseMatch,
  matchesAllRequests,
  matchesPath,
  mayStartWith,
  pathsOverlap,
} from "../rules/paths.ts";
import { bypassesGuards, type Exemption, exemptionsOf, type HostRule, type HostRules } from "../rules/rules.ts";
import { pathAndMethodTestsOf } from "../verdict/verdict.ts";
import { type BorrowedFilters, canBorrowAllFilters, copyGuards } from "./borrowed-filters.ts";
import { closeAuthenticationGaps, earlierPublicExemptions, hasOtherAuthentication } from "./own-authentication.ts";
import { isExactRewrite } from "./paths.ts";
import { backendPathsOf, type RewriteOverlap, rewriteOverlapOf } from "./reach.ts";

/** Each bypass costs Envoy a route or a test. Beyond this number, a rule only gets the warning. */
export const maxBypassesPerRule = 64;

export type RewriteBypass = Remedy & {
  readonly guarded: HostRule;
  /** The paths, as clients send them, that the bypass concerns. If undefined, no route is added for it. */
  readonly paths?: RewriteOverlap["paths"];
  /** The guards that ignore their exceptions for these paths, apart from the exceptions that are listed in each. */
  readonly enforced: readonly Guard[];
  /** The requests among these that the host already serves without the guards. The remedy spares them. */
  readonly exemptions?: readonly Exemption[];
  /** Set if the rule's own authentication would let CORS preflights reach these paths. */
  readonly refusesPreflights?: boolean;
  /** Set if the bypass gets no warning, as when it takes a method override or an unusual variant of a path. */
  readonly isUnusual?: boolean;
};

type Remedy = {
  /** Set if ignoring exceptions is not enough. */
  readonly remedy?: "borrow" | "refuse";
  /** With `refuse`, these filters still serve the paths in the very form in which the guarded rule matches them. */
  readonly borrowed?: BorrowedFilters;
  /** Set if the missing guards admit unauthenticated clients, as a deny list does. */
  readonly isOpen?: boolean;
};

/** Returns a function for the bypasses of a rule, in the order of the guarded rules. */
export function createBypassFinder(rules: HostRules): (rewriting: HostRule) => readonly RewriteBypass[] {
  const byDestination = Map.groupBy(
    rules.all
      .filter(({ guards }) => guards.possible.some(({ choosesClients }) => choosesClients))
      .flatMap((rule) => rule.destinations.map((destination) => ({ rule, at: destination }))),
    ({ at: destination }) => destination,
  );
  return (rule) => {
    if (pathChangeOf(rule.route) === undefined) return [];
    const preRewriteGuardIds = guardsSeeingPreRewritePath(rule, rules);
    const certain = rule.guards.certain?.filter(({ id }) => !preRewriteGuardIds.includes(id));
    const rewriting = { ...rule, guards: { ...rule.guards, certain } };
    return [
      ...new Set(
        rule.destinations.flatMap((destination) => byDestination.get(destination) ?? []).map((other) => other.rule),
      ),
    ]
      .toSorted((left, right) => left.index - right.index)
      .values()
      .flatMap((guarded) =>
        bypassesGuards(rewriting, guarded) ? bypassOf(rewriting, guarded, preRewriteGuardIds, rules) : [],
      )
      .take(maxBypassesPerRule + 1)
      .map(
        (each, index): RewriteBypass => (index < maxBypassesPerRule ? each : { guarded: each.guarded, enforced: [] }),
      )
      .toArray()
      .map((each, index, all) => refuseIfUnderStricterRule(each, all.slice(index + 1)));
  };
}

const pathTestsOf = ({ filter }: Guard) =>
  (filter ? pathAndMethodTestsOf(filter) : []).filter(({ on }) => on === "path");

/**
 * Returns the IDs of the path-based RBAC guards that run on a rule only because its rewrite voids their exception.
 * Envoy runs them before the rewrite, so they see `/de/admin` in place of `/admin`, and count as bypassed.
 */
function guardsSeeingPreRewritePath({ route, guards }: HostRule, { host }: HostRules): readonly Guard["id"][] {
  const voided = [...(host.filters ?? []), ...filtersOfRoute(route)].filter(({ except }) =>
    except?.some((entry) => isExceptionIgnoredOn(route, entry)),
  );
  return (guards.certain ?? [])
    .filter((guard) => voided.some(({ origin }) => deepEqual(origin, guard.filter?.origin)))
    .flatMap((guard) => (pathTestsOf(guard).length > 0 ? guard.id : []));
}

function bypassOf(
  rewriting: HostRule,
  guarded: HostRule,
  preRewriteGuardIds: readonly Guard["id"][],
  rules: HostRules,
): readonly RewriteBypass[] {
  const [rewritingRoute, guardedRoute] = [rewriting.route, guarded.route];
  if (backendPathsOf(guardedRoute) === undefined || deepEqual(rewritingRoute.origin, guardedRoute.origin)) return [];
  const reach = rewriteOverlapOf(rewritingRoute, guardedRoute);
  const { kind, paths } = reach;
  if (kind === "none") return [];
  const isUnusual = needsUnusualRequest(rewriting, guarded, reach, rules);
  const remedied = paths && planBypassRemedy(rewriting, guarded, kind, preRewriteGuardIds, rules);
  if (remedied) return [{ ...remedied, paths, isUnusual: isUnusual || isWhollyExempt(rewriting, guarded, remedied) }];
  // A rule that fails closed has its own status, but the results of the rewrite must still be checked.
  if (kind === "unknown" && isSubstituteResponse(guardedRoute.action))
    return [{ guarded, enforced: [], isUnusual: true }];
  const isExpected = hasOtherAuthentication(rewriting, guarded) || isIntendedExposure(rewriting, guarded, kind);
  const losesGuard = bypassedAccessGuards(rewriting.guards, guarded.guards).some(
    ({ id }) => !preRewriteGuardIds.includes(id),
  );
  return losesGuard && (kind === "some" || !isExpected) && !isUnusual ? [{ guarded, enforced: [] }] : [];
}

/** Finds a remedy for each lost guard. Undefined if none is needed, or possible. */
function planBypassRemedy(
  rewriting: HostRule,
  guarded: HostRule,
  kind: RewriteOverlap["kind"],
  preRewriteGuardIds: readonly Guard["id"][],
  rules: HostRules,
) {
  const [rewritingRoute, guardedRoute, isKnown] = [rewriting.route, guarded.route, kind !== "unknown"];
  const seesPreRewritePath = ({ id }: Guard) => preRewriteGuardIds.includes(id);
  const hasException = ({ filter }: Guard) =>
    routeSpecificFilters(rules, rewritingRoute).some((each) => each.except && deepEqual(each.origin, filter?.origin));
  const { excepted = [], lacked: missingGuards = [] } = Object.groupBy(
    bypassedAccessGuards(rewriting.guards, guarded.guards),
    (guard) => (seesPreRewritePath(guard) || hasException(guard) ? "excepted" : "lacked"),
  );
  const canCopy = (guard: Guard) => isKnown && copyGuards([guard], rewritingRoute, guardedRoute) !== undefined;
  // If the rewrite reaches all of a guarded rule, exceptions.ts has left only the exceptions that name the rewritten
  // paths. Their author intends this.
  const needed = excepted.filter((guard) => seesPreRewritePath(guard) || kind !== "whole" || guardedRoute.match.method);
  // Without its exception, a policy for paths would still see the wrong path. So a copy of it runs.
  const copied = needed.filter(
    (each) =>
      pathTestsOf(each).length > 0 &&
      (seesPreRewritePath(each) || admitsAnonymousClients(each, guardedRoute)) &&
      canCopy(each),
  );
  const enforcedUnchanged = needed.filter((guard) => !copied.includes(guard) && !seesPreRewritePath(guard));

  const hasAlternativeAuth = hasOtherAuthentication(rewriting, guarded);
  const gaps = hasAlternativeAuth && isKnown ? closeAuthenticationGaps(rewriting, guarded, missingGuards) : undefined;
  // The clients that use these gaps must pass the deny lists of the guarded rule.
  const policies = gaps
    ? missingGuards.filter((each) => isRbacGuard(each) && admitsAnonymousClients(each, guardedRoute) && canCopy(each))
    : [];

  const remedy =
    isKnown &&
    chooseRemedy(rewriting, guarded, enforcedUnchanged, hasAlternativeAuth ? [] : missingGuards, [
      ...copied,
      ...policies,
    ]);
  const enforced = [...enforcedUnchanged, ...(gaps?.enforced ?? [])];
  if (!remedy && !gaps?.refusesPreflights && enforced.length === 0) return undefined;
  // A rule with authentication borrows nothing from an open rule, so no earlier route has taken the paths of that one.
  const open = isKnown && rewriting.guards.isGuarded ? earlierPublicExemptions(guarded, rewriting, rules) : [];
  return { ...gaps, ...remedy, guarded, enforced, exemptions: [...exemptionsOf(rewriting, guarded, rules), ...open] };
}

/**
 * Chooses whether to refuse the requests or to borrow filters for them; undefined if neither is needed. The `enforced`
 * guards run on the rule as they are, `missingGuards` must be borrowed, and `copied` guards run as copies for the
 * rewritten path.
 */
function chooseRemedy(
  rewriting: HostRule,
  guarded: HostRule,
  enforced: readonly Guard[],
  missingGuards: readonly Guard[],
  copied: readonly Guard[],
): Remedy | undefined {
  const [rewritingRoute, guardedRoute] = [rewriting.route, guarded.route];
  const testsTheirPaths = ({ by, value }: ReturnType<typeof pathTestsOf>[number]) =>
    [rewritingRoute, guardedRoute].some(({ match }) => mayStartWith(match.path, literalPrefixOf({ kind: by, value })));
  if (enforced.flatMap(pathTestsOf).some(testsTheirPaths)) return { remedy: "refuse" };
  if (missingGuards.length + copied.length === 0) return undefined;
  const isOpen = missingGuards.every((guard) => admitsAnonymousClients(guard, guardedRoute));
  const borrowsAll = missingGuards.length > 0 && canBorrowAllFilters(rewriting, guarded, missingGuards);
  const added = borrowsAll
    ? copyGuards(copied, rewritingRoute, guardedRoute)
    : isOpen && copyGuards([...missingGuards, ...copied], rewritingRoute, guardedRoute);
  if (!added) return { remedy: "refuse" };
  // The route for an exception of a fixed response has only the requests that are flagged as matching that exception.
  const remedy = guardedRoute.skips?.some(isDirectResponseGate) ? "refuse" : "borrow";
  return { remedy, isOpen, borrowed: { base: borrowsAll ? guardedRoute : rewritingRoute, added } };
}

/**
 * A case-sensitive backend may treat `/admin/HELP` as a page of `/admin`. So the filters of `/admin/help` are not enough
 * if `/admin` has other guards. Two rules that differ only in headers or parameters have no such paths.
 */
function refuseIfUnderStricterRule(bypass: RewriteBypass, later: readonly RewriteBypass[]): RewriteBypass {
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

/** Whether an earlier open rule takes all requests of the guarded one, so that the remedy meets only odd spellings. */
function isWhollyExempt(
  { route }: HostRule,
  { route: { match } }: HostRule,
  { exemptions = [] }: Pick<RewriteBypass, "exemptions">,
): boolean {
  const change = pathChangeOf(route);
  if (change === undefined || !isExactRewrite(route.match.path, change)) return false;
  return exemptions.some(
    ({ of: earlier }) =>
      earlier !== undefined &&
      (earlier.skips ?? pathChangeOf(earlier)) === undefined &&
      (matchesAllRequests(earlier.match, match.path) || deepEqual(earlier.match, match)),
  );
}

/** Whether the bypass needs a method override, or a variant of a path whose usual form goes to an earlier rule. */
function needsUnusualRequest(
  rewriting: HostRule,
  guarded: HostRule,
  { kind, paths }: RewriteOverlap,
  { all }: HostRules,
): boolean {
  const { method } = guarded.route.match;
  if (method !== undefined && (rewriting.route.match.method ?? method) !== method) return true;
  if (kind !== "some" || paths === undefined) return false;
  return all.slice(0, rewriting.index).some((each) => matchesPath(each.route.match.path, paths.example));
}

/** The usual way to expose a part of a guarded application is a rule for that part. A broken rule has its own status. */
const isIntendedExposure = ({ route }: HostRule, { route: guarded }: HostRule, kind: RewriteOverlap["kind"]): boolean =>
  isSubstituteResponse(guarded.action) ||
  (kind === "part" &&
    !deepEqual(backendPathsOf(guarded), backendPathsOf(route)) &&
    (deepEqual(backendPathsOf(guarded), allPaths) || coversPaths(guarded.match.path, route.match.path)));
