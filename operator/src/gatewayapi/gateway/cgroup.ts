// Decides whether Envoy's overload manager can watch the container's cgroup memory. Only its cgroup shows an Envoy what
// the kernel holds for paused downloads: docs/reference/proxies.md#memory But Envoy's monitor reads `memory.current`,
// which includes the page cache, and Linux reclaims that only at the limit. So an Envoy that keeps writing files would
// seem to be full for good, and would accept no more connections.
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { ProxyDeployment } from "../../core/ir/index.ts";
import { parseQuantity } from "../../core/kubernetes-facts/index.ts";
import { grantsPrivileges } from "../proxy-patches.ts";

/** The page cache can hold all 102 MiB of Envoy's binary, which would be too much of a lower limit. */
const minLimitBytes = 512 * 1024 ** 2;

/** What keeps an Envoy from watching its cgroup, as part of a sentence. */
export function whyNoCgroupWatch(deployment: ProxyDeployment, mesh: MeshConfig | undefined): string | undefined {
  const { resources, volumeMounts = [], patches = [] } = deployment;
  const { telemetry, modules } = mesh?.spec ?? {};
  if ((parseQuantity(resources?.limits?.["memory"] ?? "") ?? 0) < minLimitBytes)
    return "without a memory limit of at least 512Mi";
  if (volumeMounts.length > 0) return "with proxy.volumeMounts";
  if (!(telemetry?.accessLog?.path ?? "/dev/stdout").startsWith("/dev/std")) return "with an access log in a file";
  if (modules?.enabled === true && modules.delivery !== "Agent") return "with modules, unless their delivery is Agent";
  // A patch can add a volume. It can also choose a runtime or privileges with which a container sees no cgroup of its own.
  const isPatched = patches.some((patch) => /^(Deployment|DaemonSet)$/.test(patch.kind) && grantsPrivileges(patch));
  return isPatched ? "with a patch of more than the pod's metadata, probes, resources and pull policy" : undefined;
}

export const canWatchCgroup = (deployment: ProxyDeployment, mesh: MeshConfig | undefined): boolean =>
  whyNoCgroupWatch(deployment, mesh) === undefined;
