import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { Graph } from "../../core/lib/index.ts";
import { keyOf, objectKey } from "../../core/store/index.ts";
import type { Inputs } from "../inputs.ts";
import { type Problem, warningOf } from "../problem.ts";

type Reference = { readonly kind: string; readonly name: string; readonly namespace?: string };

const keysOf = (ref: Reference | undefined, namespace = ref?.namespace): readonly string[] =>
  ref?.kind === "MeshConfig" ? [objectKey(namespace ?? "", ref.name)] : [];

/**
 * Returns a function that warns of a MeshConfig in the operator's namespace to which nothing refers, while our class
 * refers to another. Its author may believe that its guards apply.
 */
export function createUnusedSettings(graph: Graph, inputs: Inputs): (mesh: MeshConfig) => readonly Problem[] {
  const { GatewayClass, Gateway, XMesh } = inputs.store.objects;
  const { controllerName, rootNamespace } = inputs.settings;
  const users = [
    graph.index("classesBySettings", GatewayClass, ({ spec }) => keysOf(spec.parametersRef)),
    graph.index("meshesBySettings", XMesh, ({ spec }) => keysOf(spec.parametersRef)),
    graph.index("gatewaysBySettings", Gateway, ({ metadata, spec }) =>
      metadata.namespace === rootNamespace ? keysOf(spec.infrastructure?.parametersRef, rootNamespace) : [],
    ),
  ];
  const configured = graph.index("classesWithSettings", GatewayClass, ({ spec }) =>
    spec.parametersRef ? [spec.controllerName] : [],
  );
  return (mesh) => {
    if (mesh.metadata.namespace !== rootNamespace || users.some((each) => each.get(keyOf(mesh)))) return [];
    const [name] = [...(configured.get(controllerName) ?? [])].toSorted();
    if (name === undefined) return [];
    const other = GatewayClass.get(name)?.spec.parametersRef?.name;
    const message = `nothing refers to this MeshConfig, so it has no effect; GatewayClass ${name} refers to ${other}`;
    return [warningOf("unused-settings", message)];
  };
}
