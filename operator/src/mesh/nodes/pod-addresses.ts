import { isIP } from "node:net";
import type { PodAddress } from "../../core/ir/index.ts";
import type { ObjectEvent, RawObject } from "../../cluster/kubernetes/index.ts";
import { compareText, deepEqual, fieldOf } from "../../core/lib/index.ts";
import { restartsIn } from "../../core/store/index.ts";

type PodOnNode = { readonly node: string; readonly startedAt: string; readonly addresses: readonly PodAddress[] };

/** Returns a function that takes events of pods and calls `locate` for each node whose pods have changed. */
export function createPodAddresses(
  locate: (node: string, addresses: readonly PodAddress[] | undefined) => void,
): (events: readonly ObjectEvent[]) => void {
  const pods = new Map<string, PodOnNode>();
  const byNode = new Map<string, Set<PodOnNode>>();
  const changed = new Map<string, ReadonlySet<PodOnNode>>();

  function neighboursOf({ node }: PodOnNode): Set<PodOnNode> {
    const neighbours = byNode.get(node) ?? new Set();
    byNode.set(node, neighbours);
    changed.set(node, neighbours);
    return neighbours;
  }

  function replace(key: string, pod: PodOnNode | undefined): void {
    const old = pods.get(key);
    if (deepEqual(old, pod)) return;
    pods.delete(key);
    if (old !== undefined) neighboursOf(old).delete(old);
    if (pod === undefined) return;
    pods.set(key, pod);
    neighboursOf(pod).add(pod);
  }

  return (events) => {
    for (const event of events) replace(event.key, event.kind === "gone" ? undefined : readPod(event.object));
    for (const [node, all] of changed) {
      if (all.size === 0) byNode.delete(node);
      locate(node, all.size === 0 ? undefined : addressesOf(all));
    }
    changed.clear();
  };
}

/**
 * The addresses of these pods. A pod's object can outlive its address, so an address that several pods report belongs
 * to the one that started last.
 */
function addressesOf(pods: ReadonlySet<PodOnNode>): readonly PodAddress[] {
  const claims = [...pods]
    .toSorted((left, right) => compareText(left.startedAt, right.startedAt))
    .flatMap(({ addresses }) => addresses);
  const owners = new Map(claims.map((claim) => [claim.address, claim]));
  return [...owners.values()].toSorted((left, right) => compareText(left.address, right.address));
}

/**
 * Reads the node and addresses of a pod. Undefined if it has no address of its own, or has finished: a finished pod
 * still reports the address that it has released.
 */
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
      .map((address) => ({ address, namespace, incarnation: `${String(uid)}/${restartsIn(status)}` })),
  };
}
