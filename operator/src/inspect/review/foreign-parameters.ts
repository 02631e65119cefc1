// With `--controller-name`, the Gateways of another controller are reviewed. Gatewright would refuse their parameters,
// and so serve nothing.
import type { Change } from "../../core/store/index.ts";

export function withoutForeignParameters(all: readonly Change[], controllerName: string) {
  const ignored = new Set<string>();
  function isIgnored(ref: { readonly kind: string; readonly name: string } | undefined): boolean {
    if (ref === undefined || ref.kind === "MeshConfig" || controllerName.startsWith("gatewright.dev/")) return false;
    ignored.add(`${ref.kind} ${ref.name}`);
    return true;
  }
  const changes = all.map((change): Change => {
    const { key, object } = change;
    if (object?.kind === "GatewayClass" && object.spec.controllerName === controllerName) {
      const { parametersRef, ...spec } = object.spec;
      return isIgnored(parametersRef) ? { kind: object.kind, key, object: { ...object, spec } } : change;
    }
    if (object?.kind !== "Gateway") return change;
    const { infrastructure, ...spec } = object.spec;
    return isIgnored(infrastructure?.parametersRef) ? { kind: object.kind, key, object: { ...object, spec } } : change;
  });
  return { changes, ignored: [...ignored] };
}
