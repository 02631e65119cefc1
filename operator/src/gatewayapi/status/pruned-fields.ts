import { fieldsOf, listOf, textOf } from "../../core/lib/index.ts";
import { guardingKinds, prunedFieldsOf, type Store } from "../../core/store/index.ts";
import { describePruned, prunedAdvice } from "../memory.ts";
import { cutMessage } from "../messages.ts";
import type { DesiredStatus } from "../views.ts";

/** Lets the condition `Accepted` name the fields that are in effect although the cluster no longer shows them. */
export function withPrunedFields(desired: DesiredStatus, { objects }: Store): DesiredStatus {
  const { kind, key, status } = desired;
  const pruned = guardingKinds.includes(kind) ? prunedFieldsOf(objects[kind].get(key)) : [];
  // A route has conditions only for each of its parents.
  if (pruned.length === 0 || status["conditions"] === undefined) return desired;
  const conditions = listOf(status["conditions"]).map((each) => {
    const condition = fieldsOf(each);
    const parts = [describePruned(pruned), prunedAdvice, textOf(condition["message"]) || []].flat();
    return condition["type"] === "Accepted" ? { ...condition, message: cutMessage(parts.join("; ")) } : each;
  });
  return { ...desired, status: { ...status, conditions } };
}
