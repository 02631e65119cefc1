// Warns of matches that earlier rules shadow, and reports the regexes that reach into the paths of a guard. It searches
// for sample requests, as `exposure` does, within a budget of steps. A match that may be shadowed, but is undecided,
// gets no warning.
import { acknowledgeAnnotation } from "@gatewright/crd-types/internal";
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
  createRegexBypassFinder,
  guardsBypassedBy,
  type HostRule,
  hostRulesOf,
  isBlockedByInvalidMatch,
  type RegexBypass,
} from "../../access/index.ts";
import {
  all,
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
  const hostRules = hostRulesOf(host);
  const { all: rules, near: overlappingRulesOf } = hostRules;
  const bypasses = rules.flatMap(createRegexBypassFinder(hostRules));
  const bypassesOf = Map.groupBy(
    bypasses.filter(({ matched }) => !matched.route.skips),
    ({ guarded }) => guarded,
  );
  // The replacement of an invalid match is skipped: the invalid match is already reported.
  for (const rule of rules.filter(({ route }) => isUserWrittenMatch(route))) {
    const regexes = bypassesOf.get(rule) ?? [];
    const closed = regexes.find(({ isClosed }) => isClosed);
    if (closed && !rule.route.httpsOnly)
      yield { ...hostWarning(rule.route.origin, regexWarning(closed)), isProtection: true };
    if (closed || space.budget.steps < 0) continue;
    const earlier = overlappingRulesOf(rule).filter(
      (each) => each.index < rule.index && !each.route.skips && mayShadow(each, rule),
    );
    if (earlier.length === 0) continue;
    space.budget.steps -= earlier.length * stepsPerRule;
    if (space.budget.steps < 0) continue;
    const open = regexes.find((each) => each.example && guardsSkippedBy(each.matched, rule).length > 0);
    const shadowing = shadowingRulesOf(rule, earlier, space);
    const problem = shadowing.length > 0 ? shadowedMatchWarning(rule, shadowing, earlier) : open && regexWarning(open);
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

function regexWarning({ matched, guarded, skipped, isClosed, mayBeWaived, example }: RegexBypass): Problem {
  const { route } = guarded;
  const [winner, path] = [describeWinningRoute(matched.route, route), example ? `, such as ${example},` : ""];
  const { filter } = skipped.find(({ choosesClients }) => choosesClients) ?? skipped[0] ?? {};
  const guard = filter ? titleOf(filter) : "its refusal";
  const waiver = mayBeWaived ? `, or open them with the annotation ${acknowledgeAnnotation}: hidden-rule` : "";
  const message = isClosed
    ? `${winner} would send some requests of this match${path} to the same backend without ${guard}, so it does not get them, ` +
      `unlike a regex that lies wholly within this path; write this path as a longer regex${waiver}`
    : `${winner} sends some requests of this match${path} to the same backend without ${guard}${regexPrecedenceHint}`;
  return warningOf("hidden-rule", message, fieldOfMatch(route));
}

const titleOf = ({ origin, filter }: RequestFilter): string =>
  origin ? `HTTPFilter ${keyOfOrigin(origin)}` : `its ${shortNameOf(filter)}`;

const guardsSkippedBy = (winner: HostRule, { guards }: HostRule): readonly RequestFilter[] =>
  (winner.route.action.kind === "forward" ? guardsBypassedBy(winner.guards, guards) : []).flatMap(({ filter }) =>
    filter && restrictsAccess(traitsOf(filter)) ? filter : [],
  );
