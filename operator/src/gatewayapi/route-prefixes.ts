// Envoy's routes are named `NAMESPACE/ROUTE/RULE/MATCH`. Metrics, limits and sessions tell rules apart by that name.
import type { LoggedRoute, MeshConfig } from "@gatewright/crd-types/config/v1";
import { objectKey } from "../core/kubernetes-facts/index.ts";

/** The RULE of a route's name: the rule's name, or else its index. That gets a `_` if it is another rule's name. */
export function ruleLabelOf(rules: readonly { readonly name?: string | undefined }[], index: number): string {
  const label = String(index);
  return rules[index]?.name ?? (rules.some(({ name }) => name === label) ? `_${label}` : label);
}

/** The prefixes of Envoy's route names, such as `demo/shop/`, for the routes that telemetry settings list. */
export const routePrefixes = ({ metadata }: MeshConfig, routes: readonly LoggedRoute[]): readonly string[] =>
  routes.map(
    ({ namespace = metadata.namespace ?? "", name, sectionName }) =>
      `${[objectKey(namespace, name), sectionName ?? []].flat().join("/")}/`,
  );
