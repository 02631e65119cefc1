import type { GatewayClass } from "@gatewright/crd-types/gateway/v1";
import type { Change } from "../../core/store/index.ts";

/**
 * Adds a default GatewayClass, so that a folder needs only a Gateway and routes. A file can replace it by name.
 * `initial` is the change that creates it, and `apply` turns a deletion of that name into the default again.
 */
export function withDefaultClass(name: string, controllerName: string) {
  const object: GatewayClass = {
    apiVersion: "gateway.networking.k8s.io/v1",
    kind: "GatewayClass",
    metadata: { name, generation: 1 },
    spec: { controllerName },
  };
  const change: Change = { kind: "GatewayClass", key: name, object };
  return {
    initial: change,
    apply: (changes: readonly Change[]): readonly Change[] =>
      changes.map((each) =>
        each.kind === "GatewayClass" && each.key === name && each.object === undefined ? change : each,
      ),
  };
}
