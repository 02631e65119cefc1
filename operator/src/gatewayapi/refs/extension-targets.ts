// Reads the `targetRefs` of a TrafficExtension, Istio's kind for Wasm, Lua and dynamic modules.
import type { PolicyTargetReference, TrafficExtension } from "@gatewright/crd-types/extensions/v1alpha1";
import { objectKey, storedKinds } from "../../core/store/index.ts";

export const isSupportedTarget = ({ group = "", kind }: PolicyTargetReference): boolean =>
  kind === "Service"
    ? group === "" || group === "core"
    : (kind === "Gateway" || kind === "GatewayClass") && group === storedKinds.Gateway.group;

/** Keys of the Services in `targetRefs`. */
export const targetedServices = ({
  metadata: { namespace = "" },
  spec: { targetRefs = [] },
}: TrafficExtension): readonly string[] =>
  targetRefs
    .filter((ref) => ref.kind === "Service" && isSupportedTarget(ref))
    .map(({ name }) => objectKey(namespace, name));
