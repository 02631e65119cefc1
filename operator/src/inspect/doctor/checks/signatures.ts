// A check of `doctor`: reports invalid cosign policies, and extension modules that are refused for their signature.
import { kinds } from "@gatewright/crd-types";
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { TrafficExtension } from "@gatewright/crd-types/extensions/v1alpha1";
import { storeKeyOf } from "../../../core/store/index.ts";
import { isSignatureReason, signaturePolicyProblems } from "../../../modules/index.ts";
import type { DoctorCheck } from "../cluster-facts.ts";
import { resourcePathOf } from "../reader.ts";
import { error, problemsOrOk } from "../result.ts";

export const checkSignatures: DoctorCheck = async ({ reader, namespace }) => {
  const configs = await reader.list<MeshConfig>(resourcePathOf(kinds.MeshConfig, namespace));
  if (!configs.some(({ spec }) => spec?.modules?.signatures)) return [];
  const policyErrors = configs.flatMap((config) =>
    signaturePolicyProblems(config.spec?.modules?.signatures ?? {}).map(({ field, message }) =>
      error(
        `MeshConfig ${storeKeyOf(config)}: spec.modules.signatures.${field}: ${message}`,
        "correct or remove the entry",
      ),
    ),
  );
  const extensions = await reader.list<TrafficExtension>(resourcePathOf(kinds.TrafficExtension));
  const moduleErrors = extensions.flatMap((extension) => {
    const refusal = extension.status?.conditions?.find(({ reason }) => isSignatureReason(reason));
    const advice = "sign the build, or add its signer to spec.modules.signatures of the MeshConfig";
    return refusal ? [error(`TrafficExtension ${storeKeyOf(extension)}: ${refusal.message}`, advice)] : [];
  });
  return problemsOrOk([...policyErrors, ...moduleErrors], "no module is refused for its signature");
};
