import { compareReleases, supportedReleases } from "@gatewright/crd-types";
import {
  type ApiRequest,
  type ApiServer,
  checkApiServer,
  type ClusterConnection,
  ClusterError,
  type ConnectOptions,
  connectToCluster,
} from "../cluster/kubernetes/index.ts";
import { fieldsOf } from "../core/lib/index.ts";
import type { OperatorOptions } from "./options.ts";
import { retryAtStart } from "./retry-at-start.ts";

/** Waits for the API server. Throws `ClusterError` if none is configured, if it rejects our credentials, or if it is too old. */
export async function waitForCluster(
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

/** The kinds of the objects that the operator creates for itself. Those of a Gateway get their labels in `infra`. */
const operatorObjectPath =
  /\/(clustertrustbundles|configmaps|gatewayclasses|leases|meshconfigs|pods|secrets)(\/[^/]+)?$/;

const writesWholeObject = ({ method, contentType }: ApiRequest): boolean =>
  method === "POST" || method === "PUT" || contentType === "application/apply-patch+yaml";

/** Adds labels to each object that the operator writes for itself. The object's own labels take precedence. */
const withCommonLabels = (api: ApiServer, common: Readonly<Record<string, string>>): ApiServer => ({
  ...api,
  request: (request) => {
    if (!writesWholeObject(request) || !operatorObjectPath.test(request.path)) return api.request(request);
    const body = fieldsOf(request.body);
    const metadata = fieldsOf(body["metadata"]);
    const labels = { ...common, ...fieldsOf(metadata["labels"]) };
    return api.request({ ...request, body: { ...body, metadata: { ...metadata, labels } } });
  },
});
