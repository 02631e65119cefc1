import type { Gateway } from "@gatewright/crd-types/gateway/v1";
import type { DoctorCheck } from "../cluster-facts.ts";
import { ok, warning } from "../result.ts";

const advice =
  "read the statuses of these routes; make them smaller, or change spec.namespaceBudget.configuration in the class's MeshConfig";

const budgetConditionOf = ({ status }: Gateway) => status?.conditions?.find(({ type }) => type === "CostlyNamespaces");

/** A check of `doctor`: repeats what Gateways' statuses say of each namespace's quota of Envoy configuration. */
export const checkBudgets: DoctorCheck = async ({ served }) =>
  ((await served())?.gateways ?? []).flatMap((gateway) => {
    const { namespace, name } = gateway.metadata;
    const costly = budgetConditionOf(gateway);
    if (costly === undefined) return [];
    const message = `Gateway ${namespace}/${name}: ${costly.message}`;
    return costly.reason === "OverBudget" ? warning(message, advice) : ok(message);
  });
