import {
  type InferencePool,
  InferencePoolConditionAccepted,
  InferencePoolConditionResolvedRefs,
  InferencePoolReasonEndpointPickerRefMissing,
} from "@gatewright/crd-types/inference/v1";
import type { Table } from "../../../../core/lib/index.ts";
import { conditionFor } from "../../../conditions.ts";
import type { Problem } from "../../../problem.ts";
import { unreadProblem } from "../../../unread.ts";
import type { DesiredCondition } from "../../../views.ts";
import type { BackendEndpointPicker } from "../../backend.ts";
import { podSelectorOf } from "../../selectors.ts";
import type { BackendKindContext } from "../definition.ts";
import { translatePicker } from "./picker.ts";

/** A translated InferencePool, by its key. Envoy may connect to its members only if both conditions are true. */
export type PoolView = {
  readonly accepted: DesiredCondition;
  readonly resolvedRefs: DesiredCondition;
  readonly picker?: BackendEndpointPicker;
};

export function createInferencePools(context: BackendKindContext): Table<PoolView> {
  const pools = context.store.objects.InferencePool;
  return context.graph.map("inferencePools", {
    from: pools,
    compute: (pool, key): PoolView => translatePool(key, pool, context),
  });
}

function translatePool(key: string, pool: InferencePool, context: BackendKindContext): PoolView {
  const picker = translatePicker(pool, context);
  const problem =
    unreadProblem(pool) ?? (picker === undefined ? missingPickerProblem : guardBypassProblem(key, pool, context));
  return {
    accepted: conditionFor(InferencePoolConditionAccepted, problem),
    resolvedRefs: conditionFor(InferencePoolConditionResolvedRefs, picker && "reason" in picker ? picker : undefined),
    ...(picker && "filter" in picker && { picker }),
  };
}

const missingPickerProblem: Problem = {
  reason: InferencePoolReasonEndpointPickerRefMissing,
  field: "spec.endpointPickerRef",
  message: "an InferencePool needs an endpoint picker; if the pods need none, use a Service",
};

function guardBypassProblem(key: string, pool: InferencePool, { bypasses }: BackendKindContext): Problem | undefined {
  const selector = podSelectorOf(pool);
  const [message] = pool.spec.targetPorts.flatMap(
    ({ number }) => (selector && bypasses.ofPods(key, selector, number, pool.kind)) ?? [],
  );
  return message === undefined ? undefined : { reason: "NotAllowed", field: "spec.selector", message };
}
