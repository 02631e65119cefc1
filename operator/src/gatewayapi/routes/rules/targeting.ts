// The HTTPFilters that target a route, and whether it has the rules that they name.
import type { RulesView, TargetingFilter } from "../../views.ts";

type NamedRule = { readonly name?: string };

export const hasTargetedRule = ({ rule }: TargetingFilter, rules: readonly NamedRule[]): boolean =>
  rule === undefined || rules.some(({ name }) => name === rule);

export function targetedBy(
  rules: readonly NamedRule[],
  targeting: readonly TargetingFilter[],
): Pick<RulesView, "targetedBy" | "missesGuard"> {
  const met = targeting.filter((each) => hasTargetedRule(each, rules));
  const missesGuard = missedRules(rules, targeting).length > 0;
  return { ...(met.length > 0 && { targetedBy: met }), ...(missesGuard && { missesGuard }) };
}

/** Warns a route's author about guards whose `sectionName` matches no rule of the route, as after a rename. */
export const missedRules = (rules: readonly NamedRule[], targeting: readonly TargetingFilter[]) =>
  targeting
    .filter((each) => each.isGuard && !hasTargetedRule(each, rules))
    .map(({ filter, rule }) => ({
      field: "spec.rules",
      message: `no rule is named ${rule}, so the requests that HTTPFilter ${filter} is meant to guard stay unprotected, unless the Gateway has requireGuards`,
    }));
