// A check of `doctor`: each node must run the mesh, and pass the test that its pods' connections reach Envoy.
import { kinds } from "@gatewright/crd-types";
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { Node } from "@gatewright/crd-types/core/v1";
import type { XMesh } from "@gatewright/crd-types/gateway-x/v1alpha1";
import { meshPodOf, type NodeState } from "../../../cluster/discovery/index.ts";
import { formatList } from "../../../gatewayapi/index.ts";
import type { ClusterFacts, DoctorCheck, InstalledMesh } from "../cluster-facts.ts";
import { resourcePathOf } from "../reader.ts";
import { type DoctorResult, error, problemsOrOk, warning } from "../result.ts";

export const checkMeshNodes: DoctorCheck = async (cluster) => {
  const mesh = await cluster.installedMesh();
  if (mesh === undefined) return await checkNotRunning(cluster);
  const query = { labelSelector: "kubernetes.io/os=linux" };
  const nodeNames = (await cluster.reader.list<Node>(resourcePathOf(kinds.Node), { query })).map(
    ({ metadata }) => metadata?.name ?? "",
  );
  const states = new Map(mesh.nodes.map(({ node, state }) => [node, state]));
  const nodesIn = (state: NodeState["state"]) => nodeNames.filter((node) => (states.get(node) ?? "down") === state);
  const [down, failed, untested] = [
    nodesIn("down"),
    nodesIn("failed"),
    [...nodesIn("untested"), ...nodesIn("testing")],
  ];
  const describe = `kubectl -n ${mesh.namespace} describe daemonsets,pods`;
  return problemsOrOk(
    [
      ...(down.length > 0 ? [error(`the mesh has no ready pod on ${formatList(down)}`, describe)] : []),
      ...(failed.length > 0 ? [await diagnoseCaptureFailure(failed, mesh, cluster)] : []),
      ...(untested.length > 0
        ? [warning(`the capture test has no result on ${formatList(untested)}`, `wait a minute, then ${describe}`)]
        : []),
    ],
    `the capture test passes on each node (${nodeNames.length})`,
  );
};

async function diagnoseCaptureFailure(
  nodes: readonly string[],
  { namespace, pods }: InstalledMesh,
  { reader }: ClusterFacts,
): Promise<DoctorResult> {
  const pod =
    pods.find((each) => meshPodOf(each).role === "test" && meshPodOf(each).node === nodes[0])?.metadata?.name ?? "";
  const logged = await reader.lastLogLine(namespace, pod);
  return error(
    `the capture test fails on ${formatList(nodes)}${logged && `; ${pod} logs: ${logged}`}`,
    logged === ""
      ? `kubectl -n ${namespace} describe pod ${pod}`
      : "remove the cause; until then, do not rely on routes and filters of Services there",
  );
}

/** Reports a mesh that is enabled but runs on no node, by the status of its MeshConfig or XMesh. */
async function checkNotRunning({ reader, namespace, installation }: ClusterFacts): Promise<readonly DoctorResult[]> {
  const installed = await installation();
  if (installed === undefined) return [];
  const meshes = await reader.list<XMesh>(resourcePathOf(kinds.XMesh));
  const objects = [
    ...(await reader.list<MeshConfig>(resourcePathOf(kinds.MeshConfig, namespace))),
    ...meshes.filter(({ spec }) => installed.flag("--controller-name").includes(spec.controllerName)),
  ];
  return objects.some(({ status }) => status?.conditions?.some(({ reason }) => reason === "MeshNotRunning"))
    ? [error("the mesh is enabled, but its DaemonSet is not installed", "install with the value mesh=true")]
    : [];
}
