// Matches the HTTPFilters that target a route against its rule names.
import type { RulesView, TargetingFilter } from "../../views.ts";

type NamedRule = { readonly name?: string };

export const hasTargetedRule = ({ rule }: TargetingFilter, rules: readonly NamedRule[]): boolean =>
  rule === undefined || rules.some(({ name }) => name === rule);

export function targetedBy(
  rules: readonly NamedRule[],
  targeting: readonly TargetingFilter[],
): Pick<RulesView, "targetedBy" | "missesGuard"> {
  const matching = targeting.filter((each) => hasTargetedRule(each, rules));
  const missesGuard = unknownRuleWarnings(rules, targeting).length > 0;
  return { ...(matching.length > 0 && { targetedBy: matching }), ...(missesGuard && { missesGuard }) };
}

/** Warns a route's author about guards whose `sectionName` matches no rule of the route, as after a rename. */
export const unknownRuleWarnings = (rules: readonly NamedRule[], targeting: readonly TargetingFilter[]) =>
  targeting
    .filter((each) => each.isGuard && !hasTargetedRule(each, rules))
    .map(({ filter, rule }) => ({
      field: "spec.rules",
      message: `no rule is named ${rule}, so HTTPFilter ${filter} has no effect, and the rules that were served without it stay unprotected`,
    }));
