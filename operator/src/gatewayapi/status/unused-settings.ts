import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { Graph } from "../../core/lib/index.ts";
import { objectKey, storeKeyOf } from "../../core/store/index.ts";
import { lostProtections } from "../gateway/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { type Problem, warningOf } from "../problem.ts";
import type { ClassView } from "../views.ts";

type ParametersRef = { readonly kind: string; readonly name: string; readonly namespace?: string };

const keysOf = (ref: ParametersRef | undefined, namespace = ref?.namespace): readonly string[] =>
  ref?.kind === "MeshConfig" ? [objectKey(namespace ?? "", ref.name)] : [];

export type UnusedSettings = {
  /**
   * Warns about an unreferenced MeshConfig while our class refers to another. Its author may believe that its guards
   * apply.
   */
  readonly ofConfig: (mesh: MeshConfig) => readonly Problem[];
  /**
   * Warns about the protections that an unreferenced MeshConfig has and a class lacks, as after a change of the class's
   * `parametersRef`.
   */
  readonly ofClass: (view: ClassView) => readonly Problem[];
};

/** The warnings about a MeshConfig in the operator's namespace to which nothing refers. */
export function createUnusedSettings(graph: Graph, inputs: TranslationInputs): UnusedSettings {
  const { GatewayClass, Gateway, MeshConfig: configs, XMesh } = inputs.store.objects;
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
  const byNamespace = graph.index("settingsOfRoot", configs, ({ metadata }) =>
    metadata.namespace === rootNamespace ? [rootNamespace] : [],
  );
  const isUnused = (key: string) => users.every((each) => each.get(key) === undefined);
  return {
    ofConfig: (mesh) => {
      const isEmpty = Object.keys(mesh.spec ?? {}).length === 0;
      if (mesh.metadata.namespace !== rootNamespace || isEmpty || !isUnused(storeKeyOf(mesh))) return [];
      const [name] = [...(configured.get(controllerName) ?? [])].toSorted();
      if (name === undefined) return [];
      const other = GatewayClass.get(name)?.spec.parametersRef?.name;
      const message = `nothing refers to this MeshConfig, so it has no effect; GatewayClass ${name} refers to ${other}`;
      return [warningOf("unused-settings", message)];
    },
    ofClass: ({ stated: mesh }) =>
      (mesh?.metadata.name ? [...(byNamespace.get(rootNamespace) ?? [])] : [])
        .filter(isUnused)
        .toSorted()
        .flatMap((key) => {
          const lost = lostProtections(configs.get(key)?.spec, mesh?.spec).join(", ");
          const message = `MeshConfig ${mesh?.metadata.name} lacks ${lost} of MeshConfig ${key}, which is not in use; copy the missing settings, or delete the unused MeshConfig`;
          return lost === "" ? [] : warningOf("dropped-protection", message, "spec.parametersRef");
        }),
  };
}
