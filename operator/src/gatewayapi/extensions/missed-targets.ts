import type { PolicyTargetReference } from "@gatewright/crd-types/extensions/v1alpha1";
import { objectKey, type Store } from "../../core/store/index.ts";
import { absent, type Problem } from "../problem.ts";
import { isSupportedTarget } from "../refs/index.ts";
import { labelsOf, names, type Selecting, type Target } from "./selection.ts";

const reason = "TargetNotFound";

const unserved = {
  Gateway: "is not served by this controller",
  Service:
    "is not in the mesh: that needs spec.mesh.enabled in the MeshConfig, and a port that carries HTTP or has routes",
  GatewayClass: "has no Gateway of this controller, or is targeted from outside its root namespace",
};

/** The entries of `targetRefs` that name none of the `sites` which the object selects. */
export const missedTargets = (object: Selecting, sites: readonly Target[], store: Store): readonly Problem[] =>
  (object.spec.targetRefs ?? []).flatMap((ref, index) => {
    const { namespace = "" } = object.metadata;
    if (!isSupportedTarget(ref) || sites.some((site) => names(ref, namespace, site))) return [];
    const atGateways = object.kind === "TrafficExtension" && object.spec.atGateways === true;
    return [{ reason, field: `spec.targetRefs[${index}]`, ...missOf(ref, namespace, store, atGateways) }];
  });

function missOf(ref: PolicyTargetReference, namespace: string, { objects }: Store, atGateways: boolean) {
  const kind = ref.kind === "Service" || ref.kind === "Gateway" ? ref.kind : "GatewayClass";
  const key = kind === "GatewayClass" ? ref.name : objectKey(namespace, ref.name);
  if (objects[kind].get(key) === undefined) return absent(kind, key);
  const unused = atGateways && kind === "Service" ? "gets requests from no Gateway, and " : "";
  return { message: `${kind} ${key} ${unused}${unserved[kind]}` };
}

/** Why an object selects nothing, for the case that no entry of `targetRefs` has a problem that explains it. */
export function noTarget(object: Selecting): Problem {
  const labels = Object.entries(labelsOf(object)).map(([name, value]) => `${name}=${value}`);
  if (labels.length === 0) return { reason, message: "it selects no Gateway and no Service of the mesh" };
  const field = object.kind === "EnvoyFilter" ? "spec.workloadSelector" : "spec.selector";
  return { reason, field, message: `no Gateway and no Service of the mesh has the labels ${labels.join(",")}` };
}
