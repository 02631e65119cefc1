import type { XTelemetryPolicy } from "@gatewright/crd-types/gateway-x/v1alpha1";
import { GroupName } from "@gatewright/crd-types/gateway/v1";
import { type Graph, type Table } from "../../core/lib/index.ts";
import { objectKey } from "../../core/store/index.ts";
import { oldestKeyOf } from "../created-at.ts";

export const isGateway = ({ group, kind }: { readonly group: string; readonly kind: string }): boolean =>
  group === GroupName && kind === "Gateway";

/** The keys of the Gateways that a policy targets. */
export const gatewaysOf = ({ metadata: { namespace = "" }, spec }: XTelemetryPolicy): readonly string[] => [
  ...new Set(spec.targetRefs.filter(isGateway).map(({ name }) => objectKey(namespace, name))),
];

/** Returns the policy that applies to a Gateway: the oldest, and of those the first by name. */
export function createTelemetryPolicyLookup(graph: Graph, policies: Table<XTelemetryPolicy>) {
  const byGateway = graph.index("telemetryPoliciesByGateway", policies, gatewaysOf);
  return (gateway: string): XTelemetryPolicy | undefined => {
    const key = oldestKeyOf(policies, byGateway.get(gateway));
    return key === undefined ? undefined : policies.get(key);
  };
}
