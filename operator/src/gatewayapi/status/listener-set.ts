import {
  ListenerSetConditionProgrammed,
  ListenerSetReasonInvalid,
  ListenerSetReasonParentNotAccepted,
  ListenerSetReasonPending,
  ListenerSetReasonProgrammed,
} from "@gatewright/crd-types/gateway/v1";
import { isTrue, observedAt, problemsIn, repeats, withWarnings } from "../conditions.ts";
import { isServing } from "../gateway/index.ts";
import type { Problem } from "../problem.ts";
import type { DesiredCondition, DesiredStatus, ListenerSetView } from "../views.ts";
import { type ListenerSurroundings, noAddress, pendingWords, refusedPorts, reportListeners } from "./listener.ts";

/** The API documents this reason, but has no constant for it. */
const parentNotProgrammed = "ParentNotProgrammed";

export const listenerSetStatus = (
  view: ListenerSetView,
  around: ListenerSurroundings,
  warnings: readonly Problem[] = [],
): Pick<DesiredStatus, "status" | "problems"> => {
  const conditions = [
    withWarnings(view.accepted, warnings),
    programmedCondition(view, around),
    ...(around.affected?.() ?? []),
  ];
  const { entries, problems } = reportListeners(view.listeners, view.generation, around);
  return {
    status: { conditions: observedAt(view.generation, conditions), listeners: entries },
    problems: [...problemsIn(conditions), ...problems],
  };
};

function programmedCondition(
  { accepted, listeners }: ListenerSetView,
  { placement, state, refusal }: ListenerSurroundings,
): DesiredCondition {
  const isNot = (reason: string, message: string) => repeats(ListenerSetConditionProgrammed, reason, message);
  if (accepted.status !== "True") {
    const isParents = accepted.reason === ListenerSetReasonParentNotAccepted;
    return isNot(isParents ? parentNotProgrammed : accepted.reason, accepted.message);
  }
  if (placement === undefined) return isNot(parentNotProgrammed, noAddress);
  const refused = refusedPorts(listeners.filter(isServing), refusal);
  if (refused !== undefined) return isNot(ListenerSetReasonInvalid, refused);
  if (state?.kind !== "ready") return isNot(ListenerSetReasonPending, pendingWords(state));
  return isTrue(ListenerSetConditionProgrammed, ListenerSetReasonProgrammed);
}
