import {
  HTTPFilterConditionKeysFresh,
  HTTPFilterReasonFetched,
  HTTPFilterReasonFetchFailed,
  HTTPFilterReasonKeysUnavailable,
} from "@gatewright/crd-types/config/v1";
import { providerStateKey } from "../../core/ir/index.ts";
import { isFalse, isTrue } from "../conditions.ts";
import { describeKeys, providersOf } from "../filters/index.ts";
import type { Inputs } from "../inputs.ts";
import { joinProblems, type Problem } from "../problem.ts";
import type { DesiredCondition, FilterView } from "../views.ts";

/** The condition that says whether the last fetch of each provider succeeded. Empty if nothing is fetched. */
export function keysConditions(view: FilterView, states: Inputs["providers"]): readonly DesiredCondition[] {
  const uses = providersOf(view);
  if (states === undefined || uses.length === 0) return [];
  const problem = joinProblems(
    uses.flatMap(({ field, order }): readonly Problem[] => {
      const state = states.get(providerStateKey(order)) ?? {};
      if (state.provider !== undefined && state.failure === undefined) return [];
      const reason = state.provider === undefined ? HTTPFilterReasonKeysUnavailable : HTTPFilterReasonFetchFailed;
      return [{ reason, field, message: describeKeys(order, state) }];
    }),
  );
  if (problem !== undefined) return [isFalse(HTTPFilterConditionKeysFresh, problem)];
  const seconds = Math.max(...uses.map(({ order }) => order.refreshMs)) / 1_000;
  const [why] = uses.flatMap(({ noFallback }) => noFallback ?? []);
  const gap = why === undefined ? "" : `; a new key needs a running operator, because ${why}`;
  const message = `the keys are fetched every ${seconds} s${gap}`;
  return [isTrue(HTTPFilterConditionKeysFresh, HTTPFilterReasonFetched, message)];
}
