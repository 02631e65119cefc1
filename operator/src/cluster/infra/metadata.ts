// The labels, annotations and owner references of the objects that the operator creates for a Gateway.
import type { Proxy } from "../../core/ir/index.ts";
import { controllerAnnotation, ownLabels } from "../../core/kubernetes-facts/index.ts";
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

/** Sets of labels that, with the Gateway's name, each select exactly its pods. The first is that of `selectorLabels`. */
const equivalentLabels = (
  [
    ["managedBy", "component"],
    ["managedBy", "component", "name"],
    ["managedBy", "name"],
    ["component", "name"],
    ["name"],
  ] as const
).flatMap((labels) => [labels, [...labels, "gatewayClass"] as const]);

/**
 * The selector of the Service for a Gateway's nth address. AKS Automatic rejects two Services with the same selector.
 * A label for each address would replace the pods, so these differ in labels that all pods have anyway.
 */
export function serviceSelector(proxy: Proxy, index: number): Record<string, string> {
  const chosen = [...(equivalentLabels[index % equivalentLabels.length] ?? []), "gateway" as const];
  const labels = proxyLabels(proxy);
  return Object.fromEntries(chosen.map((label) => [ownLabels[label], labels[ownLabels[label]] ?? ""]));
}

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
