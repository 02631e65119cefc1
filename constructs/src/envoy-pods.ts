// Selects the pods of a Gateway's Envoys in the form that cdk8s-plus reads. Each Kubernetes version has its own package
// of cdk8s-plus, so we import none of them.
import type { ApiObject } from "cdk8s";

export const gatewayLabel = "gateway.networking.k8s.io/gateway-name";

/** The `LabelSelector` of each cdk8s-plus is a class with private members, and only `never` fits all of them. */
export type PodSelectorConfig = { readonly labelSelector: never; readonly namespaces?: { readonly names: string[] } };

export function selectEnvoys({ name, node }: ApiObject, names: string[] | undefined): PodSelectorConfig {
  if (name.length > 63)
    throw new TypeError(`${node.path}: a label cannot hold the name ${name}; shorten it to 63 characters`);
  const selector = { isEmpty: () => false, _toKube: () => ({ matchLabels: { [gatewayLabel]: name } }) };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- it has all methods of that class.
  return { labelSelector: selector as never, ...(names && { namespaces: { names } }) };
}
