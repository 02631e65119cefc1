import { compareReleases, supportedReleases } from "@gatewright/crd-types";
import {
  checkApiServer,
  type ClusterConnection,
  ClusterError,
  type ConnectOptions,
  connectToCluster,
} from "../../cluster/kubernetes/index.ts";
import { withCommonLabels } from "./common-labels.ts";
import type { OperatorOptions } from "./options.ts";
import { retryAtStart } from "./retry-at-start.ts";

/** Waits for the API server. Throws `ClusterError` if none is configured, if it rejects our credentials, or if it is too old. */
export async function reachCluster(
  options: ConnectOptions & Pick<OperatorOptions, "commonLabels">,
  signal: AbortSignal,
): Promise<ClusterConnection> {
  const { logger, commonLabels } = options;
  const cluster = await connectToCluster(options);
  const check = await checkApiServer(retryAtStart(cluster.api, { logger, signal }));
  if (check.kind !== "reachable") throw new ClusterError(check.message);
  const { oldest } = supportedReleases.kubernetes;
  if (compareReleases(check.version, oldest) < 0)
    throw new ClusterError(`Gatewright needs Kubernetes ${oldest} or newer, but the cluster has ${check.version}`);
  logger.info({ server: cluster.api.address, version: check.version }, "connected to the API server");
  return commonLabels ? { ...cluster, api: withCommonLabels(cluster.api, commonLabels) } : cluster;
}
