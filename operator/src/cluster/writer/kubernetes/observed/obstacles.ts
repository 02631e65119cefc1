// Diagnoses why the rollout of a Gateway's Envoy pods may be stuck: scheduling, image pulls, crashes or quotas.
import type { DaemonSet, Deployment } from "@gatewright/crd-types/apps/v1";
import type { ContainerStatus, Pod } from "@gatewright/crd-types/core/v1";
import type { StuckReason } from "../../../../gatewayapi/index.ts";

/** A reason why a pod is missing or not ready. Its message stays the same while Kubernetes retries. */
export type RolloutObstacle = {
  readonly reason: StuckReason;
  readonly message: string;
  /** Since when it exists, as Kubernetes has recorded it. Undefined if Kubernetes records no time. */
  readonly since: string | undefined;
  /** How long it can last in a rollout that succeeds. */
  readonly usualMs: number;
};

/** The pod of an Envoy that is neither being deleted nor has ended. */
export type EnvoyPodState = {
  /** `namespace/name`, which is also the Envoy's node ID. */
  readonly key: string;
  /** Undefined if the pod is ready. */
  readonly obstacle: RolloutObstacle | undefined;
};

export type ObservedEnvoys = {
  readonly pods: readonly EnvoyPodState[];
  /** What keeps the Deployment or DaemonSet from creating pods. */
  readonly obstacles: readonly RolloutObstacle[];
};

/** Covers one failed pull or one restart, which the kubelet repeats after ten seconds. */
const usualRetryMs = 20_000;
/** Covers a new node, the pull of the image, and Envoy's start with a large configuration. */
const usualStartupMs = 180_000;

export function envoyPodStateOf(key: string, pod: Pod): EnvoyPodState | undefined {
  const { metadata, status } = pod;
  if (metadata.deletionTimestamp !== undefined || status?.phase === "Failed" || status?.phase === "Succeeded")
    return undefined;
  const ready = status?.conditions?.find(({ type }) => type === "Ready");
  if (ready?.status === "True") return { key, obstacle: undefined };
  const { reason, message, usualMs = usualRetryMs } = diagnosePod(pod);
  const since = ready?.lastTransitionTime ?? metadata.creationTimestamp;
  return { key, obstacle: { reason, message: `pod ${metadata.name} ${message}`, since, usualMs } };
}

type ObstacleCause = Pick<RolloutObstacle, "reason" | "message"> & { readonly usualMs?: number };

function diagnosePod({ spec, status }: Pod): ObstacleCause {
  const scheduled = status?.conditions?.find(({ type }) => type === "PodScheduled");
  if (scheduled?.status === "False") {
    // A pod that needs ports of a node waits while the pod that it replaces drains.
    const hasHostPorts = spec?.containers.some(({ ports = [] }) =>
      ports.some(({ hostPort }) => hostPort !== undefined),
    );
    const drainMs = hasHostPorts ? (spec?.terminationGracePeriodSeconds ?? 0) * 1000 : 0;
    const message = `cannot be scheduled: ${scheduled.message ?? scheduled.reason}`;
    return { reason: "Unschedulable", message, usualMs: usualRetryMs + drainMs };
  }
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const failure = containers.map(diagnoseContainer).find((cause) => cause !== undefined);
  const message =
    status?.phase === "Running"
      ? "runs, but is not ready; its Envoy may be unable to reach the operator"
      : "does not start; its events may say why";
  return failure ?? { reason: "NotReady", message, usualMs: usualStartupMs };
}

const imagePullFailureReasons: ReadonlySet<string> = new Set([
  "ErrImagePull",
  "ImagePullBackOff",
  "ErrImageNeverPull",
  "InvalidImageName",
  "ImageInspectError",
  "RegistryUnavailable",
  "SignatureValidationFailed",
]);

/** Every container has one of these reasons before it starts. */
export const normalWaitingReasons: ReadonlySet<string> = new Set(["ContainerCreating", "PodInitializing"]);

function diagnoseContainer({ name, image, ready, state, lastState }: ContainerStatus): ObstacleCause | undefined {
  const { reason: waitingReason, message: waitingMessage } = state?.waiting ?? {};
  // The kubelet's own words are left out, because they alternate between the error and "Back-off".
  if (imagePullFailureReasons.has(waitingReason ?? ""))
    return { reason: "ImagePullFailed", message: `cannot pull the image ${image}` };
  const ended = state?.terminated ?? lastState?.terminated;
  if (!ready && ended !== undefined) {
    const how = `exit code ${ended.exitCode}${ended.reason === undefined ? "" : ` (${ended.reason})`}`;
    return { reason: "ContainerFailed", message: `does not stay up: its container ${name} has ended with ${how}` };
  }
  if (waitingReason === undefined || normalWaitingReasons.has(waitingReason)) return undefined;
  return {
    reason: "ContainerFailed",
    message: `cannot start its container ${name}: ${waitingMessage ?? waitingReason}`,
  };
}

/** Why a Deployment cannot create pods, such as a quota or a policy. */
export const obstaclesOfDeployment = ({ status }: Deployment): readonly RolloutObstacle[] =>
  (status?.conditions ?? [])
    .filter(({ type, status: conditionStatus }) => type === "ReplicaFailure" && conditionStatus === "True")
    .map(({ message, lastTransitionTime: since }) => ({
      reason: "PodsRefused",
      message: `the Deployment cannot create a pod: ${message}`,
      since,
      usualMs: usualRetryMs,
    }));

/** A DaemonSet has no condition for pods that the API server rejects, so we can only see that they are missing. */
export function obstaclesOfDaemonSet({ metadata, spec, status }: DaemonSet): readonly RolloutObstacle[] {
  if (status === undefined || status.currentNumberScheduled >= status.desiredNumberScheduled) return [];
  const message = `the DaemonSet ${metadata.name} cannot create a pod for each node; its events say why`;
  const drainMs = (spec?.template.spec?.terminationGracePeriodSeconds ?? 0) * 1000;
  return [{ reason: "PodsRefused", message, since: undefined, usualMs: usualRetryMs + drainMs }];
}
