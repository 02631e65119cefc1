import type { XTelemetryPolicy } from "@gatewright/crd-types/gateway-x/v1alpha1";
import {
  PolicyConditionAccepted,
  PolicyReasonAccepted,
  PolicyReasonConflicted,
  PolicyReasonInvalid,
} from "@gatewright/crd-types/gateway/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import { keyOf } from "../../core/store/index.ts";
import { isFalse, isTrue, problemsIn, verdict } from "../conditions.ts";
import type { Inputs } from "../inputs.ts";
import { formatKind } from "../messages.ts";
import { gatewaysOf, isGateway } from "../observability/index.ts";
import type { Problem } from "../problem.ts";
import type { DesiredCondition, DesiredStatus, TelemetryView } from "../views.ts";
import { ancestorsStatus } from "./ancestors.ts";
import { deriveStatuses } from "./derive.ts";

export const createTelemetryPolicyStatuses = (
  graph: Graph,
  { store, settings }: Inputs,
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
      const problems = problemsIn(ancestors.flatMap(({ conditions }) => conditions));
      return status.ancestors && { generation: policy.metadata.generation ?? 0, status, problems };
    },
  });

function conditionsAt(policy: XTelemetryPolicy, gateway: string, view: TelemetryView): readonly DesiredCondition[] {
  if (view.policy !== keyOf(policy)) {
    const message = `the older policy ${view.policy} has the same target, Gateway ${gateway}`;
    return [isFalse(PolicyConditionAccepted, { reason: PolicyReasonConflicted, field: "spec.targetRefs", message })];
  }
  const own = view.problems.flatMap(({ object, problem }) =>
    object === `${policy.kind} ${view.policy}` ? problem : [],
  );
  const problem = own.find(({ isWarning }) => !isWarning);
  if (problem?.reason === PolicyReasonInvalid) return [isFalse(PolicyConditionAccepted, problem)];
  return [
    isTrue(PolicyConditionAccepted, PolicyReasonAccepted, [
      ...otherTargets(policy),
      ...own.filter(({ isWarning }) => isWarning),
    ]),
    verdict("ResolvedRefs", problem),
  ];
}

const otherTargets = ({ spec }: XTelemetryPolicy): readonly Problem[] =>
  spec.targetRefs.flatMap((ref, index) => {
    const message = `has no effect: ${formatKind(ref)} is not a Gateway`;
    return isGateway(ref) ? [] : { reason: "no-effect", field: `spec.targetRefs[${index}]`, message };
  });
