// The conditions that report faults of Envoys: docs/reference/statuses.md#envoys. They are absent while all is well.
import { trueCondition } from "../conditions.ts";
import type { EnvoyFault, EnvoyFaults } from "../inputs.ts";
import type { DesiredCondition } from "../views.ts";

export type BehindReason = "Disconnected" | "NotAcknowledged" | "ReplicaStale" | "EnvoyTooOld" | "OtherGeneration";
export type StuckReason = "ImagePullFailed" | "ContainerFailed" | "Unschedulable" | "PodsRefused" | "NotReady";

function conditionOf(type: string, fault: EnvoyFault | undefined): readonly DesiredCondition[] {
  if (fault === undefined) return [];
  const condition = trueCondition(type, fault.reason, fault.message);
  return [{ ...condition, warnings: [{ reason: fault.reason, message: condition.message }] }];
}

export const envoyConditions = ({ behind, stuck }: EnvoyFaults = {}): readonly DesiredCondition[] => [
  ...conditionOf("EnvoysBehind", behind),
  ...conditionOf("RolloutStuck", stuck),
];

type StoredFault = { readonly type: string; readonly reason: string; readonly message: string };

/** Reads the faults back from the conditions of a stored status. */
export function envoyFaultsIn(conditions: readonly StoredFault[] = []): EnvoyFaults {
  const [behind, stuck] = ["EnvoysBehind", "RolloutStuck"].map((conditionType) => {
    const found = conditions.find(({ type }) => type === conditionType);
    return found && { reason: found.reason, message: found.message };
  });
  return { ...(behind && { behind }), ...(stuck && { stuck }) };
}
