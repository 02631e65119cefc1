import { concurrencyOf, defaultTargetCPUPercent, type ProxyDeployment } from "../../core/ir/index.ts";
import { parseQuantity } from "../../core/lib/index.ts";
import { type Problem, warningOf } from "../problem.ts";

/** Kubernetes does not scale while a metric is within a tenth of its target. */
const tolerance = 1.1;

const formatCores = (cores: number): string => `${Number(cores.toFixed(2))} ${cores === 1 ? "core" : "cores"}`;

/** Warns if Envoy cannot use the CPU at which its autoscaler would add a pod. */
export function unreachableTarget(deployment: ProxyDeployment): readonly Problem[] {
  const { kind, autoscaling, resources, patches = [] } = deployment;
  if (autoscaling === undefined || kind === "DaemonSet") return [];
  // A patch may replace the metrics.
  if (patches.some((patch) => patch.kind === "HorizontalPodAutoscaler")) return [];
  const limit = parseQuantity(resources?.limits?.["cpu"] ?? "");
  const request = parseQuantity(resources?.requests?.["cpu"] ?? "") ?? limit ?? 0;
  const { targetCPUPercent = defaultTargetCPUPercent } = autoscaling;
  const needed = (tolerance * request * targetCPUPercent) / 100;
  const workers = concurrencyOf(deployment);
  if (needed < Math.min(workers, limit ?? workers)) return [];
  const [cause, cure] =
    limit !== undefined && limit <= needed
      ? [`its CPU limit is ${formatCores(limit)}`, "raise the limit"]
      : [
          `its worker threads can use only ${formatCores(workers)}`,
          `set spec.proxy.concurrency to ${Math.floor(needed) + 1}`,
        ];
  const message = `CPU load never adds a pod: the autoscaler waits until Envoy uses more than ${formatCores(needed)}, but ${cause}; in the MeshConfig, ${cure}, or lower spec.proxy.autoscaling.targetCPUPercent`;
  return [warningOf("autoscaling-target", message)];
}
