import type { DaemonSetSpec, DeploymentSpec } from "@gatewright/crd-types/apps/v1";
import type { Proxy } from "../../core/ir/index.ts";
import type { InfraSettings } from "./infra-settings.ts";
import { selectorLabels } from "./metadata.ts";
import { networkOf } from "./network.ts";
import { podTemplate } from "./pod.ts";

/** Kubernetes' default deadline for a rollout. It rejects a deadline that is not above `minReadySeconds`. */
const progressSeconds = 600;

export function deploymentSpec(proxy: Proxy, settings: InfraSettings): DeploymentSpec {
  const { replicas = 1, autoscaling, minReadySeconds = 0 } = proxy.deployment;
  return {
    ...commonSpec(proxy, settings),
    // With autoscaling, the HorizontalPodAutoscaler sets the number.
    ...(autoscaling === undefined && { replicas }),
    ...(minReadySeconds > 0 && { progressDeadlineSeconds: progressSeconds + minReadySeconds }),
    strategy: strategyOf(proxy),
  };
}

export const daemonSetSpec = (proxy: Proxy, settings: InfraSettings): DaemonSetSpec => ({
  ...commonSpec(proxy, settings),
  updateStrategy: strategyOf(proxy),
});

/**
 * The part of the spec that a Deployment and a DaemonSet share. Both kinds have the same selector, so the Service has
 * the pods of both while one replaces the other.
 */
function commonSpec(proxy: Proxy, settings: InfraSettings) {
  const { minReadySeconds = 0 } = proxy.deployment;
  return {
    ...(minReadySeconds > 0 && { minReadySeconds }),
    revisionHistoryLimit: 2,
    selector: { matchLabels: selectorLabels(proxy) },
    template: podTemplate(proxy, settings),
  };
}

/**
 * How pods are replaced. If they use host ports, the old pod must end first, since it holds the ports that the new one
 * needs.
 */
const strategyOf = (proxy: Proxy) =>
  ({
    type: "RollingUpdate",
    rollingUpdate:
      proxy.deployment.rollingUpdate ??
      (networkOf(proxy) === "Pod" ? { maxSurge: 1, maxUnavailable: 0 } : { maxSurge: 0, maxUnavailable: 1 }),
  }) as const;
