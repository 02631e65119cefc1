import { storeKeyOf } from "../../../core/store/index.ts";
import type { DoctorCheck } from "../cluster-facts.ts";
import { type ClusterReader, resourcePathOf } from "../reader.ts";
import { warning } from "../result.ts";

type NetworkPolicy = {
  readonly metadata: { readonly namespace: string; readonly name: string };
  readonly spec?: { readonly policyTypes?: readonly string[] };
};

export const networkPoliciesIn = (reader: ClusterReader, namespace?: string): Promise<readonly NetworkPolicy[]> =>
  reader.list(resourcePathOf({ group: "networking.k8s.io", version: "v1", plural: "networkpolicies" }, namespace));

/** A check of `doctor`: warns that NetworkPolicies see the mesh's connections end and begin at the client's node. */
export const checkNetworkPolicies: DoctorCheck = async ({ reader, namespace, mesh, installedMesh }) => {
  const installed = await installedMesh();
  if (!mesh && installed === undefined) return [];
  const ours = [namespace, installed?.namespace];
  const names = (await networkPoliciesIn(reader))
    .filter(({ metadata }) => !ours.includes(metadata.namespace))
    .map(storeKeyOf);
  if (names.length === 0) return [];
  return [
    warning(
      `for Services that the mesh captures, NetworkPolicies limit neither egress nor clients on the backend's node: ${names.slice(0, 5).join(", ")}${names.length > 5 ? ", …" : ""}`,
      "give such a Service a ServicePolicy with mtls.callers, and let its clients reach port 15001 of their node",
    ),
  ];
};
