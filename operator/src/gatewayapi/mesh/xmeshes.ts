import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import { MeshConditionAccepted, MeshReasonAccepted } from "@gatewright/crd-types/gateway-x/v1alpha1";
import { compareText, type Graph, type Table } from "../../core/lib/index.ts";
import { resolveParameters } from "../classes.ts";
import { falseCondition, trueCondition } from "../conditions.ts";
import { createdAt } from "../created-at.ts";
import type { TranslationInputs } from "../inputs.ts";
import { lastKnownGood } from "../last-known-good.ts";
import { effectiveMeshConfig } from "../mesh-config.ts";
import type { DesiredCondition } from "../views.ts";

export type XMeshView = {
  readonly accepted: DesiredCondition;
  /** The settings with which the XMesh enables the mesh, without the defaults. Undefined if it has no effect. */
  readonly config?: MeshConfig;
};

const emptyConfig: MeshConfig = { apiVersion: "config.aether.io/v1", kind: "MeshConfig", metadata: {}, spec: {} };

/** The XMeshes that name us as their controller, by name. A node has one proxy, so only the oldest takes effect. */
export function createXMeshes(graph: Graph, inputs: TranslationInputs): Table<XMeshView> {
  const { store, settings, quarantine } = inputs;
  const { XMesh, MeshConfig: configs } = store.objects;
  const byController = graph.index("meshesOfController", XMesh, ({ spec }) => [spec.controllerName]);
  const ageOf = (name: string) => `${createdAt(XMesh.get(name) ?? emptyConfig)} ${name}`;
  return graph.map("xmeshes", {
    from: XMesh,
    compute: (xmesh, name): XMeshView | undefined => {
      if (xmesh.spec.controllerName !== settings.controllerName) return undefined;
      const own = [...(byController.get(settings.controllerName) ?? [])];
      const [oldest] = own.toSorted((left, right) => compareText(ageOf(left), ageOf(right)));
      if (oldest !== name) {
        const message = `XMesh ${oldest} is older, and a controller runs only one mesh`;
        return { accepted: falseCondition(MeshConditionAccepted, { reason: "Conflicted", message }) };
      }
      const parameters = resolveParameters(xmesh, settings.rootNamespace, configs);
      if (parameters.kind !== "invalid")
        return {
          accepted: trueCondition(MeshConditionAccepted, MeshReasonAccepted),
          config: parameters.kind === "mesh" ? effectiveMeshConfig(parameters.mesh, quarantine) : emptyConfig,
        };
      const config = lastKnownGood(inputs, "XMesh", name)?.config;
      const message = `${parameters.problem.message}${config ? "; the mesh keeps its last valid parameters" : ""}`;
      return {
        accepted: falseCondition(MeshConditionAccepted, { ...parameters.problem, message }),
        ...(config && { config }),
      };
    },
  });
}
