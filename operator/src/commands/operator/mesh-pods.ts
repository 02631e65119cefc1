import type { Pod } from "@gatewright/crd-types/core/v1";
import type { ObjectEvent, RawObject } from "../../cluster/kubernetes/index.ts";
import { type Clock, deepEqual } from "../../core/lib/index.ts";
import type { MeshNodes } from "../../gatewayapi/index.ts";

/** The labels of the pods of the mesh's DaemonSet. */
export const meshPodSelector = "app.kubernetes.io/name=gatewright,app.kubernetes.io/component=node";

export const notInstalled: MeshNodes = {
  kind: "none",
  message: "its DaemonSet is not installed; install Gatewright with the value mesh=true",
};

/** Each count is in the status of every route of the mesh, so nodes that come and go are reported together. */
const pauseMs = 10_000;

/** Returns a function that takes the changes of the mesh's pods. Pods tell more than their DaemonSet, which counts only the older of two on a node. */
export function createNodeCount(
  namespace: string,
  clock: Clock,
  onCount: (nodes: MeshNodes) => void,
): (events: readonly ObjectEvent[]) => void {
  const pods = new Map<string, { readonly node: string; readonly isReady: boolean }>();
  let told: MeshNodes | undefined;
  let isPausing = false;

  function count(): MeshNodes {
    const all = [...pods.values()];
    const ready = new Set(all.filter(({ isReady }) => isReady).map(({ node }) => node)).size;
    if (ready > 0) return { kind: "some", ready, total: new Set(all.map(({ node }) => node)).size };
    const state = all.length === 0 ? "has no pods" : "has no ready pod";
    return { kind: "none", message: `DaemonSet ${namespace}/gatewright-node ${state}` };
  }

  function tell(): void {
    const nodes = count();
    const isRecount = nodes.kind === "some" && told?.kind === "some";
    if (deepEqual(nodes, told) || (isRecount && isPausing)) return;
    told = nodes;
    onCount(nodes);
    if (!isRecount) return;
    isPausing = true;
    clock.after(pauseMs, () => {
      isPausing = false;
      tell();
    });
  }

  return (events) => {
    for (const event of events) {
      if (event.kind === "present" && isPod(event.object)) pods.set(event.key, factsOf(event.object));
      else pods.delete(event.key);
    }
    tell();
  };
}

const isPod = (object: RawObject): object is RawObject & Pod => "spec" in object;

/** Until it is scheduled, a DaemonSet's pod names its node only in its affinity. */
function factsOf({ spec, status }: Pod) {
  const [term] = spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  return {
    node: spec?.nodeName ?? term?.matchFields?.[0]?.values?.[0] ?? "",
    isReady: status?.conditions?.some((each) => each.type === "Ready" && each.status === "True") === true,
  };
}
