// Says for a Gateway's status whether its Envoy pods are ready, and why not.
import type { ContainerStatus, Pod } from "@gatewright/crd-types/core/v1";
import type { ProxyState } from "../../../../gatewayapi/index.ts";
import { normalWaitingReasons } from "./obstacles.ts";
import type { Workload } from "./workload.ts";

const maxMessageLength = 400;

/**
 * Returns whether a Gateway's proxies are ready or pending. `workloads` are oldest first. `podFailures` come from
 * `podFailure`; `problem` is an error in applying an object.
 */
export function proxyStateOf(
  workloads: readonly Workload[],
  podFailures: readonly string[],
  problem?: string,
): ProxyState {
  const envoys = workloads.some(({ ready }) => ready > 0) && ({ hasReadyEnvoy: true } as const);
  const pending = (message: string): ProxyState => ({ kind: "pending", message: truncateMessage(message), ...envoys });
  if (problem !== undefined) return pending(problem);
  const [newest, previous] = workloads.toReversed();
  if (newest?.wanted === undefined && previous === undefined) return pending("the proxies are being deployed");
  const { kind, wanted = 0, ready = 0, failures = [] } = newest ?? {};
  const causes = [...new Set([...failures, ...podFailures])];
  const count = `${ready} of ${wanted} proxies are ready${causes.length === 0 ? "" : `: ${causes.join("; ")}`}`;
  if (previous !== undefined && previous.ready > 0)
    return causes.length === 0
      ? { kind: "ready" }
      : pending(`the ${previous.kind} serves until the ${kind} can replace it, or you delete it; ${count}`);
  if (kind === "Deployment" && wanted === 0) return pending("there are no proxies: replicas is 0");
  return ready > 0 ? { kind: "ready" } : pending(count);
}

/** Why a pod is not ready; undefined if nothing is wrong or the pod is being deleted. */
export function podFailure({ metadata, status }: Pod): string | undefined {
  if (metadata.deletionTimestamp !== undefined) return undefined;
  const unscheduled = status?.conditions?.find(
    ({ type, status: conditionStatus }) => type === "PodScheduled" && conditionStatus === "False",
  );
  if (unscheduled !== undefined) return formatReason(unscheduled.reason ?? "Unschedulable", unscheduled.message);
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  return containers.map(containerFailure).find((trouble) => trouble !== undefined);
}

function containerFailure({ state, lastState }: ContainerStatus): string | undefined {
  const { waiting } = state ?? {};
  if (waiting?.reason === undefined || normalWaitingReasons.has(waiting.reason)) return undefined;
  const ended = lastState?.terminated;
  const message =
    ended === undefined ? waiting.message : `it exited with ${ended.reason ?? "exit code"} ${ended.exitCode}`;
  return formatReason(waiting.reason, message);
}

const formatReason = (reason: string, message = ""): string => (message === "" ? reason : `${reason}: ${message}`);

const truncateMessage = (text: string): string =>
  text.length > maxMessageLength ? `${text.slice(0, maxMessageLength)}…` : text;
