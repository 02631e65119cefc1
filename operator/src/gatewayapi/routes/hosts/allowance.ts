// Applies a GatewayClass's allow-list and order of filters to a route's rules, which may then fail closed.
import { mapRuleFilters, type Route } from "../../../core/ir/index.ts";
import { withProblems } from "../../conditions.ts";
import { describeProblem, type Problem } from "../../problem.ts";
import { type ClassFilters, whyNotAllowed } from "../../filters/index.ts";
import { formatList } from "../../messages.ts";
import type { RuleNeed, RuleView, RulesView } from "../../views.ts";
import { allowedFormOf, withoutFilters } from "../rule-filters/backend-filters.ts";
import { closedAction, closeRoute, type HttpRouteKind } from "../close.ts";
import { misordersIn, misordersOf, swapsOf, withMisorders, withModifierAt } from "../written-order.ts";

/**
 * The problems of a route's rules at a Gateway whose class has the settings `filters`: one for each HTTPFilter that the
 * class does not allow.
 */
export const disallowedFilters = ({ rules }: RulesView, filters: ClassFilters | undefined): readonly Problem[] =>
  rules.flatMap(({ needs = [] }) => problemsOfNeeds(needs, filters));

const problemsOfNeeds = (needs: readonly RuleNeed[], filters: ClassFilters | undefined): readonly Problem[] =>
  needs.flatMap((need) => {
    // Such a filter is only left out, and the rule still works. The HTTPFilter's own status reports that.
    if (need.costs === "filter") return [];
    const problem = whyNotAllowed(need, filters);
    return problem === undefined ? [] : [{ ...problem, field: need.at }];
  });

/** The rules with the errors and warnings that the settings of one class add. */
export function rulesForClass(filters: ClassFilters | undefined, stated: RulesView): RulesView {
  const swaps = swapsOf(stated, filters).map((swap) => ({ ...swap, rule: "filter-order" as const }));
  const warned = swaps.length === 0 ? stated : { ...stated, remarks: [...(stated.remarks ?? []), ...swaps] };
  const rules = withMisorders(warned, misordersOf(stated, filters));
  const problems = disallowedFilters(rules, filters);
  const [first] = problems;
  if (first === undefined) return rules;
  const { resolvedRefs } = rules;
  const { reason, message } = resolvedRefs.kind === "ok" ? { reason: first.reason, message: "" } : resolvedRefs;
  const messages = [...(message === "" ? [] : [message]), ...problems.map(describeProblem)];
  return {
    ...withProblems(rules, problems),
    resolvedRefs: { kind: "problem", reason, message: formatList(messages, "; ") },
  };
}

/** Whether a rule's translation depends on the filter settings of a class. */
export const dependsOnClass = ({ needs, order }: RuleView): boolean => (needs ?? order) !== undefined;

/** A route of the rule as a Gateway of this class serves it: without the parts that the class does not allow. */
export function routeForClass(
  filters: ClassFilters | undefined,
  rule: RuleView,
  stated: Route,
  kind: HttpRouteKind,
): Route {
  const { needs = [], order } = rule;
  const misorders = misordersIn(rule, filters);
  if (misorders.length > 0) return closeRoute(stated, misorders);
  const modifierAt = filters?.isAsWritten && order?.modifierAt;
  const route = modifierAt === undefined ? stated : withModifierAt(modifierAt, stated);
  const missing = needs.filter((need) => whyNotAllowed(need, filters) !== undefined);
  if (missing.length === 0) return route;
  const causes = problemsOfNeeds(missing, filters);
  if (missing.some(({ costs }) => costs === undefined)) return closeRoute(route, causes);
  const { action } = route;
  return {
    ...mapRuleFilters(route, (list) =>
      list.flatMap((each) => (each.isTargeting ? allowedFormOf(each, missing) : [each])),
    ),
    action: action.kind === "forward" ? withoutFilters(action, missing, closedAction(kind, causes, action)) : action,
  };
}
