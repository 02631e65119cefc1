// Selects the pods of a Gateway's Envoys in the form that cdk8s-plus reads. Each Kubernetes version has its own package
// of cdk8s-plus, so we import none of them.
import type { ApiObject } from "cdk8s";

export const gatewayLabel = "gateway.networking.k8s.io/gateway-name";

/** The `LabelSelector` of each cdk8s-plus is a class with private members, and only `never` fits all of them. */
export type PodSelectorConfig = { readonly labelSelector: never; readonly namespaces?: { readonly names: string[] } };

/** The labels of the Envoys of the Gateway `name`. `owner` names the construct that asks. */
export function envoyLabelsOf(owner: string, name: string): Readonly<Record<string, string>> {
  if (name.length > 63)
    throw new TypeError(`${owner}: a label cannot hold the name ${name}; shorten it to 63 characters`);
  return { [gatewayLabel]: name };
}

export function selectEnvoys({ name, node }: ApiObject, names: string[] | undefined): PodSelectorConfig {
  const matchLabels = envoyLabelsOf(node.path, name);
  const selector = { isEmpty: () => false, _toKube: () => ({ matchLabels }) };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- it has all methods of that class.
  return { labelSelector: selector as never, ...(names && { namespaces: { names } }) };
}
