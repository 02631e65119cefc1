import { kinds } from "@gatewright/crd-types";
import type { XMesh } from "@gatewright/crd-types/gateway-x/v1alpha1";
import { oldestEnvoy } from "../../../core/envoy-facts/index.ts";
import { type BehindReason, type EnvoyFaults, envoyFaultsIn } from "../../../gatewayapi/index.ts";
import type { DoctorCheck } from "../cluster-facts.ts";
import { resourcePathOf } from "../reader.ts";
import { type DoctorResult, error, problemsOrOk } from "../result.ts";

/** A check of `doctor`: reports the Envoys that statuses show to have stale configuration, or to fail to start. */
export const checkEnvoys: DoctorCheck = async ({ served, installedMesh, reader }) => {
  const { gateways = [], controller } = (await served()) ?? {};
  const mesh = await installedMesh();
  const meshes = mesh === undefined ? [] : await reader.list<XMesh>(resourcePathOf(kinds.XMesh));
  const problems = [
    ...gateways.flatMap(({ metadata: { namespace = "", name }, status }) =>
      diagnoseEnvoys(`Gateway ${namespace}/${name}`, namespace, envoyFaultsIn(status?.conditions)),
    ),
    ...meshes
      .filter(({ spec }) => spec.controllerName === controller)
      .flatMap(({ status }) => diagnoseEnvoys("the mesh", mesh?.namespace ?? "", envoyFaultsIn(status?.conditions))),
  ];
  return gateways.length === 0
    ? problems
    : problemsOrOk(problems, "no status reports an Envoy that is behind or does not start");
};

const remedies: Readonly<Record<string, string>> = {
  Disconnected: "see whether a NetworkPolicy or a firewall blocks the pod from reaching the operator's Service",
  NotAcknowledged: "read the Envoy's log, and see whether it has enough CPU and can reach the operator",
  ReplicaStale: "read that replica's log, and see whether it can reach the API server",
  EnvoyTooOld: `remove proxy.image or meshEnvoyImage, or set it to an image of Envoy ${oldestEnvoy} or newer`,
  OtherGeneration: "wait for the rollout of the pods; for the mesh, apply the DaemonSet of the operator's release",
} satisfies Record<BehindReason, string>;

function diagnoseEnvoys(owner: string, namespace: string, { behind, stuck }: EnvoyFaults): readonly DoctorResult[] {
  const describe = `kubectl -n ${namespace} describe pods`;
  // An Envoy that is too old for its bootstrap exits before it can report its version.
  const ifOld = `; if Envoy's log says "Unknown Overload Manager Action", ${remedies["EnvoyTooOld"]}`;
  const howToStart = `${describe}${stuck?.reason === "ContainerFailed" ? ifOld : ""}`;
  return [
    behind && error(`${owner} has Envoys that miss changes: ${behind.message}`, remedies[behind.reason] ?? describe),
    stuck && error(`new Envoys of ${owner} do not start: ${stuck.message}`, howToStart),
  ].filter((result) => result !== undefined);
}
