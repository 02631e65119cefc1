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

/**
 * Makes each reported pod send a packet. From it, the kernel learns to distinguish this pod from the next one that gets
 * its address.
 */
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
