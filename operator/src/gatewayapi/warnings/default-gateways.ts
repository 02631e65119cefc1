import type { Gateway } from "@gatewright/crd-types/gateway/v1";
import type { Table } from "../../core/lib/index.ts";
import { type Problem, warningOf } from "../problem.ts";
import type { ClassView } from "../views.ts";

/**
 * Warns of a default Gateway (`defaultScope: All`) if its class does not restrict which namespaces may create such
 * Gateways.
 */
export function openDefault({ spec }: Gateway, classes: Table<ClassView>): readonly Problem[] {
  const view = spec.defaultScope === "All" ? classes.get(spec.gatewayClassName) : undefined;
  if (view === undefined || view.mesh?.spec?.defaultGateways !== undefined) return [];
  const message = `GatewayClass ${spec.gatewayClassName} lets any namespace create a default Gateway. That Gateway would serve the same routes, and get the keys of their filters, without this Gateway's guards`;
  const hint = "list the namespaces in spec.defaultGateways.namespaces of the class's MeshConfig";
  return [{ ...warningOf("open-default", message, "spec.defaultScope"), hint }];
}
