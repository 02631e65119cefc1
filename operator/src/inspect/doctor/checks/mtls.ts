// A check of `doctor`: the mesh's nodes must enforce each ServicePolicy that asks for mTLS.
import { kinds } from "@gatewright/crd-types";
import type { ServicePolicy } from "@gatewright/crd-types/config/v1";
import { storeKeyOf } from "../../../core/store/index.ts";
import type { DoctorCheck } from "../cluster-facts.ts";
import { resourcePathOf } from "../reader.ts";
import { type DoctorResult, error, problemsOrOk, warning } from "../result.ts";

export const checkMtls: DoctorCheck = async ({ reader, installation }) => {
  if ((await installation()) === undefined) return [];
  const policies = (await reader.list<ServicePolicy>(resourcePathOf(kinds.ServicePolicy))).filter(
    ({ spec, status }) => spec.mtls ?? status?.conditions?.some(({ reason }) => reason === "Leaving"),
  );
  return policies.length === 0
    ? []
    : problemsOrOk(
        policies.flatMap(diagnosePolicy),
        `the nodes enforce each ServicePolicy with mtls (${policies.length})`,
      );
};

const advice: Readonly<Record<string, string>> = {
  MeshNotRunning:
    "install with the value mesh=true, enable the mesh in the MeshConfig, and let the class's spec.parametersRef name that MeshConfig",
  NotEnforced:
    "on that node, set net.bridge.bridge-nf-call-iptables=1 if pods share a bridge, and see the checks network-plugin and mesh-nodes; " +
    "NetworkPolicies must let the operator reach port 15020 of the testing pod, and that pod its node",
};

function diagnosePolicy(policy: ServicePolicy): readonly DoctorResult[] {
  const { metadata, spec, status } = policy;
  const title = `ServicePolicy ${storeKeyOf(policy)}`;
  const describe = `kubectl -n ${metadata.namespace} describe servicepolicy ${metadata.name}`;
  const programmed = status?.conditions?.find(({ type }) => type === "Programmed");
  if (programmed === undefined) return [warning(`the mtls of ${title} applies to no port`, describe)];
  const { reason, message } = programmed;
  if (reason === "Enrolling" || reason === "Leaving")
    return [warning(`${title}: ${message}`, "wait up to three minutes")];
  if (programmed.status !== "True") return [error(`${title} is not enforced: ${message}`, advice[reason] ?? describe)];
  return spec.mtls?.plaintext === "Allow"
    ? [
        warning(
          `${title} allows plaintext connections, which bypass both mtls.callers and the filters`,
          "remove plaintext: Allow once all clients use mTLS",
        ),
      ]
    : [];
}
