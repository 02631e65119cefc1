import type { Proxy } from "../../core/ir/index.ts";
import { controllerAnnotation } from "../../core/lib/index.ts";
import { infraName, labelValue } from "./names.ts";

/** Marks all objects that the operator creates. */
const managedByLabel = { "app.kubernetes.io/managed-by": "gatewright" } as const;

/** Selects the pods of a Gateway. The selector of a Deployment is immutable. */
export const selectorLabels = ({ name }: Proxy): Record<string, string> => ({
  ...managedByLabel,
  "app.kubernetes.io/component": "proxy",
  "gateway.networking.k8s.io/gateway-name": labelValue(name),
});

/** The labels from the Gateway and ours, which take precedence. */
export const labelsOf = (proxy: Proxy): Record<string, string> => ({
  ...proxy.labels,
  "app.kubernetes.io/name": "gatewright-proxy",
  "gateway.networking.k8s.io/gateway-class-name": labelValue(proxy.className),
  ...selectorLabels(proxy),
});

/** The metadata of all objects except pods. They are garbage-collected with the Gateway. */
export const metadataOf = (
  proxy: Proxy,
  controllerName: string,
  annotations: Readonly<Record<string, string>> = {},
) => ({
  name: infraName(proxy),
  namespace: proxy.namespace,
  labels: labelsOf(proxy),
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
