// Finds the settings of the service mesh. All nodes' Envoys share one configuration, keyed `nodesConfiguration`.
import { ConsumerRoutePolicyAllow, type MeshConfig, MeshFailureModeClosed } from "@gatewright/crd-types/config/v1";
import { type CapturedConnections, type GatewayKey, nodesConfiguration } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { type ClassFilters, classFiltersOf } from "../filters/index.ts";
import { mergeSettings } from "../merge-settings.ts";
import type { ClassView } from "../views.ts";
import type { XMeshView } from "./xmeshes.ts";

/** Settings of the mesh: those of the XMesh or GatewayClass that enables it. */
export type MeshView = {
  /** The name to give `describeClass` in messages. */
  readonly className: string;
  readonly config: MeshConfig;
  readonly allowsConsumerRoutes: boolean;
  readonly failureMode: CapturedConnections["failureMode"];
  readonly filters: ClassFilters;
};

/** The settings of the mesh. Undefined while it is not enabled. */
export const meshSettingsOf = (mesh: Table<MeshView>): MeshView | undefined => mesh.get(nodesConfiguration);

/**
 * Finds the XMesh or GatewayClass that enables the mesh. An XMesh takes precedence; among several GatewayClasses, the
 * first by name counts.
 */
export function createMesh(
  graph: Graph,
  classes: Table<ClassView>,
  xmeshes: Table<XMeshView>,
  root?: string,
): Table<MeshView> {
  const enabling = graph.index("meshClasses", classes, ({ isInEffect, mesh }) =>
    isInEffect && mesh?.spec?.mesh?.enabled === true ? [nodesConfiguration] : [],
  );
  const inEffect = graph.index("xmeshInEffect", xmeshes, ({ config }) => (config ? [nodesConfiguration] : []));
  return graph.join<MeshView>("mesh", {
    keysOf: [enabling, inEffect],
    compute: (key) => {
      const [xmesh] = inEffect.get(key) ?? [];
      const [firstClass = ""] = [...(enabling.get(key) ?? [])].toSorted();
      const [className, config] =
        xmesh === undefined
          ? [firstClass, classes.get(firstClass)?.mesh]
          : [`XMesh ${xmesh}`, withDefaults(xmeshes.get(xmesh)?.config)];
      if (config === undefined) return undefined;
      const { mesh: { consumerRoutes, failureMode } = {} } = config.spec ?? {};
      return {
        className,
        config,
        allowsConsumerRoutes: consumerRoutes === ConsumerRoutePolicyAllow,
        failureMode: failureMode === MeshFailureModeClosed ? "closed" : "open",
        filters: { ...classFiltersOf(className, config, root), isOfNodes: true },
      };
    },
  });
}

const withDefaults = (stated: MeshConfig | undefined): MeshConfig | undefined =>
  stated && { ...stated, spec: mergeSettings({ ofClass: stated.spec }).spec };

/** Adds an entry for the mesh to a table that is keyed by Gateway, so that its routes translate like a Gateway's. */
export const withMeshEntry = <V>(
  graph: Graph,
  table: Table<V, GatewayKey>,
  mesh: Table<MeshView>,
  valueOf: (view: MeshView) => V | undefined,
): Table<V, GatewayKey> =>
  graph.join<V>(`${table.name} with nodes`, {
    keysOf: [table, mesh],
    compute: (key) => {
      const view = key === nodesConfiguration ? mesh.get(key) : undefined;
      return view === undefined ? table.get(key) : valueOf(view);
    },
    equal: Object.is,
  });
