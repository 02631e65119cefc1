// Finds the matches whose requests go to other rules, with the search that `exposure` uses for its classes. Each host has
// a budget, and a match that the search cannot decide within it gets no warning.
import {
  backendsOf,
  exceptedRouteKey,
  filtersOfRoute,
  formatOrigin,
  keyOfOrigin,
  matchesByPathAlone,
  type RequestFilter,
  type Route,
  type RouteMatch,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { literalPrefix } from "../../core/lib/index.ts";
import {
  all,
  type Condition,
  conditionOfPath,
  conditionOfRule,
  everyPath,
  holds,
  not,
  type Space,
  tryFindRequest,
} from "../../access/index.ts";
import { restrictsAccess, shortNameOf, traitsOf } from "../../filters/index.ts";
import { listed } from "../messages.ts";
import { type Problem, warningOf } from "../problem.ts";
import { type HostWarning, isRule, warn } from "./host-warning.ts";

const stepsOfHost = 4_000_000;
/** What it costs to look at one other rule. */
const stepsOfRival = 100;

const defaults = new Map(Object.entries({ path: ["/"], method: ["GET"] }));

export function* hiddenRules({ routes }: VirtualHost): Generator<HostWarning> {
  if (routes.length < 2) return;
  const budget = { steps: stepsOfHost };
  const space: Space = {
    defaults,
    limitsOf: (on) => (on === "path" ? [everyPath] : []),
    repeatsHeaders: false,
    budget,
  };
  const earlier = createRivals();
  for (const route of routes.filter(isRule)) {
    const rivals = earlier.of(route);
    earlier.add(route);
    if (rivals.length === 0) continue;
    budget.steps -= rivals.length * stepsOfRival;
    if (budget.steps < 0) return;
    const takers = takersOf(route, rivals, space);
    const problem = takers.length > 0 ? neverApplies(route, takers, rivals) : bypassOf(route, rivals, space);
    if (problem) yield warn(route.origin, problem);
  }
}

/** Collects routes in their order, and finds those that may take another's requests without comparing all pairs. */
function createRivals() {
  const positions = new Map<Route, number>();
  /** The routes by the whole segments with which all their paths start. */
  const byStart = new Map<string, Route[]>();
  const startOf = ({ kind, value }: RouteMatch["path"]) =>
    kind === "regex" ? literalPrefix(value).replace(/[^/]*$/, "") || "/" : value.replace(/\/?$/, "/");
  return {
    add(route: Route): void {
      positions.set(route, positions.size);
      const start = startOf(route.match.path);
      const alike = byStart.get(start) ?? [];
      alike.push(route);
      byStart.set(start, alike);
    },
    of({ match: { path } }: Route): readonly Route[] {
      const start = startOf(path);
      const found: Route[] = [];
      for (let end = 0; end !== -1; end = start.indexOf("/", end + 1))
        for (const each of byStart.get(start.slice(0, end + 1)) ?? [])
          if (each.match.path.kind !== "exact" || end === start.length - 1) found.push(each);
      return found.toSorted((left, right) => (positions.get(left) ?? 0) - (positions.get(right) ?? 0));
    },
  };
}

const requestsOf = ({ match }: Route): Condition => conditionOfRule(match);

/** The rules that together take all requests of a match. Empty if a request is left, or if we cannot tell. */
function takersOf(route: Route, rivals: readonly Route[], space: Space): readonly Route[] {
  const takers: Route[] = [];
  for (;;) {
    const request = tryFindRequest(all([requestsOf(route), ...takers.map(requestsOf).map(not)]), space);
    if (request === "none") return takers;
    const taker = request === "unknown" ? undefined : rivals.find((each) => holds(requestsOf(each), request));
    if (taker === undefined) return [];
    takers.push(taker);
  }
}

function neverApplies(route: Route, takers: readonly Route[], rivals: readonly Route[]): Problem | undefined {
  const [guard] = takers.flatMap((taker) => guardsLostTo(taker, route));
  const identity = identityOfMatch(route.match);
  const isDuplicate = rivals.some(({ match }) => identityOfMatch(match) === identity);
  const isShadowed = route.match.path.kind === "prefix" && !isDuplicate && takers.some(takesAllPaths);
  // A rule may repeat itself. An equal match of another rule is how routes are replaced, and only `check` reports it.
  const isHarmless = isDuplicate || takers.some(({ origin }) => formatOrigin(origin) === formatOrigin(route.origin));
  if (guard === undefined && !isShadowed && isHarmless) return undefined;
  const names = listed(takers.map((taker) => nameOf(taker, route)));
  const cause =
    route.match.path.kind === "prefix" && takers.some(({ match }) => match.path.kind === "regex") ? byExpression : "";
  const message = `it never applies: ${names} ${takers.length === 1 ? "takes" : "take"} all its requests${guard ? `, without ${titleOf(guard)}` : ""}${cause}`;
  return warningOf(isShadowed ? "shadowed-rule" : "hidden-rule", message, fieldOf(route));
}

const byExpression = "; regular expressions precede all prefixes, so write this path as a longer expression";

/** These cases keep the name `shadowed-rule`, for which apps with `strict: true` fail. */
const takesAllPaths = ({ match }: Route): boolean =>
  match.path.kind === "regex" &&
  matchesByPathAlone(match) &&
  /^(\.\+|\/?\.\*|\^?\/\.\*\$?|\^\.\*\$)$/.test(match.path.value);

/** Finds an expression that leads past the guard of a prefix. One that lies wholly within the prefix is meant to do so. */
function bypassOf(route: Route, rivals: readonly Route[], space: Space): Problem | undefined {
  if (route.match.path.kind !== "prefix") return undefined;
  const clusters = new Set(backendsOf(route).map(({ cluster }) => cluster));
  for (const [index, rival] of rivals.entries()) {
    if (rival.match.path.kind !== "regex" || !backendsOf(rival).some(({ cluster }) => clusters.has(cluster))) continue;
    const [guard] = guardsLostTo(rival, route);
    if (guard === undefined) continue;
    const request = tryFindRequest(
      all([requestsOf(route), requestsOf(rival), ...rivals.slice(0, index).map(requestsOf).map(not)]),
      space,
    );
    if (typeof request === "string") continue;
    if (typeof tryFindRequest(all([requestsOf(rival), not(conditionOfPath(route.match.path))]), space) === "string")
      continue;
    const message = `${nameOf(rival, route)} takes some of its requests, such as ${request.get("path")?.[0]}, to the same backend without ${titleOf(guard)}${byExpression}`;
    return warningOf("hidden-rule", message, fieldOf(route));
  }
  return undefined;
}

const titleOf = ({ origin, filter }: RequestFilter): string =>
  origin ? `HTTPFilter ${keyOfOrigin(origin)}` : `its ${shortNameOf(filter)}`;

function guardsLostTo(taker: Route, route: Route): readonly RequestFilter[] {
  if (taker.action.kind !== "forward") return [];
  const kept = new Set(filtersOfRoute(taker).map(titleOf));
  return filtersOfRoute(route).filter((each) => restrictsAccess(traitsOf(each)) && !kept.has(titleOf(each)));
}

const fieldOf = ({ origin, name }: Route): string =>
  `${origin.field}.matches[${name.slice(name.lastIndexOf("/") + 1)}]`;

const nameOf = (other: Route, { origin }: Route): string =>
  exceptedRouteKey(other.origin) === exceptedRouteKey(origin)
    ? fieldOf(other)
    : `${exceptedRouteKey(other.origin)} ${fieldOf(other)}`;

/** Equal for matches that differ only in the order of their conditions. */
export const identityOfMatch = ({ path, method = "", headers, queryParams, marks = [] }: RouteMatch): string =>
  JSON.stringify([path, method, inOrder(headers), inOrder(queryParams), marks.toSorted()]);

const inOrder = (values: RouteMatch["headers"]): readonly string[] =>
  values.map(({ name, kind, value }) => JSON.stringify([name, kind, value])).toSorted();
