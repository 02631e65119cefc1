import {
  allNamespaces,
  type ApiServer,
  createSelectedNamespaces,
  type WatchedNamespaces,
} from "../cluster/kubernetes/index.ts";
import type { OperatorOptions } from "./options.ts";

export const isNamespaceScoped = ({
  watchNamespaces,
  watchNamespaceLabel,
}: Pick<OperatorOptions, "watchNamespaces" | "watchNamespaceLabel">): boolean =>
  watchNamespaces !== undefined || watchNamespaceLabel !== undefined;

/**
 * The namespaces that the operator watches. Callers must open all watches in the same turn of the event loop, because a
 * namespace counts as read once the watches that exist so far have listed it.
 */
export function watchNamespacesFor(
  options: OperatorOptions,
  api: ApiServer,
  operatorNamespace: string,
): WatchedNamespaces {
  if (!isNamespaceScoped(options)) return allNamespaces;
  const { logger, watchNamespaces = [], watchNamespaceLabel: label, meshNamespace = operatorNamespace } = options;
  return createSelectedNamespaces({
    api,
    logger,
    own: operatorNamespace,
    names: [...watchNamespaces, meshNamespace],
    label,
  });
}
