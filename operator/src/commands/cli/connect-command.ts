import { type Cluster, type ConnectOptions, connectToCluster, retryWhenBusy } from "../../cluster/kubernetes/index.ts";
import { silentLogger } from "../../core/lib/index.ts";
import type { Io } from "./io.ts";

/** Connects a command that reads a cluster once. */
export async function connectCommand(where: Pick<ConnectOptions, "context" | "kubeconfig">, io: Io): Promise<Cluster> {
  const cluster = await connectToCluster({ ...where, env: io.env, logger: silentLogger });
  // Signing in can take longer than a request may.
  await cluster.credentials.current();
  return retryWhenBusy(cluster, () => {
    if (io.terminal !== undefined) io.err("The API server is busy; waiting…\n");
  });
}
