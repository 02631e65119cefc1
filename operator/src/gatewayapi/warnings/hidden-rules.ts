// Warns of matches that earlier rules shadow, or whose guard (such as authentication) an earlier rule bypasses. It
// searches for sample requests, as `exposure` does, within a budget of steps. An undecided match gets no warning.
import {
  exceptedRouteKey,
  formatOrigin,
  keyOfOrigin,
  hasValueConditions,
  type RequestFilter,
  type Route,
  type VirtualHost,
} from "../../core/ir/index.ts";
import {
  guardsBypassedBy,
  type HostRule,
  hostRulesOf,
  isBlockedByInvalidMatch,
  sharesBackend,
} from "../../access/index.ts";
import {
  all,
  conditionOfPath,
  conditionOfRule,
  holdsForSample,
  hostRequestSpace,
  not,
  type RequestCondition,
  type RequestSpace,
  tryFindRequest,
} from "../../core/conditions/index.ts";
import { restrictsAccess, shortNameOf, traitsOf } from "../../filters/index.ts";
import { formatList } from "../messages.ts";
import { type Problem, warningOf } from "../problem.ts";
import { identityOfMatch } from "./duplicates.ts";
import {
  describeWinningRoute,
  fieldOfMatch,
  hostWarning,
  type HostWarning,
  isUserWrittenMatch,
} from "./host-warning.ts";

const searchStepsPerHost = 4_000_000;
/** The cost of checking one other rule, in steps of the budget. */
const stepsPerRule = 100;

export function* shadowedRuleWarnings(host: VirtualHost): Generator<HostWarning> {
  if (host.routes.length < 2) return;
  const space = hostRequestSpace(searchStepsPerHost);
  const { all: rules, near: overlappingRulesOf } = hostRulesOf(host);
  // The replacement of an invalid match is skipped: the invalid match is already reported.
  for (const rule of rules.filter(({ route }) => isUserWrittenMatch(route))) {
    const earlier = overlappingRulesOf(rule).filter(
      (each) => each.index < rule.index && !each.route.skips && mayShadow(each, rule),
    );
    if (earlier.length === 0) continue;
    space.budget.steps -= earlier.length * stepsPerRule;
    if (space.budget.steps < 0) return;
    const shadowing = shadowingRulesOf(rule, earlier, space);
    const problem =
      shadowing.length > 0
        ? shadowedMatchWarning(rule, shadowing, earlier)
        : (regexBypassWarning(rule, earlier, space) ?? unguardedCopyWarning(rule, earlier, space));
    if (problem) yield hostWarning(rule.route.origin, problem);
  }
}

/** A rule for a subset of another rule's paths neither shadows that rule nor bypasses it by accident. */
function mayShadow(other: HostRule, own: HostRule): boolean {
  const { path, isWidened } = other.route.match;
  if (isWidened && !isBlockedByInvalidMatch(own, other)) return false;
  return path.kind === "exact" ? other.start === own.start : own.start.startsWith(other.start.replace(/[^/]*$/, ""));
}

const requestConditionOf = ({ route: { match } }: HostRule): RequestCondition => conditionOfRule(match);

/** The rules that together shadow all requests of a match. Empty if some request remains, or if we cannot tell. */
function shadowingRulesOf(rule: HostRule, earlier: readonly HostRule[], space: RequestSpace): readonly HostRule[] {
  const shadowing: HostRule[] = [];
  for (;;) {
    const request = tryFindRequest(
      all([requestConditionOf(rule), ...shadowing.map(requestConditionOf).map(not)]),
      space,
    );
    if (request === "none") return shadowing;
    const winner =
      request === "unknown" ? undefined : earlier.find((each) => holdsForSample(requestConditionOf(each), request));
    if (winner === undefined) return [];
    shadowing.push(winner);
  }
}

function shadowedMatchWarning(
  rule: HostRule,
  winners: readonly HostRule[],
  earlier: readonly HostRule[],
): Problem | undefined {
  const [{ route }, shadowing] = [rule, winners.map((each) => each.route)];
  const [guard] = winners.flatMap((winner) => guardsSkippedBy(winner, rule));
  const identity = identityOfMatch(route.match);
  const isEqual = (each: HostRule) => isUserWrittenMatch(each.route) && identityOfMatch(each.route.match) === identity;
  const isDuplicate = earlier.some(isEqual);
  const isShadowed = route.match.path.kind === "prefix" && !isDuplicate && shadowing.some(takesAllPaths);
  // An equal match has a warning of its own, which knows neither of guards nor of another object that hides both.
  const isOwn = ({ origin }: Route) => exceptedRouteKey(origin) === exceptedRouteKey(route.origin);
  const isReported = isDuplicate && (winners.some(isEqual) || shadowing.every(isOwn));
  // A rule may repeat itself.
  const isHarmless = isReported || shadowing.some(({ origin }) => formatOrigin(origin) === formatOrigin(route.origin));
  if (guard === undefined && !isShadowed && isHarmless) return undefined;
  const names = [...new Set(shadowing.map((winner) => describeWinningRoute(winner, route)))];
  const cause =
    route.match.path.kind === "prefix" && shadowing.some(({ match }) => match.path.kind === "regex")
      ? regexPrecedenceHint
      : "";
  const message = `this match never applies: ${formatList(names)} ${names.length === 1 ? "takes" : "take"} all its requests${guard ? `, without ${titleOf(guard)}` : ""}${cause}`;
  return warningOf(isShadowed ? "shadowed-rule" : "hidden-rule", message, fieldOfMatch(route));
}

const regexPrecedenceHint = "; regex matches take precedence over all prefixes, so write this path as a longer regex";

/** These cases keep the name `shadowed-rule`, for which apps with `strict: true` fail. */
const takesAllPaths = ({ match }: Route): boolean =>
  match.path.kind === "regex" &&
  match.method === undefined &&
  !hasValueConditions(match) &&
  /^(\.\+|\/?\.\*|\^?\/\.\*\$?|\^\.\*\$)$/.test(match.path.value);

/**
 * Finds a regex match that bypasses the guard of a prefix match. A regex that lies wholly within the prefix is assumed
 * to do so on purpose.
 */
function regexBypassWarning(rule: HostRule, earlier: readonly HostRule[], space: RequestSpace): Problem | undefined {
  const { route } = rule;
  if (route.match.path.kind !== "prefix") return undefined;
  for (const [index, other] of earlier.entries()) {
    if (other.route.match.path.kind !== "regex" || !sharesBackend(other, rule)) continue;
    const [guard] = guardsSkippedBy(other, rule);
    if (guard === undefined) continue;
    const request = tryFindRequest(
      all([
        requestConditionOf(rule),
        requestConditionOf(other),
        ...earlier.slice(0, index).map(requestConditionOf).map(not),
      ]),
      space,
    );
    if (typeof request === "string") continue;
    if (
      typeof tryFindRequest(all([requestConditionOf(other), not(conditionOfPath(route.match.path))]), space) ===
      "string"
    )
      continue;
    const message = `${describeWinningRoute(other.route, route)} sends some requests of this match, such as ${request.get("path")?.[0]}, to the same backend without ${titleOf(guard)}${regexPrecedenceHint}`;
    return warningOf("hidden-rule", message, fieldOfMatch(route));
  }
  return undefined;
}

/**
 * Finds a match of the same route that differs only by headers or query parameters, which any client can send, and lacks
 * a guard. Argo Rollouts makes such copies under a new name. A match with a guard of its own is a choice of methods.
 */
function unguardedCopyWarning(rule: HostRule, earlier: readonly HostRule[], space: RequestSpace): Problem | undefined {
  const { route } = rule;
  const { path, method, headers, queryParams } = route.match;
  const stated = new Set([...headers, ...queryParams].map(({ name }) => name));
  for (const [index, other] of earlier.entries()) {
    const { match, origin } = other.route;
    if (exceptedRouteKey(origin) !== exceptedRouteKey(route.origin)) continue;
    if (match.method !== method || match.path.kind !== path.kind || match.path.value !== path.value) continue;
    const added = [...match.headers, ...match.queryParams].find(({ name }) => !stated.has(name));
    const [guard] = authSkippedBy(other, rule);
    if (added === undefined || guard === undefined || authSkippedBy(rule, other).length > 0) continue;
    const taken = all([
      requestConditionOf(rule),
      requestConditionOf(other),
      ...earlier.slice(0, index).map(requestConditionOf).map(not),
    ]);
    if (typeof tryFindRequest(taken, space) === "string") continue;
    const kind = match.headers.includes(added) ? "header" : "query parameter";
    const message = `any client can send the ${kind} ${added.name}, and ${describeWinningRoute(other.route, route)} then takes its request without ${titleOf(guard)}; apply the filter to the whole route`;
    return warningOf("hidden-rule", message, fieldOfMatch(route));
  }
  return undefined;
}

const titleOf = ({ origin, filter }: RequestFilter): string =>
  origin ? `HTTPFilter ${keyOfOrigin(origin)}` : `its ${shortNameOf(filter)}`;

const guardsSkippedBy = (winner: HostRule, { guards }: HostRule): readonly RequestFilter[] =>
  (winner.route.action.kind === "forward" ? guardsBypassedBy(winner.guards, guards) : []).flatMap(({ filter }) =>
    filter && restrictsAccess(traitsOf(filter)) ? filter : [],
  );

/** Leaves out limits, which decide only how often or how much. */
const authSkippedBy = (winner: HostRule, rule: HostRule): readonly RequestFilter[] =>
  guardsSkippedBy(winner, {
    ...rule,
    guards: { ...rule.guards, possible: rule.guards.possible.filter(({ choosesClients }) => choosesClients) },
  });
