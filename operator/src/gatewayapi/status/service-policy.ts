import type { ServicePolicy } from "@gatewright/crd-types/config/v1";
import { PolicyConditionAccepted } from "@gatewright/crd-types/gateway/v1";
import type { Table } from "../../core/lib/index.ts";
import { objectKey } from "../../core/store/index.ts";
import { isFalse, observedAt, problemsIn } from "../conditions.ts";
import type { BackendLimits } from "../gateway/index.ts";
import type { ServicePolicyView } from "../policies/index.ts";
import { describeClass } from "../messages.ts";
import type { DesiredCondition, DesiredStatus } from "../views.ts";
import { ancestorsStatus } from "./ancestors.ts";

type Surroundings = {
  readonly controllerName: string;
  /** Keys of the Gateways that connect to its Services. */
  readonly gateways: readonly string[];
  readonly backendLimits: Table<BackendLimits>;
};

export function servicePolicyStatus(
  { metadata: { namespace = "", name = "", generation = 0 }, status }: ServicePolicy,
  { accepted, isUnverified }: ServicePolicyView,
  { controllerName, gateways, backendLimits }: Surroundings,
): Omit<DesiredStatus, "kind" | "key"> {
  const ancestors = gateways.map((gateway) => {
    const limits = isUnverified && accepted.status === "True" ? backendLimits.get(gateway) : undefined;
    return {
      gateway,
      conditions: [limits?.deniesUnverified ? notAllowed(objectKey(namespace, name), limits) : accepted],
    };
  });
  const atGateways = ancestors.flatMap(({ conditions }) => conditions);
  // A policy that no Gateway applies is not accepted.
  const [overall = accepted] = atGateways.includes(accepted) ? [] : atGateways;
  return {
    generation,
    status: {
      conditions: observedAt(generation, [overall]),
      ...ancestorsStatus(ancestors, { generation, controllerName, present: status?.ancestors }),
    },
    problems: problemsIn([...new Set([accepted, ...atGateways])]),
  };
}

const notAllowed = (key: string, { className }: BackendLimits): DesiredCondition =>
  isFalse(PolicyConditionAccepted, {
    reason: "NotAllowed",
    field: "spec.unverifiedTLS",
    subject: { kind: "ServicePolicy", key, trouble: "not-allowed" },
    message: `the MeshConfig of ${describeClass(className)} does not set backends.unverifiedTLS to Allow; requests are answered 500`,
  });
