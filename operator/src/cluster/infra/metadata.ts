// The labels, annotations and owner references of the objects that the operator creates for a Gateway.
import type { Proxy } from "../../core/ir/index.ts";
import { controllerAnnotation, ownLabels } from "../../core/lib/index.ts";
import { infraName, toLabelValue } from "./names.ts";

/** Marks all objects that the operator creates. */
const managedByLabel = { [ownLabels.managedBy]: "gatewright" } as const;

/** Selects the pods of a Gateway. The selector of a Deployment is immutable. */
export const selectorLabels = ({ name }: Proxy): Record<string, string> => ({
  ...managedByLabel,
  [ownLabels.component]: "proxy",
  [ownLabels.gateway]: toLabelValue(name),
});

/** The labels from the MeshConfig, those from the Gateway, and ours. Later ones take precedence. */
export const proxyLabels = (
  proxy: Proxy,
  configured: Readonly<Record<string, string>> = {},
): Record<string, string> => ({
  ...configured,
  ...proxy.labels,
  [ownLabels.name]: "gatewright-proxy",
  [ownLabels.gatewayClass]: toLabelValue(proxy.className),
  ...selectorLabels(proxy),
});

/** The metadata of all objects except pods. They are garbage-collected with the Gateway. */
export const proxyMetadata = (
  proxy: Proxy,
  controllerName: string,
  annotations: Readonly<Record<string, string>> = {},
) => ({
  name: infraName(proxy),
  namespace: proxy.namespace,
  labels: proxyLabels(proxy),
  annotations: { ...annotations, ...proxy.annotations, [controllerAnnotation]: controllerName },
  ownerReferences: [
    {
      apiVersion: "gateway.networking.k8s.io/v1",
      kind: "Gateway",
      name: proxy.name,
      uid: proxy.uid,
      controller: true,
    },
  ],
});

/**
 * The metadata of the ServiceAccount. Its annotations may choose a role at a cloud provider, so if the class configures
 * the account, a Gateway cannot add any.
 */
export function serviceAccountMetadata(proxy: Proxy, controllerName: string): ReturnType<typeof proxyMetadata> {
  const { serviceAccount } = proxy.deployment;
  if (serviceAccount === undefined) return proxyMetadata(proxy, controllerName);
  const { labels, annotations = {} } = serviceAccount;
  return proxyMetadata({ ...proxy, labels: { ...proxy.labels, ...labels }, annotations }, controllerName);
}
