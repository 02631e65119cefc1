import type { XMesh } from "@gatewright/crd-types/gateway-x/v1alpha1";
import { deepEqual, type Graph, type Table } from "../../core/lib/index.ts";
import { observedAt, problemsIn } from "../conditions.ts";
import type { XMeshView } from "../mesh/index.ts";
import type { DesiredStatus } from "../views.ts";
import { meshFeatures } from "./supported-features.ts";

export const createXMeshStatuses = (
  graph: Graph,
  objects: Table<XMesh>,
  views: Table<XMeshView>,
): Table<DesiredStatus> =>
  graph.derive<DesiredStatus>("statusOfXMesh", {
    keysOf: [views],
    compute: (key) => {
      const view = views.get(key);
      if (view === undefined) return undefined;
      const generation = objects.get(key)?.metadata.generation ?? 0;
      const status = {
        conditions: observedAt(generation, [view.accepted]),
        supportedFeatures: meshFeatures.map((name) => ({ name })),
      };
      return { kind: "XMesh", key, generation, status, problems: problemsIn([view.accepted]) };
    },
    equal: deepEqual,
  });
