import { gatewayOf, nodesConfiguration } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { observedAt, problemsIn } from "../conditions.ts";
import type { XMeshView } from "../mesh/index.ts";
import type { DesiredStatus } from "../views.ts";
import { envoyConditions } from "./envoy-faults.ts";
import { meshFeatures } from "./supported-features.ts";
import type { Inputs } from "../inputs.ts";
import { onNodes } from "../envoys.ts";

export const createXMeshStatuses = (graph: Graph, inputs: Inputs, views: Table<XMeshView>): Table<DesiredStatus> =>
  graph.map("statusOfXMesh", {
    from: views,
    compute: (view, key): DesiredStatus => {
      const generation = inputs.store.objects.XMesh.get(key)?.metadata.generation ?? 0;
      const faults = envoyConditions(inputs.proxyStates.get(gatewayOf(nodesConfiguration)));
      const conditions = [...onNodes([view.accepted], inputs), ...(view.accepted.status === "True" ? faults : [])];
      const status = {
        conditions: observedAt(generation, conditions),
        supportedFeatures: meshFeatures.map((name) => ({ name })),
      };
      return { kind: "XMesh", key, generation, status, problems: problemsIn(conditions) };
    },
  });
