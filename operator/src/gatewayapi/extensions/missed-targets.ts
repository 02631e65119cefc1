// Reports the `targetRefs` of a TrafficExtension or EnvoyFilter that are missing, or that no Envoy of ours serves.
import { objectKey, type Store } from "../../core/store/index.ts";
import { missingObject, type Problem } from "../problem.ts";
import { isSupportedTarget } from "../refs/index.ts";
import type { TranslatedExtensions } from "./extensions.ts";
import { matchesPort } from "./of-services.ts";
import { type SelectedWorkload, selectorLabelsOf, targetRefNamesWorkload, type WorkloadSelector } from "./selection.ts";
import type { ServiceUse } from "./service-uses.ts";

const reason = "TargetNotFound";
/** The target exists, but no Envoy would run the extension for it. */
export const targetNotServedReason = "TargetNotServed";

const notServedMessages = {
  Gateway: "is not served by this controller",
  Service:
    "is not in the mesh: that needs spec.mesh.enabled in the MeshConfig, and a port that carries HTTP or has routes",
  GatewayClass: "has no Gateway of this controller, or is targeted from outside its root namespace",
};

export const targetRefProblems = (
  object: WorkloadSelector,
  workloads: readonly SelectedWorkload[],
  store: Store,
  uses: TranslatedExtensions["uses"],
): readonly Problem[] =>
  (object.spec.targetRefs ?? []).flatMap((ref, index) => {
    const { namespace = "" } = object.metadata;
    if (!isSupportedTarget(ref) || workloads.some((workload) => targetRefNamesWorkload(ref, namespace, workload)))
      return [];
    const kind = ref.kind === "Service" || ref.kind === "Gateway" ? ref.kind : "GatewayClass";
    const key = kind === "GatewayClass" ? ref.name : objectKey(namespace, ref.name);
    const field = `spec.targetRefs[${index}]`;
    if (store.objects[kind].get(key) === undefined) return { reason, field, ...missingObject(kind, key) };
    const unused =
      kind === "Service" && lacksGateway(object, uses.get(key)) ? "gets requests from no Gateway, and " : "";
    return { reason: targetNotServedReason, field, message: `${kind} ${key} ${unused}${notServedMessages[kind]}` };
  });

/** Whether the extension would run if a Gateway had a route to the Service, but none has. */
const lacksGateway = ({ kind, spec }: WorkloadSelector, uses: readonly ServiceUse[] = []): boolean =>
  kind === "TrafficExtension" &&
  spec.atGateways !== false &&
  !uses.some(({ port, hasRequests }) => hasRequests && matchesPort(spec, port));

/** Why an object selects nothing, for the case that no entry of `targetRefs` has a problem that explains it. */
export function noTargetProblem(object: WorkloadSelector): Problem {
  const labels = Object.entries(selectorLabelsOf(object)).map(([name, value]) => `${name}=${value}`);
  if (labels.length === 0) return { reason, message: "it selects no Gateway and no Service of the mesh" };
  const field = object.kind === "EnvoyFilter" ? "spec.workloadSelector" : "spec.selector";
  return { reason, field, message: `no Gateway and no Service of the mesh has the labels ${labels.join(",")}` };
}
