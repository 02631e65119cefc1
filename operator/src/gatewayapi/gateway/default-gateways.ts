// https://gateway-api.sigs.k8s.io/geps/gep-3793/
import type { Gateway } from "@gatewright/crd-types/gateway/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import { falseCondition, trueCondition } from "../conditions.ts";
import type { ClassView, DesiredCondition, GatewayView } from "../views.ts";

const type = "DefaultGateway";

/**
 * The condition `DefaultGateway`, for a Gateway that wants to be a default Gateway. It needs the class's permission,
 * since it would get the routes of other namespaces, and the secrets of their filters.
 */
export function defaultGatewayConditions(
  { metadata: { namespace = "" }, spec }: Gateway,
  { mesh }: ClassView,
): readonly DesiredCondition[] {
  if (spec.defaultScope !== "All") return [];
  const { namespaces = [] } = mesh?.spec?.defaultGateways ?? {};
  if (namespaces.includes("*") || namespaces.includes(namespace))
    return [trueCondition(type, "Accepted", "routes with useDefaultGateways attach to it")];
  const message = `GatewayClass ${spec.gatewayClassName} allows no default Gateway in namespace ${namespace}; add it to spec.defaultGateways.namespaces of the class's MeshConfig`;
  const subject = { kind: "GatewayClass", key: spec.gatewayClassName, trouble: "not-allowed" } as const;
  return [falseCondition(type, { reason: "NotAllowed", field: "spec.defaultScope", subject, message })];
}

/** The keys of our default Gateways, by scope. */
export const indexDefaultGateways = (graph: Graph, gateways: Table<GatewayView>): Table<ReadonlySet<string>> =>
  graph.index("defaultGateways", gateways, ({ conditions }) =>
    conditions.some((each) => each.type === type && each.status === "True") ? ["All"] : [],
  );
