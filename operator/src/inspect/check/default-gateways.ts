import type { Reporter } from "./reporter.ts";
import type { Translated } from "./translate.ts";

/**
 * Warns of a default Gateway (`defaultScope: All`) if its class does not restrict which namespaces may create such
 * Gateways.
 */
export function tellOpenDefaults({ classes, store }: Translated, reporter: Reporter): void {
  for (const key of store.objects.Gateway.keys()) {
    const { defaultScope, gatewayClassName = "" } = store.objects.Gateway.get(key)?.spec ?? {};
    const view = classes.get(gatewayClassName);
    if (defaultScope !== "All" || view === undefined || view.mesh?.spec?.defaultGateways !== undefined) continue;
    reporter.tell({
      kind: "Gateway",
      key,
      field: "spec.defaultScope",
      severity: "warning",
      rule: "open-default",
      message: `GatewayClass ${gatewayClassName} lets any namespace create a default Gateway. That Gateway would serve the same routes, and get the keys of their filters, without this Gateway's guards`,
      hint: "list the namespaces in spec.defaultGateways.namespaces of the class's MeshConfig",
    });
  }
}
