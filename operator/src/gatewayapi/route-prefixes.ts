import type { LoggedRoute, MeshConfig } from "@gatewright/crd-types/config/v1";

/** How the names of Envoy's routes begin for the routes that a MeshConfig names, such as `demo/shop/`. */
export const routePrefixes = ({ metadata }: MeshConfig, routes: readonly LoggedRoute[]): readonly string[] =>
  routes.map(
    ({ namespace = metadata.namespace, name, sectionName }) =>
      `${[namespace, name, sectionName ?? []].flat().join("/")}/`,
  );
