import {
  checkApiServer,
  type Cluster,
  ClusterError,
  connectToCluster,
  type ConnectOptions,
} from "../../cluster/kubernetes/index.ts";
import { retryAtStart } from "./retry-at-start.ts";

/** Waits for the API server. Throws `ClusterError` if none is configured, or if it rejects our credentials. */
export async function reachCluster(options: ConnectOptions, signal: AbortSignal): Promise<Cluster> {
  const { logger } = options;
  const cluster = await connectToCluster(options);
  const check = await checkApiServer(retryAtStart(cluster.api, { logger, signal }));
  if (check.kind !== "reachable") throw new ClusterError(check.message);
  logger.info({ server: cluster.api.address, version: check.version }, "connected to the API server");
  return cluster;
}
