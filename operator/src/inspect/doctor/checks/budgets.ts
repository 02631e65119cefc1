import type { Check } from "../cluster-facts.ts";
import { ok, warning } from "../result.ts";

const advice =
  "read the statuses of these routes; make them smaller, or change spec.namespaceBudget.configuration in the class's MeshConfig";

/** Repeats what the statuses of Gateways say about the namespaces whose routes cost Envoy the most. */
export const checkBudgets: Check = async ({ served }) =>
  ((await served())?.gateways ?? []).flatMap(({ metadata: { namespace, name }, status }) => {
    const costly = status?.conditions?.find(({ type }) => type === "CostlyNamespaces");
    if (costly === undefined) return [];
    const message = `Gateway ${namespace}/${name}: ${costly.message}`;
    return costly.reason === "OverBudget" ? warning(message, advice) : ok(message);
  });
