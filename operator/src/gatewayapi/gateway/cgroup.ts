// Only its cgroup shows an Envoy what the kernel holds for paused downloads: docs/reference/proxies.md#memory
// But Envoy's monitor reads `memory.current`, which includes the page cache, and Linux reclaims that only at the limit.
// So an Envoy that keeps writing files would seem to be full for good, and would accept no more connections.
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { ProxyDeployment } from "../../core/ir/index.ts";
import { parseQuantity } from "../../core/lib/index.ts";
import { givesRights } from "../proxy-patches.ts";

/** The page cache can hold all 102 MiB of Envoy's binary, which would be too much of a lower limit. */
const minLimitBytes = 512 * 1024 ** 2;

export function canWatchCgroup(deployment: ProxyDeployment, mesh: MeshConfig | undefined): boolean {
  const { resources, volumeMounts = [], patches = [] } = deployment;
  const { telemetry, modules } = mesh?.spec ?? {};
  const logsToFile = !(telemetry?.accessLog?.path ?? "/dev/stdout").startsWith("/dev/std");
  const downloadsModules = modules?.enabled === true && modules.delivery !== "Agent";
  // A patch can add a volume. It can also choose a runtime or privileges with which a container sees no cgroup of its own.
  const isPatched = patches.some((patch) => /^(Deployment|DaemonSet)$/.test(patch.kind) && givesRights(patch));
  const limit = parseQuantity(resources?.limits?.["memory"] ?? "") ?? 0;
  return limit >= minLimitBytes && volumeMounts.length === 0 && !logsToFile && !downloadsModules && !isPatched;
}
