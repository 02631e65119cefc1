// Tracks the pod IPs on each node, by which the node's Envoy tells a client's namespace for consumer routes.
import { isIP } from "node:net";
import type { PodAddress } from "../../core/ir/index.ts";
import type { ObjectEvent, RawObject } from "../../cluster/kubernetes/index.ts";
import { compareText, deepEqual, fieldOf } from "../../core/lib/index.ts";
import { countContainerRestarts } from "../../core/store/index.ts";

type PodOnNode = { readonly node: string; readonly startedAt: string; readonly addresses: readonly PodAddress[] };

/** Returns a function that takes events of pods and calls `onNodeChanged` for each node whose pods have changed. */
export function createPodAddressTracker(
  onNodeChanged: (node: string, addresses: readonly PodAddress[] | undefined) => void,
): (events: readonly ObjectEvent[]) => void {
  const pods = new Map<string, PodOnNode>();
  const byNode = new Map<string, Set<PodOnNode>>();
  const changed = new Map<string, ReadonlySet<PodOnNode>>();

  function podsOfNode({ node }: PodOnNode): Set<PodOnNode> {
    const onNode = byNode.getOrInsertComputed(node, () => new Set());
    changed.set(node, onNode);
    return onNode;
  }

  function replace(key: string, pod: PodOnNode | undefined): void {
    const old = pods.get(key);
    if (deepEqual(old, pod)) return;
    pods.delete(key);
    if (old !== undefined) podsOfNode(old).delete(old);
    if (pod === undefined) return;
    pods.set(key, pod);
    podsOfNode(pod).add(pod);
  }

  return (events) => {
    for (const event of events) replace(event.key, event.kind === "gone" ? undefined : readPod(event.object));
    for (const [node, all] of changed) {
      if (all.size === 0) byNode.delete(node);
      onNodeChanged(node, all.size === 0 ? undefined : addressesOf(all));
    }
    changed.clear();
  };
}

/** A pod's object can outlive its address, so one that several pods report belongs to the latest of them. */
function addressesOf(pods: ReadonlySet<PodOnNode>): readonly PodAddress[] {
  const claims = [...pods]
    .toSorted((left, right) => compareText(left.startedAt, right.startedAt))
    .flatMap(({ addresses }) => addresses);
  const owners = new Map(claims.map((claim) => [claim.address, claim]));
  return [...owners.values()].toSorted((left, right) => compareText(left.address, right.address));
}

/** Undefined for a pod without an address of its own. A finished pod still reports the one that it has released. */
function readPod({ metadata: { namespace = "", uid }, spec, status }: RawObject): PodOnNode | undefined {
  const [phase, podIPs, startTime] = ["phase", "podIPs", "startTime"].map((name) => fieldOf(status, name));
  if (fieldOf(spec, "hostNetwork") === true || phase === "Succeeded" || phase === "Failed" || !Array.isArray(podIPs))
    return undefined;
  return {
    node: String(fieldOf(spec, "nodeName")),
    startedAt: typeof startTime === "string" ? startTime : "",
    addresses: podIPs
      .map((each) => fieldOf(each, "ip"))
      .filter((ip): ip is string => typeof ip === "string" && isIP(ip) !== 0)
      .map((address) => ({ address, namespace, incarnation: `${String(uid)}/${countContainerRestarts(status)}` })),
  };
}
