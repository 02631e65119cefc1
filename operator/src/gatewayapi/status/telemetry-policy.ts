import type { XTelemetryPolicy } from "@gatewright/crd-types/gateway-x/v1alpha1";
import {
  PolicyConditionAccepted,
  PolicyReasonAccepted,
  PolicyReasonConflicted,
  PolicyReasonInvalid,
} from "@gatewright/crd-types/gateway/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import { storeKeyOf } from "../../core/store/index.ts";
import { conditionFor, falseCondition, problemsOfConditions, trueCondition } from "../conditions.ts";
import type { TranslationInputs } from "../inputs.ts";
import { formatKind } from "../messages.ts";
import { gatewaysOf, isGateway } from "../observability/index.ts";
import type { Problem } from "../problem.ts";
import type { DesiredCondition, DesiredStatus, TelemetryView } from "../views.ts";
import { ancestorsStatus } from "./ancestors.ts";
import { deriveStatuses } from "./derive.ts";

export const createTelemetryPolicyStatuses = (
  graph: Graph,
  { store, settings }: TranslationInputs,
  telemetry: Table<TelemetryView>,
): Table<DesiredStatus> =>
  deriveStatuses(graph, "XTelemetryPolicy", {
    from: store.objects.XTelemetryPolicy,
    compute: (policy) => {
      const ancestors = gatewaysOf(policy).flatMap((gateway) => {
        const view = telemetry.get(gateway);
        return view ? [{ gateway, conditions: conditionsAt(policy, gateway, view) }] : [];
      });
      const status = ancestorsStatus(policy, ancestors, settings);
      const problems = problemsOfConditions(ancestors.flatMap(({ conditions }) => conditions));
      return status.ancestors && { generation: policy.metadata.generation ?? 0, status, problems };
    },
  });

function conditionsAt(policy: XTelemetryPolicy, gateway: string, view: TelemetryView): readonly DesiredCondition[] {
  if (view.policy !== storeKeyOf(policy)) {
    const message = `the older policy ${view.policy} has the same target, Gateway ${gateway}`;
    return [
      falseCondition(PolicyConditionAccepted, { reason: PolicyReasonConflicted, field: "spec.targetRefs", message }),
    ];
  }
  const own = view.problems.flatMap(({ object, problem }) =>
    object === `${policy.kind} ${view.policy}` ? problem : [],
  );
  const problem = own.find(({ isWarning }) => !isWarning);
  if (problem?.reason === PolicyReasonInvalid) return [falseCondition(PolicyConditionAccepted, problem)];
  return [
    trueCondition(PolicyConditionAccepted, PolicyReasonAccepted, [
      ...nonGatewayTargetWarnings(policy),
      ...own.filter(({ isWarning }) => isWarning),
    ]),
    conditionFor("ResolvedRefs", problem),
  ];
}

const nonGatewayTargetWarnings = ({ spec }: XTelemetryPolicy): readonly Problem[] =>
  spec.targetRefs.flatMap((ref, index) => {
    const message = `has no effect: ${formatKind(ref)} is not a Gateway`;
    return isGateway(ref) ? [] : { reason: "no-effect", field: `spec.targetRefs[${index}]`, message };
  });
