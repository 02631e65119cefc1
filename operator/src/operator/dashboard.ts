import type { DashboardServer } from "../inspect/dashboard/kubernetes/index.ts";
import { managementPort } from "../cluster/infra/index.ts";
import { messageOf } from "../core/lib/index.ts";
import { replicaNameOf } from "./election.ts";
import { describeLag } from "./envoy-health/envoy-health.ts";
import type { LagMonitor } from "./envoy-health/lag-monitor.ts";
import type { Prerequisites } from "./prerequisites.ts";
import { type OperatorOptions, StartError } from "./options.ts";
import type { Pipeline } from "./parts/pipeline.ts";

/** Prepares the dashboard's server. If the dashboard is off, it returns undefined without loading its code. */
export async function prepareDashboard(
  options: OperatorOptions,
  { api, namespace, identity }: Prerequisites,
  { ads, logs, reconciler }: Pipeline,
  behind: LagMonitor["behind"],
): Promise<DashboardServer | undefined> {
  const { dashboardPort: port } = options;
  if (port === undefined) return undefined;
  const { createDashboardServer } = await import("../inspect/dashboard/kubernetes/index.ts");
  const { listen, close } = await createDashboardServer({
    ...options,
    api,
    namespace,
    identity,
    logs,
    reconciler,
    port,
    replica: replicaNameOf(options),
    clients: ads.clients,
    behind: () =>
      [...behind()].flatMap(([proxy, envoys]) =>
        envoys.map((each) => ({ proxy, nodeId: each.nodeId, lag: `It ${describeLag(each)}.` })),
      ),
    envoyMetricsPort: managementPort,
  });
  return {
    listen: () =>
      listen().catch((error: unknown) => {
        throw new StartError(`--dashboard-port ${port}: ${messageOf(error)}`);
      }),
    close,
  };
}
