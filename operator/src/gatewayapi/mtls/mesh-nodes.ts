// Computes what each node needs for mTLS: its pods with their identities, and the state of the ports with mTLS.
import type { Pod } from "@gatewright/crd-types/core/v1";
import { type MeshNode, type NodePod, nodesConfiguration, serviceAccountSpiffeId } from "../../core/ir/index.ts";
import { compareText, type Graph, type Table, sumOf } from "../../core/lib/index.ts";
import { storeKeyOf } from "../../core/store/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { addressesOf, type EnrolledPods, serviceAccountOf } from "./enrolled-pods.ts";
import type { Enrolments } from "./enrolments.ts";

/** Keyed by the name of the node. Empty while no port uses mTLS. */
export function createMeshNodes(
  graph: Graph,
  { store: { objects }, settings }: TranslationInputs,
  { ports, trust }: Enrolments,
  enrolledPods: EnrolledPods,
): Table<MeshNode> {
  const podsOf = graph.index("podsOfNode", objects.Pod, ({ spec }) => (spec?.nodeName ? [spec.nodeName] : []));
  const allPorts = graph.index("allEnrolledPorts", ports, () => [nodesConfiguration]);
  const refusingAt = graph.index("refusedPortNumbers", enrolledPods, (pod) =>
    pod.ports.flatMap(({ refusesPlaintext, targetPort }) => (refusesPlaintext ? String(targetPort) : [])),
  );
  const refusedNumbers = graph.join("refusedNumbers", { keysOf: [refusingAt], compute: () => true });
  const allNumbers = graph.index("allRefusedNumbers", refusedNumbers, () => [nodesConfiguration]);

  const commonSettings = graph.map("enrolmentsOfAllNodes", {
    from: trust,
    compute: (meshTrust, key): Omit<MeshNode, "pods"> => {
      const all = [...(allPorts.get(key) ?? [])].toSorted().flatMap((each) => {
        const port = ports.get(each);
        return port ? [[each, port] as const] : [];
      });
      const numericPorts = all.flatMap(([, { step, refusesPlaintext, targetPort }]) =>
        step === "enforced" && refusesPlaintext && typeof targetPort === "number" ? [targetPort] : [],
      );
      const numbers = new Set([...numericPorts, ...[...(allNumbers.get(key) ?? [])].map(Number)]);
      // Nodes hold back connections to these ports of a new pod until the operator has told them about that pod. The
      // operator's own xDS port must be exempt, or nodes could never reach a new operator pod to learn of it.
      if (settings.adsPort !== undefined) numbers.delete(settings.adsPort);
      return {
        trustDomain: meshTrust.trustDomain,
        steps: Object.fromEntries(all.map(([each, { step }]) => [each, step])),
        // If only some namespaces are watched, no port is held: nodes would never learn of the pods of the other
        // namespaces, and would hold their connections for ever.
        heldPorts: settings.watchesSomeNamespaces ? [] : [...numbers].toSorted((left, right) => left - right),
      };
    },
  });

  function nodePodsOf(pod: Pod, trustDomain: string): readonly NodePod[] {
    const { metadata, status: { containerStatuses = [] } = {} } = pod;
    const { uid = storeKeyOf(pod), namespace = "" } = metadata;
    const mtlsPorts = enrolledPods.get(storeKeyOf(pod))?.ports.map(({ rival: _conflict, ...port }) => port);
    const account = serviceAccountOf(pod);
    const restarts = sumOf(containerStatuses, ({ restartCount }) => restartCount);
    return addressesOf(pod).map((address) => ({
      address,
      uid,
      incarnation: `${uid}/${restarts}`,
      ...(account !== undefined && { account: serviceAccountSpiffeId(trustDomain, namespace, account) }),
      ...(mtlsPorts && { ports: mtlsPorts }),
    }));
  }

  return graph.map("meshNodeViews", {
    from: podsOf,
    compute: (podKeys): MeshNode | undefined => {
      const shared = commonSettings.get(nodesConfiguration);
      if (shared === undefined) return undefined;
      // A pod's object can outlive its address, so an address that several pods report belongs to the one that started last.
      const claims = [...podKeys]
        .toSorted()
        .flatMap((key) => objects.Pod.get(key) ?? [])
        .filter(({ spec }) => spec?.hostNetwork !== true)
        .toSorted((left, right) => compareText(left.status?.startTime ?? "", right.status?.startTime ?? ""))
        .flatMap((pod) => nodePodsOf(pod, shared.trustDomain));
      const owners = new Map(claims.map((claim) => [claim.address, claim]));
      return {
        ...shared,
        pods: [...owners.values()].toSorted((left, right) => compareText(left.address, right.address)),
      };
    },
  });
}
