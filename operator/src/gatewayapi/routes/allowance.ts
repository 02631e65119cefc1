import type { RequestFilter, Route, RouteAction } from "../../core/ir/index.ts";
import { compareText } from "../../core/lib/index.ts";
import { isLoginServer, traitsOf } from "../../filters/index.ts";
import { describeProblem, type Problem } from "../problem.ts";
import { type ClassFilters, disallowance } from "../filters/index.ts";
import { listed } from "../messages.ts";
import type { RuleNeed, RuleView, RulesView } from "../views.ts";
import { mapLists, withoutFilters } from "./backend-filters.ts";
import { type HttpRouteKind, unavailableTo } from "./unavailable.ts";

/**
 * The problems of a route's rules at a Gateway whose class has the settings `filters`: one for each HTTPFilter that the
 * class does not allow.
 */
export const disallowancesOf = ({ rules }: RulesView, filters: ClassFilters | undefined): readonly Problem[] =>
  rules.flatMap(({ needs = [] }) =>
    needs.flatMap((need) => {
      // Such a filter is only left out, and the rule still works. The HTTPFilter's own status reports that.
      if (need.costs === "filter") return [];
      const problem = disallowance(need, filters);
      return problem === undefined ? [] : [{ ...problem, field: need.at }];
    }),
  );

/**
 * Returns the rules as a Gateway of one class sees them: with added problems where that class does not allow their
 * filters.
 */
export function rulesWhere(filters: ClassFilters | undefined, rules: RulesView): RulesView {
  const problems = disallowancesOf(rules, filters);
  const [first] = problems;
  if (first === undefined) return rules;
  const { resolvedRefs } = rules;
  const { reason, message } = resolvedRefs.kind === "ok" ? { reason: first.reason, message: "" } : resolvedRefs;
  const messages = [...(message === "" ? [] : [message]), ...problems.map(describeProblem)];
  return { ...rules, resolvedRefs: { kind: "problem", reason, message: listed(messages, "; ") } };
}

/** Whether a rule's translation depends on the filter settings of a class. */
export const dependsOnClass = ({ needs, routes }: RuleView): boolean =>
  needs !== undefined || routes.some(({ route }) => route.extensions.length > 1 || hasBackendFilters(route));

const hasBackendFilters = ({ action }: Route): boolean =>
  action.kind === "forward" && action.backends.some(({ filters }) => filters !== undefined);

/**
 * A route of the rule as a Gateway of this class serves it: with its filters in the class's order, or without the parts
 * that the class does not allow.
 */
export function routeWhere(
  filters: ClassFilters | undefined,
  { needs = [] }: RuleView,
  route: Route,
  kind: HttpRouteKind,
): Route {
  const missing = needs.filter((need) => disallowance(need, filters) !== undefined);
  if (missing.some(({ costs }) => costs === undefined)) return withheld(route, kind);
  const order = filters?.order ?? [];
  return {
    ...route,
    extensions: inOrder(route.extensions, order),
    action: actionWhere(route.action, { missing, order, kind }),
  };
}

type ActionPlace = {
  readonly missing: readonly RuleNeed[];
  readonly order: readonly string[];
  readonly kind: HttpRouteKind;
};

function actionWhere(action: RouteAction, { missing, order, kind }: ActionPlace): RouteAction {
  if (action.kind !== "forward") return action;
  const left = missing.length === 0 ? action : withoutFilters(action, missing, unavailableTo(kind));
  if (left.kind !== "forward") return left;
  return {
    ...left,
    backends: left.backends.map((backend) =>
      backend.filters === undefined
        ? backend
        : { ...backend, ...mapLists(backend.filters, (filters) => inOrder(filters, order)) },
    ),
  };
}

/**
 * Sorts filters by `rankOf`, then by the class's `order`, with those that it does not list last, and then by name.
 * `rankOf` puts filters that make Envoy select the route again first, because they must see the unchanged request, and
 * logins that ask a server before ordinary filters. A rate limit stays before the logins that are written after it.
 */
function inOrder<F extends RequestFilter>(filters: readonly F[], order: readonly string[]): readonly F[] {
  const sorted = filters.toSorted(
    (left, right) =>
      rankOf(left) - rankOf(right) ||
      placeIn(order, left.filter) - placeIn(order, right.filter) ||
      compareText(left.filter, right.filter),
  );
  return sorted.filter((filter) => loginsAfter(filter).length > 0).reduce(beforeItsLogins<F>, sorted);
}

function beforeItsLogins<F extends RequestFilter>(filters: readonly F[], limit: F): readonly F[] {
  const place = filters.findIndex((filter) => filter === limit || loginsAfter(limit).includes(filter.filter));
  return filters.filter((filter) => filter !== limit).toSpliced(place, 0, limit);
}

const loginsAfter = (filter: RequestFilter) => filter.precedes ?? [];

/**
 * Orders filters that have no written order, such as those that target a Gateway. Error pages and CORS come first,
 * because they also apply to the responses of guards. Filters that change messages come last.
 */
export const inUnwrittenOrder = (
  filters: readonly RequestFilter[],
  order: readonly string[],
): readonly RequestFilter[] => inOrder(filters, order).toSorted((left, right) => groupOf(left) - groupOf(right));

function groupOf(filter: RequestFilter): number {
  const { replacesResponses, variesByOrigin, changesMessages } = traitsOf(filter);
  if (replacesResponses ?? variesByOrigin) return 0;
  return changesMessages ? 2 : 1;
}

function rankOf(filter: RequestFilter): number {
  if (traitsOf(filter).choosesRouteAnew) return 0;
  // This filter sets a header that others trust, so it comes early: no other filter may see the client's own copy of
  // that header.
  if (traitsOf(filter).vouches) return 1;
  if (traitsOf(filter).runsLast) return 4;
  return isLoginServer(filter) ? 2 : 3;
}

const placeIn = (order: readonly string[], name: string): number => {
  const place = order.indexOf(name);
  return place === -1 ? order.length : place;
};

/** Replaces a route by one that answers 500, because its requests must not bypass a filter that is missing. */
const withheld = ({ name, origin, match }: Route, kind: HttpRouteKind): Route => ({
  name,
  origin,
  match,
  action: unavailableTo(kind),
  extensions: [],
});
