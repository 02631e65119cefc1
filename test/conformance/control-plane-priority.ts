// Gives the lab's control plane priority over its pods, as a machine of its own would in a real cluster.
import { readdir, writeFile } from "node:fs/promises";
import { setPriority } from "node:os";
import type { Lab } from "../lab/index.ts";

const controlPlane = ["etcd", "kube-apiserver", "kube-controller-manager"] as const;

/** Linux then gives a process nine times the usual share of a busy CPU. */
export const controlPlaneNice = -10;

/**
 * The suite waits 30 s for a namespace to go, and the controller manager needs 50 requests for that, one after the
 * other. Meanwhile other tests start dozens of Envoys. With no more CPU than each of them, the control plane would
 * miss that time on a busy machine.
 */
export async function prioritizeControlPlane(lab: Lab, report: (line: string) => void): Promise<void> {
  const status = await lab.status();
  if (status.kind === "down") return;
  try {
    for (const pid of controlPlane.flatMap((name) => status.components[name] ?? [])) await prioritize(pid);
  } catch (error) {
    // Root in a container usually lacks CAP_SYS_NICE.
    report(`the control plane gets no priority, so tests may time out on a busy machine: ${String(error)}`);
  }
}

async function prioritize(pid: number): Promise<void> {
  // Each thread has its own priority, which the threads that it starts inherit.
  for (const thread of await readdir(`/proc/${pid}/task`)) setPriority(Number(thread), controlPlaneNice);
  // A kernel with this file divides the CPU among sessions first, and each component has its own: see sched(7).
  await writeFile(`/proc/${pid}/autogroup`, String(controlPlaneNice), { flag: "r+" }).catch(
    (error: NodeJS.ErrnoException) => {
      if (error.code !== "ENOENT") throw error;
    },
  );
}
