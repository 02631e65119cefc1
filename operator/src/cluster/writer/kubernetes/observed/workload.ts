import type { DaemonSet, Deployment } from "@gatewright/crd-types/apps/v1";
import type { PodSpec } from "@gatewright/crd-types/core/v1";

/** The state of a Deployment or DaemonSet. */
export type Workload = {
  readonly kind: "Deployment" | "DaemonSet";
  readonly createdAt: string;
  /** The desired number of pods. Undefined until a DaemonSet's controller has counted the nodes. */
  readonly wanted: number | undefined;
  readonly ready: number;
  /** The number of pods that have been ready for `minReadySeconds`. */
  readonly available: number;
  /** Why the workload cannot create pods, such as a quota or a policy. */
  readonly failures: readonly string[];
  readonly hasHostPorts: boolean;
};

export const isWorkloadKind = (kind: string): boolean => kind === "Deployment" || kind === "DaemonSet";

export const deploymentState = ({ metadata, spec, status }: Deployment): Workload => ({
  kind: "Deployment",
  createdAt: metadata.creationTimestamp ?? "",
  wanted: spec?.replicas ?? 1,
  ready: status?.readyReplicas ?? 0,
  available: status?.availableReplicas ?? 0,
  failures: (status?.conditions ?? []).flatMap(({ type, status: conditionStatus, message = "" }) =>
    type === "ReplicaFailure" && conditionStatus === "True" && message !== "" ? [message] : [],
  ),
  hasHostPorts: hostPortsOf(spec?.template?.spec).length > 0,
});

export function daemonSetState({ metadata, spec, status }: DaemonSet): Workload {
  const wanted = status?.observedGeneration === undefined ? undefined : status.desiredNumberScheduled;
  // A DaemonSet has no condition for pods that the API server rejects, so we can only see that they are missing.
  const lacksPods = wanted !== undefined && status?.currentNumberScheduled === 0;
  const why = wanted === 0 ? "no node matches its scheduling constraints" : "it has no pods yet (see its events)";
  return {
    kind: "DaemonSet",
    createdAt: metadata.creationTimestamp ?? "",
    wanted,
    ready: status?.numberReady ?? 0,
    available: status?.numberAvailable ?? 0,
    failures: lacksPods ? [`DaemonSet ${metadata.name}: ${why}`] : [],
    hasHostPorts: hostPortsOf(spec?.template?.spec).length > 0,
  };
}

/** The ports that a pod takes on all addresses of its node. */
export const hostPortsOf = (pod: PodSpec | undefined): readonly number[] =>
  (pod?.containers ?? [])
    .flatMap(({ ports = [] }) => ports)
    .flatMap(({ hostPort, hostIP }) => (hostIP === undefined ? (hostPort ?? []) : []));
