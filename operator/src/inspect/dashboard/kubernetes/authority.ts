import type { Identity } from "../../../cluster/identity/index.ts";
import { apiFailure, type ApiServer, isSuccess, resourcePath } from "../../../cluster/kubernetes/index.ts";
import { controllerAnnotation, type Logger, messageOf } from "../../../core/lib/index.ts";
import { objectKey, type Store } from "../../../core/store/index.ts";
import { authorityConfigMap as name } from "./contract.ts";

export type AuthorityOptions = {
  readonly api: ApiServer;
  readonly namespace: string;
  readonly controllerName: string;
  readonly identity: Identity;
  readonly logger: Logger;
};

/**
 * Writes the CA certificates to a ConfigMap, unless it already has them. The dashboard's clients need them to verify
 * the operator, and have no right to read the CA's Secret.
 */
export async function publishAuthority({ objects }: Store, options: AuthorityOptions): Promise<void> {
  const { api, namespace, controllerName, identity, logger } = options;
  const bundle = identity.bundle();
  if (objects.ConfigMap.get(objectKey(namespace, name))?.data?.["ca.crt"] === bundle) return;
  const labels = { "app.kubernetes.io/managed-by": "gatewright" };
  const metadata = { name, namespace, labels, annotations: { [controllerAnnotation]: controllerName } };
  const failure = await api
    .request({
      method: "PATCH",
      path: resourcePath({ group: "", version: "v1", plural: "configmaps", namespace, name }),
      query: { fieldManager: "gatewright", force: true },
      contentType: "application/apply-patch+yaml",
      body: { apiVersion: "v1", kind: "ConfigMap", metadata, data: { "ca.crt": bundle } },
    })
    .then((response) => (isSuccess(response) ? undefined : apiFailure(response)), messageOf);
  if (failure !== undefined) logger.warn({ configMap: name, failure }, "the dashboard's CA cannot be published");
}
