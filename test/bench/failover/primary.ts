// The pods of the primary, and what can happen to them. Only `setReady` tells Kubernetes.
import { mustRun } from "../../lab/run-command.ts";
import type { ClusterWriter } from "../cluster/cluster-writer.ts";
import { endpointSlice, services } from "../cluster/objects.ts";
import { hostAddress } from "../cluster/own-network.ts";
import type { Program } from "../cluster/program.ts";
import { cores } from "../traffic/cores.ts";
import type { LoadGenerator } from "../traffic/generator.ts";
import { podPort } from "../traffic/objects.ts";

export type Primary = AsyncDisposable & {
  /** Kills the processes, or starts new ones. */
  readonly setRunning: (isSo: boolean) => Promise<void>;
  /** Drops all packets to the pods, as when their node is gone, or ends that. */
  readonly setReachable: (isSo: boolean) => Promise<void>;
  readonly setReady: (isSo: boolean) => Promise<void>;
};

const addresses = [2, 3].map((last) => hostAddress.replace(/\d+$/, String(last)));

/** The benchmark has a network namespace of its own. */
const dropping = `table ip gone { chain input { type filter hook input priority 0; tcp dport ${podPort} drop; }; }\n`;

export async function startPrimary(generator: LoadGenerator, writer: ClusterWriter): Promise<Primary> {
  let pods: readonly Program[] = [];
  const setRunning = async (isSo: boolean) => {
    for (const { pid } of pods) process.kill(pid, "SIGKILL");
    await Promise.all(pods.map((pod) => pod.stop()));
    pods = isSo ? await Promise.all(addresses.map((address) => generator.serve(address, podPort, cores.all))) : [];
  };
  const setReachable = async (isSo: boolean) => {
    await mustRun(["nft", "--file", "-"], { input: isSo ? "table ip gone\ndelete table ip gone\n" : dropping });
  };
  const setReady = (ready: boolean) =>
    writer.merge({
      ...endpointSlice(services[0], podPort),
      endpoints: addresses.map((address) => ({ addresses: [address], conditions: { ready, serving: ready } })),
    });
  await setRunning(true);
  await setReady(true);
  return {
    setRunning,
    setReachable,
    setReady,
    [Symbol.asyncDispose]: async () => {
      await Promise.all([setRunning(false), setReachable(true)]);
    },
  };
}
