// Counts the nodes on which the mesh's Envoy is ready and passes its traffic capture test, for statuses.
import type { Pod } from "@gatewright/crd-types/core/v1";
import type { ObjectEvent, RawObject } from "../../cluster/kubernetes/index.ts";
import { type MeshPod, meshPodOf, type NodeState, nodeStates } from "../../cluster/discovery/index.ts";
import { type Clock, deepEqual } from "../../core/lib/index.ts";
import type { MeshNodes } from "../../gatewayapi/index.ts";

export const meshNotInstalled: MeshNodes = {
  kind: "none",
  message: "its DaemonSet is not installed; install Gatewright with the value mesh=true",
};

/** The minimum time between two counts. Every mesh route's status has the count, so a change costs many writes. */
const minCountIntervalMs = 10_000;

/**
 * Returns a function that takes the changes of the mesh's pods, and reports the number of nodes to `onCount`. It counts
 * pods instead of reading the DaemonSet's status, which counts only the older of two pods on a node. Counting
 * connections would miss the Envoys of other replicas, and those that serve while they are disconnected.
 */
export function createNodeCounter(
  namespace: string,
  clock: Clock,
  onCount: (nodes: MeshNodes) => void,
  now: () => number = Date.now,
): (events: readonly ObjectEvent[]) => void {
  const pods = new Map<string, MeshPod>();
  let lastReported: MeshNodes | undefined;
  let isThrottled = false;
  let cancelRecount: (() => void) | undefined;

  function count(states: readonly NodeState[]): MeshNodes {
    const ready = states.filter(({ state }) => state === "passed" || state === "untested").length;
    const failing = states.flatMap(({ node, state }) => (state === "failed" ? [node] : []));
    if (failing.length > 0) return { kind: "some", ready, total: states.length, failing };
    if (ready > 0) return { kind: "some", ready, total: states.length };
    const lack =
      states.length === 0 ? "pods" : states.some(isTesting) ? "pod that has passed its test yet" : "ready pod";
    return { kind: "none", message: `DaemonSet ${namespace}/gatewright-node has no ${lack}` };
  }

  function report(): void {
    const states = nodeStates([...pods.values()], now());
    cancelRecount?.();
    // A test that keeps failing changes nothing in its pod, so no event would trigger the next count.
    if (states.some(isTesting)) cancelRecount = clock.after(minCountIntervalMs, report);
    const nodes = count(states);
    const isRecount = nodes.kind === "some" && lastReported?.kind === "some";
    if (deepEqual(nodes, lastReported) || (isRecount && isThrottled)) return;
    lastReported = nodes;
    onCount(nodes);
    if (!isRecount) return;
    isThrottled = true;
    clock.after(minCountIntervalMs, () => {
      isThrottled = false;
      report();
    });
  }

  return (events) => {
    for (const event of events) {
      if (event.kind === "present" && isPod(event.object)) pods.set(event.key, meshPodOf(event.object));
      else pods.delete(event.key);
    }
    report();
  };
}

export const isPod = (object: RawObject): object is RawObject & Pod => "spec" in object;

const isTesting = ({ state }: NodeState): boolean => state === "testing";
