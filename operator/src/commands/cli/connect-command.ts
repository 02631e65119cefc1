import {
  type ClusterConnection,
  type ConnectOptions,
  connectToCluster,
  retryWhenBusy,
} from "../../cluster/kubernetes/index.ts";
import { silentLogger } from "../../core/lib/index.ts";
import type { Io } from "./io.ts";

/** Connects to the cluster, for a command that reads it once and exits. */
export async function connectForCommand(
  where: Pick<ConnectOptions, "context" | "kubeconfig">,
  io: Io,
): Promise<ClusterConnection> {
  const cluster = await connectToCluster({ ...where, env: io.env, logger: silentLogger });
  // Get the credentials before the first request, because signing in can take longer than a request's timeout.
  await cluster.credentials.current();
  return retryWhenBusy(cluster, () => {
    if (io.terminal !== undefined) io.err("The API server is busy; waiting…\n");
  });
}
