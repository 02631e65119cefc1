import type { DesiredObject } from "../../../../core/kubernetes-facts/index.ts";
import { fieldOf } from "../../../../core/lib/index.ts";
import { isWorkloadKind, type Workload } from "../observed/workload.ts";

/**
 * For a switch between Deployment and DaemonSet: returns a test for whether a reference names the old workload, and
 * that workload must still stay. It stays until the new one has all its pods available, or as many as the old one has
 * ready.
 */
export function createKeepOldWorkloadTest(
  objects: readonly DesiredObject[],
  workloads: readonly Workload[],
): (ref: string) => boolean {
  const kind = objects.find((object) => isWorkloadKind(object.kind))?.kind;
  const oldWorkload = workloads.find((each) => each.kind !== kind);
  if (kind === undefined || oldWorkload === undefined) return () => false;
  const { wanted = 0, available = 0 } = workloads.find((each) => each.kind === kind) ?? { wanted: 1 };
  // The fewest pods that the new workload is meant to have. A DaemonSet needs one, since matching no node is a mistake.
  // A Deployment may have 0 replicas, unless it has an autoscaler, which may not have scaled it up yet.
  const autoscaler = objects.find((object) => object.kind === "HorizontalPodAutoscaler");
  const minPods = kind === "DaemonSet" ? 1 : Number(fieldOf(fieldOf(autoscaler, "spec"), "minReplicas") ?? 0);
  const mustKeepOld = available < Math.min(Math.max(wanted, minPods), Math.max(1, oldWorkload.ready));
  return (ref) => mustKeepOld && ref.startsWith(`${oldWorkload.kind} `);
}
