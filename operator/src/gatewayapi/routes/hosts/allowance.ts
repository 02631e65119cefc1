// Applies a GatewayClass's allow-list, and the written order of filters, to a route's rules, which may then fail closed.
import { mapRuleFilters, type Route } from "../../../core/ir/index.ts";
import { withRuleProblems } from "../../conditions.ts";
import { describeProblem, type Problem } from "../../problem.ts";
import { classDenialProblem, type ClassFilters } from "../../filters/index.ts";
import { formatList } from "../../messages.ts";
import type { RuleNeed, RuleView, RulesView } from "../../views.ts";
import { allowedVariantOf, withoutDisallowedFilters } from "../rule-filters/backend-filters.ts";
import { failClosedAction, failClosedRoute, type HttpRouteKind } from "../close.ts";
import { ruleOrderErrors, withFilterOrderErrors, withModifierAsWritten } from "../written-order.ts";

/**
 * The problems of a route's rules at a Gateway whose class has the settings `filters`: one for each HTTPFilter that the
 * class does not allow.
 */
export const disallowedFilterProblems = ({ rules }: RulesView, filters: ClassFilters | undefined): readonly Problem[] =>
  rules.flatMap(({ needs = [] }) => disallowedNeedProblems(needs, filters));

const disallowedNeedProblems = (needs: readonly RuleNeed[], filters: ClassFilters | undefined): readonly Problem[] =>
  needs.flatMap((need) => {
    // Such a filter is only left out, and the rule still works. The HTTPFilter's own status reports that.
    if (need.costs === "filter") return [];
    const problem = classDenialProblem(need, filters);
    return problem === undefined ? [] : [{ ...problem, field: need.at }];
  });

/** The rules with the errors of their order, and those that the settings of one class add. */
export function rulesForClass(filters: ClassFilters | undefined, original: RulesView): RulesView {
  const rules = withFilterOrderErrors(original, original.rules.flatMap(ruleOrderErrors));
  const problems = disallowedFilterProblems(rules, filters);
  const [first] = problems;
  if (first === undefined) return rules;
  const { resolvedRefs } = rules;
  const { reason, message } = resolvedRefs.kind === "ok" ? { reason: first.reason, message: "" } : resolvedRefs;
  const messages = [...(message === "" ? [] : [message]), ...problems.map(describeProblem)];
  return {
    ...withRuleProblems(rules, problems),
    resolvedRefs: { kind: "problem", reason, message: formatList(messages, "; ") },
  };
}

/** Whether a rule's translation depends on the filter settings of a class. */
export const dependsOnClass = ({ needs }: RuleView): boolean => needs !== undefined;

/** A route of the rule as a Gateway of this class serves it: without the parts that the class does not allow. */
export function routeForClass(
  filters: ClassFilters | undefined,
  rule: RuleView,
  original: Route,
  kind: HttpRouteKind,
): Route {
  const { needs = [] } = rule;
  const misorders = ruleOrderErrors(rule);
  if (misorders.length > 0) return failClosedRoute(original, misorders);
  const route = withModifierAsWritten(rule, original);
  const disallowedNeeds = needs.filter((need) => classDenialProblem(need, filters) !== undefined);
  if (disallowedNeeds.length === 0) return route;
  const causes = disallowedNeedProblems(disallowedNeeds, filters);
  if (disallowedNeeds.some(({ costs }) => costs === undefined)) return failClosedRoute(route, causes);
  const { action } = route;
  return {
    ...mapRuleFilters(route, (list) =>
      list.flatMap((each) => (each.isTargeting ? allowedVariantOf(each, disallowedNeeds) : [each])),
    ),
    action:
      action.kind === "forward"
        ? withoutDisallowedFilters(action, disallowedNeeds, failClosedAction(kind, causes, action))
        : action,
  };
}
