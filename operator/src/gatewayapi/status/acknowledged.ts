// Removes from status messages the warnings that the object's author has acknowledged by an annotation.
import { acknowledgedBy } from "@gatewright/crd-types/internal";
import { isFields, listOf } from "../../core/lib/index.ts";
import type { Store } from "../../core/store/index.ts";
import { ruleOfWarning, unknownAcknowledgements } from "../acknowledgements.ts";
import { formatWording, withMessage } from "../conditions.ts";
import type { Problem } from "../problem.ts";
import type { DesiredCondition, DesiredStatus } from "../views.ts";

/** A status, or one of its entries that have conditions of their own. */
type ConditionHolder = DesiredStatus["status"];

const nestedListFields = ["listeners", "parents", "ancestors"];

const isCondition = (value: unknown): value is DesiredCondition => isFields(value) && "message" in value;
const conditionsIn = (holder: ConditionHolder) => listOf(holder["conditions"]).filter(isCondition);
const entriesIn = (holder: ConditionHolder, list: string) => listOf(holder[list]).filter(isFields);

const hasWording = (holder: ConditionHolder): boolean =>
  conditionsIn(holder).some(({ wording }) => wording) ||
  nestedListFields.some((list) => entriesIn(holder, list).some(hasWording));

export function withAcknowledgements(desired: DesiredStatus, { objects }: Store): DesiredStatus {
  const object = objects[desired.kind].get(desired.key);
  const names = acknowledgedBy(object);
  if (names.length === 0 && !hasWording(desired.status)) return desired;
  const unknown = unknownAcknowledgements(object);
  const silenced = new Set<string>();

  function unacknowledged(warnings: readonly Problem[]): readonly Problem[] {
    const isAcknowledged = (warning: Problem) => names.includes(ruleOfWarning(warning));
    for (const { message } of warnings.filter(isAcknowledged)) silenced.add(message);
    return warnings.filter((warning) => !isAcknowledged(warning));
  }

  function finalizeCondition(original: DesiredCondition, added: readonly Problem[]): DesiredCondition {
    const isAccepted = original.type === "Accepted" && original.status === "True";
    const { wording, ...condition } = isAccepted ? withMessage(original, added) : original;
    if (wording === undefined || names.length === 0) return condition;
    const parts = wording.parts.map((part) => (typeof part === "string" ? part : unacknowledged(part)));
    return { ...condition, message: formatWording({ ...wording, parts }) };
  }

  const finalizeHolder = (holder: ConditionHolder, added: readonly Problem[]): ConditionHolder => ({
    ...holder,
    ...("conditions" in holder && { conditions: conditionsIn(holder).map((each) => finalizeCondition(each, added)) }),
    ...Object.fromEntries(
      nestedListFields
        .filter((list) => list in holder)
        .map((list) => [
          list,
          entriesIn(holder, list).map((each) => finalizeHolder(each, list === "listeners" ? [] : added)),
        ]),
    ),
  });

  const status = finalizeHolder(desired.status, unknown);
  if (names.length === 0) return { ...desired, status };
  const problems = (desired.problems ?? []).filter(({ message }) => !silenced.has(message));
  return { ...desired, status, ...((desired.problems ?? unknown[0]) && { problems: [...problems, ...unknown] }) };
}
