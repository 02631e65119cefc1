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
import { applyEffects, type OutcomeCase, type SharePlan } from "./rule-outcomes.ts";

const maxOutcomes = 500;

type FilterCaseSplit = DescribedCondition & { readonly effects: ReadonlyMap<ComparedFilter, EffectCase> };

/** Divides the requests that meet `match` by the cases of the filters that they pass. */
export function splitByFilterCases(
  rule: MatchedRule | undefined,
  plans: readonly SharePlan[],
  match: RequestCondition,
  space: RequestSpace,
): readonly OutcomeCase[] {
  const filters = [...new Set(plans.flatMap((plan) => plan.filters))];
  let divisions: readonly FilterCaseSplit[] = [{ when: always, shown: always, effects: new Map() }];
  for (const filter of filters.filter(({ cases }) => cases.length > 1)) {
    divisions = divisions.flatMap((division) =>
      filter.cases.flatMap((own, index): readonly FilterCaseSplit[] => {
        const earlier = filter.cases.slice(0, index);
        const narrow = (form: keyof DescribedCondition) =>
          all([
            division[form],
            own[form],
            ...earlier.flatMap((each) => (form === "shown" && each.isUnusual ? [] : not(each[form]))),
          ]);
        const when = narrow("when");
        if (findRequest(all([match, when]), space) === undefined) return [];
        return [{ when, shown: narrow("shown"), effects: new Map([...division.effects, [filter, own]]) }];
      }),
    );
    if (divisions.length > maxOutcomes) throw new CannotSay(`more than ${maxOutcomes} combinations of exceptions`);
  }
  return divisions.map(({ when, shown, effects }) => ({
    when,
    shown,
    isUnusual: effects.values().some(({ isUnusual }) => isUnusual),
    outcome: createRequestOutcome(rule, applyEffects(plans, effects)),
  }));
}
