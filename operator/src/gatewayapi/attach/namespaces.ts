// Evaluates the namespace selectors of `allowedRoutes` and `allowedListeners`.
import type { Namespace } from "@gatewright/crd-types/core/v1";
import { matchesSelector } from "@gatewright/crd-types/internal";
import type { LabelSelector } from "@gatewright/crd-types/meta/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { AllowedNamespaces } from "../views.ts";

export { matchesSelector };

export type Labels = Readonly<Record<string, string>>;

/** The API server puts this label on every Namespace, but a folder of manifests may lack the Namespaces. */
const nameLabel = "kubernetes.io/metadata.name";

export const namespaceLabelsOf = (namespace: string, declared: Labels | undefined): Labels => ({
  ...declared,
  [nameLabel]: namespace,
});

/** The labels of each namespace, even if its Namespace object is missing. */
export function createNamespaceLabels(graph: Graph, namespaces: Table<Namespace>): (namespace: string) => Labels {
  const declared = graph.map("namespaceLabels", {
    from: namespaces,
    compute: (namespace): Labels | undefined => namespace.metadata.labels,
  });
  return (namespace) => namespaceLabelsOf(namespace, declared.get(namespace));
}

/** The namespaces from which a listener allows routes, or from which a Gateway allows ListenerSets. */
export function allowedNamespacesOf(
  declared: { readonly from?: string; readonly selector?: LabelSelector } | undefined,
  defaultFrom: "Same" | "None",
): AllowedNamespaces {
  const { from = defaultFrom, selector } = declared ?? {};
  switch (from) {
    case "All":
      return { kind: "all" };
    case "Same":
      return { kind: "same" };
    case "Selector":
      return selector === undefined ? { kind: "none" } : { kind: "selector", selector };
    default:
      return { kind: "none" };
  }
}

/** Whether an object in `ownNamespace` allows objects of `namespace`. `labels` is called only for selectors. */
export function allowsNamespace(
  allowed: AllowedNamespaces,
  ownNamespace: string,
  namespace: string,
  labels: (namespace: string) => Labels,
): boolean {
  switch (allowed.kind) {
    case "all":
      return true;
    case "same":
      return namespace === ownNamespace;
    case "selector":
      return matchesSelector(allowed.selector, labels(namespace));
    default:
      return false;
  }
}
