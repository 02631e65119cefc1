import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { TrafficExtension } from "@gatewright/crd-types/extensions/v1alpha1";
import type { EnvoyFilter } from "@gatewright/crd-types/networking/v1alpha3";
import type { TranslationInputs } from "../inputs.ts";
import { prefixFields, type Problem } from "../problem.ts";
import { parsePatch } from "./patch.ts";
import { permissionProblems } from "./permission.ts";
import { extensionPolicyOf } from "./workloads.ts";
import { desiredModuleFor } from "./wanted-module.ts";

/**
 * Everything that an extension lacks in a class, whether or not it selects anything there: permissions, and its pull
 * Secret.
 */
export function missingRequirementsOf(
  object: TrafficExtension,
  { className, mesh }: { readonly className: string; readonly mesh: MeshConfig | undefined },
  inputs: Pick<TranslationInputs, "store" | "settings">,
): readonly Problem[] {
  const policy = extensionPolicyOf(className, mesh, inputs.settings);
  const subject = { kind: "GatewayClass", key: className, trouble: "not-allowed" } as const;
  const wanted = object.spec.lua ? undefined : desiredModuleFor(object, policy, inputs);
  return [
    ...permissionProblems(object, policy).map((problem) => ({ ...problem, subject })),
    ...(wanted && "reason" in wanted && wanted.subject ? [wanted] : []),
  ];
}

/** The patches of an EnvoyFilter that have no effect wherever it applies. */
export const unsupportedPatches = ({ spec: { configPatches = [] } }: EnvoyFilter): readonly Problem[] =>
  configPatches.flatMap((patch, index) => {
    const entries = parsePatch(patch);
    const problems = "reason" in entries ? [entries] : entries.flatMap(({ problem }) => problem ?? []);
    return problems.map((problem) => prefixFields(`spec.configPatches[${index}]`, problem));
  });
