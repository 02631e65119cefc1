import type { LoggedRoute, MeshConfig } from "@gatewright/crd-types/config/v1";

/** The prefixes of Envoy's route names, such as `demo/shop/`, for the routes that telemetry settings list. */
export const routePrefixes = ({ metadata }: MeshConfig, routes: readonly LoggedRoute[]): readonly string[] =>
  routes.map(
    ({ namespace = metadata.namespace, name, sectionName }) =>
      `${[namespace, name, sectionName ?? []].flat().join("/")}/`,
  );
