// Splits a rule's requests, for `diff` and `exposure`, by whether each filter skips, passes or refuses them.
import type { EffectCase } from "../../access/index.ts";
import { CannotSay } from "../../core/replay/index.ts";
import {
  all,
  always,
  type DescribedCondition,
  findRequest,
  not,
  type RequestCondition,
  type RequestSpace,
} from "./condition.ts";
import type { ComparedFilter } from "./filters.ts";
import { createRequestOutcome, type MatchedRule } from "./outcome.ts";
import { applyFilterEffects, type OutcomeCase, type SharePlan } from "./rule-outcomes.ts";

const maxOutcomes = 500;

type FilterCaseSplit = DescribedCondition & { readonly effects: ReadonlyMap<ComparedFilter, EffectCase> };

/**
 * Divides the requests that meet `match` by the cases of the filters that they pass, and returns the outcome of each
 * non-empty part. A filter's first matching case applies, so each part excludes the earlier cases. `when` is the exact
 * condition, and `shown` its simpler variant for reports.
 */
export function splitByFilterCases(
  rule: MatchedRule | undefined,
  plans: readonly SharePlan[],
  match: RequestCondition,
  space: RequestSpace,
): readonly OutcomeCase[] {
  const filters = [...new Set(plans.flatMap((plan) => plan.filters))];
  let splits: readonly FilterCaseSplit[] = [{ when: always, shown: always, effects: new Map() }];
  for (const filter of filters.filter(({ cases }) => cases.length > 1)) {
    splits = splits.flatMap((split) =>
      filter.cases.flatMap((filterCase, index): readonly FilterCaseSplit[] => {
        const earlierCases = filter.cases.slice(0, index);
        const conditionWithCase = (variant: keyof DescribedCondition) =>
          all([
            split[variant],
            filterCase[variant],
            ...earlierCases.flatMap((each) => (variant === "shown" && each.isUnusual ? [] : not(each[variant]))),
          ]);
        const when = conditionWithCase("when");
        if (findRequest(all([match, when]), space) === undefined) return [];
        return [
          { when, shown: conditionWithCase("shown"), effects: new Map([...split.effects, [filter, filterCase]]) },
        ];
      }),
    );
    if (splits.length > maxOutcomes) throw new CannotSay(`more than ${maxOutcomes} combinations of exceptions`);
  }
  return splits.map(({ when, shown, effects }) => ({
    when,
    shown,
    isUnusual: effects.values().some(({ isUnusual }) => isUnusual),
    outcome: createRequestOutcome(rule, applyFilterEffects(plans, effects)),
  }));
}
