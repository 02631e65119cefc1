import type { Identity, SecretData } from "../../cluster/identity/index.ts";
import { nodesConfiguration } from "../../core/ir/index.ts";
import { apiFailure, type ApiServer, isSuccess, resourcePath } from "../../cluster/kubernetes/index.ts";
import { controllerAnnotation, deepEqual } from "../../core/lib/index.ts";

/** The DaemonSet of the charts mounts it. */
export const nodeSecretName = "gatewright-node";

export type NodeSecretOptions = {
  readonly api: ApiServer;
  readonly identity: Pick<Identity, "proxySecretData">;
  readonly controllerName: string;
};

/** Writes the certificate of the nodes' proxies, unless `existing` is still good. Returns the Secret's data; throws if the write fails. */
export async function applyNodeSecret(
  { api, identity, controllerName }: NodeSecretOptions,
  namespace: string,
  existing: SecretData | undefined,
): Promise<SecretData> {
  const data = await identity.proxySecretData(nodesConfiguration, existing);
  if (deepEqual({ ...existing, ...data }, existing)) return data;
  const metadata = {
    name: nodeSecretName,
    namespace,
    labels: { "app.kubernetes.io/managed-by": "gatewright" },
    annotations: { [controllerAnnotation]: controllerName },
  };
  const response = await api.request({
    method: "PATCH",
    path: resourcePath({ group: "", version: "v1", plural: "secrets", namespace, name: nodeSecretName }),
    query: { fieldManager: "gatewright", force: true },
    contentType: "application/apply-patch+yaml",
    body: { apiVersion: "v1", kind: "Secret", metadata, type: "Opaque", data },
  });
  if (!isSuccess(response)) throw new Error(apiFailure(response));
  return data;
}
