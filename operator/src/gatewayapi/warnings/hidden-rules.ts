// Finds the matches whose requests go to other rules, with the search that `exposure` uses for its classes. Each host has
// a budget, and a match that the search cannot decide within it gets no warning.
import {
  exceptedRouteKey,
  formatOrigin,
  keyOfOrigin,
  hasValueConditions,
  type RequestFilter,
  type Route,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { isClosedBy, lostGuards, type Rule, rulesOf, sharesBackend } from "../../access/index.ts";
import {
  all,
  type Condition,
  conditionOfPath,
  conditionOfRule,
  holds,
  not,
  plainSpace,
  type Space,
  tryFindRequest,
} from "../../core/conditions/index.ts";
import { restrictsAccess, shortNameOf, traitsOf } from "../../filters/index.ts";
import { listed } from "../messages.ts";
import { type Problem, warningOf } from "../problem.ts";
import { identityOfMatch } from "./duplicates.ts";
import { fieldOfMatch, type HostWarning, isStatedMatch, nameOfTaker, warn } from "./host-warning.ts";

const stepsOfHost = 4_000_000;
/** The cost of checking one other rule, in steps of the budget. */
const stepsOfRival = 100;

export function* hiddenRules(host: VirtualHost): Generator<HostWarning> {
  if (host.routes.length < 2) return;
  const space = plainSpace(stepsOfHost);
  const { all: rules, near } = rulesOf(host);
  // The replacement of an invalid match is skipped: the invalid match is already reported.
  for (const rule of rules.filter(({ route }) => isStatedMatch(route))) {
    const rivals = near(rule).filter((each) => each.index < rule.index && !each.route.skips && mayTake(each, rule));
    if (rivals.length === 0) continue;
    space.budget.steps -= rivals.length * stepsOfRival;
    if (space.budget.steps < 0) return;
    const takers = takersOf(rule, rivals, space);
    const problem =
      takers.length > 0
        ? neverApplies(rule, takers, rivals)
        : (bypassOf(rule, rivals, space) ?? unguardedCopyOf(rule, rivals, space));
    if (problem) yield warn(rule.route.origin, problem);
  }
}

/** A rule for a subset of another rule's paths neither shadows that rule nor bypasses it by accident. */
function mayTake(rival: Rule, own: Rule): boolean {
  const { path, isWidened } = rival.route.match;
  if (isWidened && !isClosedBy(own, rival)) return false;
  return path.kind === "exact" ? rival.start === own.start : own.start.startsWith(rival.start.replace(/[^/]*$/, ""));
}

const requestsOf = ({ route: { match } }: Rule): Condition => conditionOfRule(match);

/** The rules that together shadow all requests of a match. Empty if some request remains, or if we cannot tell. */
function takersOf(rule: Rule, rivals: readonly Rule[], space: Space): readonly Rule[] {
  const takers: Rule[] = [];
  for (;;) {
    const request = tryFindRequest(all([requestsOf(rule), ...takers.map(requestsOf).map(not)]), space);
    if (request === "none") return takers;
    const taker = request === "unknown" ? undefined : rivals.find((each) => holds(requestsOf(each), request));
    if (taker === undefined) return [];
    takers.push(taker);
  }
}

function neverApplies(rule: Rule, taking: readonly Rule[], rivals: readonly Rule[]): Problem | undefined {
  const [{ route }, takers] = [rule, taking.map((each) => each.route)];
  const [guard] = taking.flatMap((taker) => guardsLostTo(taker, rule));
  const identity = identityOfMatch(route.match);
  const isEqual = (each: Rule) => isStatedMatch(each.route) && identityOfMatch(each.route.match) === identity;
  const isDuplicate = rivals.some(isEqual);
  const isShadowed = route.match.path.kind === "prefix" && !isDuplicate && takers.some(takesAllPaths);
  // An equal match has a warning of its own, which knows neither of guards nor of another object that hides both.
  const isOwn = ({ origin }: Route) => exceptedRouteKey(origin) === exceptedRouteKey(route.origin);
  const isTold = isDuplicate && (taking.some(isEqual) || takers.every(isOwn));
  // A rule may repeat itself.
  const isHarmless = isTold || takers.some(({ origin }) => formatOrigin(origin) === formatOrigin(route.origin));
  if (guard === undefined && !isShadowed && isHarmless) return undefined;
  const names = [...new Set(takers.map((taker) => nameOfTaker(taker, route)))];
  const cause =
    route.match.path.kind === "prefix" && takers.some(({ match }) => match.path.kind === "regex") ? byExpression : "";
  const message = `this match never applies: ${listed(names)} ${names.length === 1 ? "takes" : "take"} all its requests${guard ? `, without ${titleOf(guard)}` : ""}${cause}`;
  return warningOf(isShadowed ? "shadowed-rule" : "hidden-rule", message, fieldOfMatch(route));
}

const byExpression = "; regex matches take precedence over all prefixes, so write this path as a longer regex";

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
function bypassOf(rule: Rule, rivals: readonly Rule[], space: Space): Problem | undefined {
  const { route } = rule;
  if (route.match.path.kind !== "prefix") return undefined;
  for (const [index, rival] of rivals.entries()) {
    if (rival.route.match.path.kind !== "regex" || !sharesBackend(rival, rule)) continue;
    const [guard] = guardsLostTo(rival, rule);
    if (guard === undefined) continue;
    const request = tryFindRequest(
      all([requestsOf(rule), requestsOf(rival), ...rivals.slice(0, index).map(requestsOf).map(not)]),
      space,
    );
    if (typeof request === "string") continue;
    if (typeof tryFindRequest(all([requestsOf(rival), not(conditionOfPath(route.match.path))]), space) === "string")
      continue;
    const message = `${nameOfTaker(rival.route, route)} sends some requests of this match, such as ${request.get("path")?.[0]}, to the same backend without ${titleOf(guard)}${byExpression}`;
    return warningOf("hidden-rule", message, fieldOfMatch(route));
  }
  return undefined;
}

/**
 * Finds a match of the same route that differs only by headers or query parameters, which any client can send, and lacks
 * a guard. Argo Rollouts makes such copies under a new name. A match with a guard of its own is a choice of methods.
 */
function unguardedCopyOf(rule: Rule, rivals: readonly Rule[], space: Space): Problem | undefined {
  const { route } = rule;
  const { path, method, headers, queryParams } = route.match;
  const stated = new Set([...headers, ...queryParams].map(({ name }) => name));
  for (const [index, rival] of rivals.entries()) {
    const { match, origin } = rival.route;
    if (exceptedRouteKey(origin) !== exceptedRouteKey(route.origin)) continue;
    if (match.method !== method || match.path.kind !== path.kind || match.path.value !== path.value) continue;
    const added = [...match.headers, ...match.queryParams].find(({ name }) => !stated.has(name));
    const [guard] = clientGuardsLostTo(rival, rule);
    if (added === undefined || guard === undefined || clientGuardsLostTo(rule, rival).length > 0) continue;
    const taken = all([requestsOf(rule), requestsOf(rival), ...rivals.slice(0, index).map(requestsOf).map(not)]);
    if (typeof tryFindRequest(taken, space) === "string") continue;
    const kind = match.headers.includes(added) ? "header" : "query parameter";
    const message = `any client can send the ${kind} ${added.name}, and ${nameOfTaker(rival.route, route)} then takes its request without ${titleOf(guard)}; apply the filter to the whole route`;
    return warningOf("hidden-rule", message, fieldOfMatch(route));
  }
  return undefined;
}

const titleOf = ({ origin, filter }: RequestFilter): string =>
  origin ? `HTTPFilter ${keyOfOrigin(origin)}` : `its ${shortNameOf(filter)}`;

const guardsLostTo = (taker: Rule, { guards }: Rule): readonly RequestFilter[] =>
  (taker.route.action.kind === "forward" ? lostGuards(taker.guards, guards) : []).flatMap(({ filter }) =>
    filter && restrictsAccess(traitsOf(filter)) ? filter : [],
  );

/** Leaves out limits, which decide only how often or how much. */
const clientGuardsLostTo = (taker: Rule, rule: Rule): readonly RequestFilter[] =>
  guardsLostTo(taker, {
    ...rule,
    guards: { ...rule.guards, possible: rule.guards.possible.filter(({ choosesClients }) => choosesClients) },
  });
