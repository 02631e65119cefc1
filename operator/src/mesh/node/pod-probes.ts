// Sends a SYN to each pod of a mesh node. From the reply, nftables learns the pod's MAC address and interface, which
// distinguish it from the next pod with the same IP address.
import type { Capture } from "./captures.ts";
import { addressOfPodKey, discardPort, knownPods } from "./hold-rules.ts";
import { ipFamilies, isInFamily } from "./nft.ts";
import { sendSyn } from "./send-syn.ts";

export type PodProbes = {
  /** Takes the pods that the kernel has now, each as `address id`, and probes the new ones. */
  readonly update: (pods: ReadonlySet<string>) => void;
  readonly close: () => void;
};

const timeoutMs = 4_000;

/** How often all pods are probed again. The kernel forgets a pod after some days without a packet. */
const repeatMs = 3_600_000;

export function createPodProbes(): PodProbes {
  let known: ReadonlySet<string> = new Set();
  const repeating = setInterval(() => probe(known), repeatMs);
  return {
    update: (pods) => {
      probe(pods.difference(known));
      known = pods;
    },
    close: () => clearInterval(repeating),
  };
}

export const podsOfCaptures = (captures: readonly Capture[]): ReadonlySet<string> =>
  new Set(
    ipFamilies.flatMap((family) =>
      Array.from(knownPods(captures.filter(({ address }) => isInFamily(family, address)))),
    ),
  );

function probe(pods: ReadonlySet<string>): void {
  for (const pod of pods) void sendSyn(addressOfPodKey(pod), discardPort, timeoutMs);
}
