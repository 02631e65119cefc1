import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { TrafficExtension } from "@gatewright/crd-types/extensions/v1alpha1";
import type { WantedModule } from "../../modules/index.ts";
import { storeKeyOf } from "../../core/store/index.ts";
import { desiredModuleFor } from "./wanted-module.ts";
import type { TranslationInputs } from "../inputs.ts";
import { modulePolicyOf } from "../module-policy.ts";
import type { Problem } from "../problem.ts";

export type DeclaredModule = {
  /** The object that names the module, as `Kind namespace/name`. For a MeshConfig, the module's name follows. */
  readonly owner: string;
  /** How the module may be fetched and used: one for each MeshConfig, or for each type of filter. */
  readonly variants: readonly (WantedModule | Problem)[];
};

/** All dynamic modules that the objects name, whether or not a Gateway uses them. */
export function declaredModules(inputs: Pick<TranslationInputs, "store" | "settings">): readonly DeclaredModule[] {
  const { MeshConfig: configs, TrafficExtension: extensions } = inputs.store.objects;
  const meshConfigs = [...configs.keys()]
    .toSorted()
    .flatMap((key) => configs.get(key) ?? [])
    .filter(({ spec }) => spec?.modules);

  function desiredModuleOf(object: TrafficExtension, mesh?: MeshConfig): WantedModule | Problem {
    const rootNamespace = mesh?.metadata.namespace ?? inputs.settings.rootNamespace;
    const policy = {
      className: "its class",
      rootNamespace,
      modules: mesh?.spec?.modules ?? {},
      delivery: modulePolicyOf(mesh),
    };
    return desiredModuleFor(object, policy, { ...inputs, settings: { ...inputs.settings, rootNamespace } });
  }

  const ofExtensions = [...extensions.keys()].toSorted().flatMap((key) => {
    const object = extensions.get(key);
    if (object?.spec.dynamicModule === undefined) return [];
    return {
      owner: `TrafficExtension ${key}`,
      variants:
        meshConfigs.length === 0 ? [desiredModuleOf(object)] : meshConfigs.map((mesh) => desiredModuleOf(object, mesh)),
    };
  });
  const registered = meshConfigs.flatMap((mesh) =>
    (mesh.spec?.modules?.registered ?? []).map(({ name }) => ({
      owner: `MeshConfig ${storeKeyOf(mesh)}, module ${name}`,
      variants: (["HTTP", "NETWORK"] as const).map((type) =>
        desiredModuleOf(
          {
            apiVersion: "extensions.istio.io/v1alpha1",
            kind: "TrafficExtension",
            metadata: mesh.metadata,
            spec: { dynamicModule: { name, type } },
          },
          mesh,
        ),
      ),
    })),
  );
  return [...ofExtensions, ...registered];
}
