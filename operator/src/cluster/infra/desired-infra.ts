// Builds with cdk8s the Kubernetes objects that run a Gateway's Envoys: workload, Services, ConfigMap and others.
import {
  ConfigMap,
  DaemonSet,
  Deployment,
  HorizontalPodAutoscaler,
  PodDisruptionBudget,
  Secret,
  Service,
  ServiceAccount,
} from "@gatewright/constructs/api";
import type { DaemonSetSpec, DeploymentSpec } from "@gatewright/crd-types/apps/v1";
import { App, Chart } from "cdk8s";
import { defaultTargetCPUPercent, type Proxy } from "../../core/ir/index.ts";
import type { DesiredObject } from "../../core/kubernetes-facts/index.ts";
import type { InfraSettings } from "./infra-settings.ts";
import { proxyLabels, proxyMetadata, selectorLabels, serviceAccountMetadata } from "./metadata.ts";
import { infraName } from "./names.ts";
import { proxyNetwork } from "./network.ts";
import { applyProxyPatches } from "./patches.ts";
import { podTemplate } from "./pod.ts";
import { proxyServices } from "./service.ts";

/** All objects that a Gateway needs in the cluster, in the order in which to apply them. Pure. */
export function desiredInfra(proxy: Proxy, settings: InfraSettings): readonly DesiredObject[] {
  const objects: unknown[] = new ProxyChart(proxy, settings).toJson();
  return objects
    .filter(isObject)
    .map((object) => applyProxyPatches(object, object.kind, proxy.deployment.patches))
    .filter(isObject);
}

const isObject = (value: unknown): value is DesiredObject =>
  typeof value === "object" && value !== null && "kind" in value && "metadata" in value;

type ProxyMetadata = ReturnType<typeof proxyMetadata>;

class ProxyChart extends Chart {
  constructor(proxy: Proxy, settings: InfraSettings) {
    super(new App(), "proxy", { labels: { ...settings.commonLabels } });
    const metadata = proxyMetadata(proxy, settings.controllerName);
    new ServiceAccount(this, "account", {
      metadata: serviceAccountMetadata(proxy, settings.controllerName),
      automountServiceAccountToken: false,
    });
    new ConfigMap(this, "config", {
      metadata,
      data: settings.files,
      ...(settings.binaryFiles && { binaryData: settings.binaryFiles }),
    });
    new Secret(this, "identity", { metadata, type: "Opaque", data: settings.identity });
    for (const { name, spec, annotations } of proxyServices(proxy, settings.services))
      new Service(this, `service-${name}`, {
        metadata: {
          ...proxyMetadata(proxy, settings.controllerName, annotations),
          name,
          labels: proxyLabels(proxy, proxy.deployment.service?.labels),
        },
        spec,
      });
    if (proxy.deployment.kind === "DaemonSet") {
      new DaemonSet(this, "daemon-set", { metadata, spec: daemonSetSpec(proxy, settings) });
      return;
    }
    new Deployment(this, "deployment", { metadata, spec: deploymentSpec(proxy, settings) });
    this.addDisruptionBudget(proxy, metadata);
    this.addAutoscaler(proxy, metadata);
  }

  private addDisruptionBudget(proxy: Proxy, metadata: ProxyMetadata): void {
    const { replicas = 1, autoscaling, disruption } = proxy.deployment;
    const minimumReplicas = autoscaling === undefined ? replicas : minReplicasOf(autoscaling);
    // A single pod gets no PodDisruptionBudget by default, because that would block draining its node.
    if (disruption === undefined && minimumReplicas < 2) return;
    new PodDisruptionBudget(this, "disruption-budget", {
      metadata,
      spec: {
        maxUnavailable: disruption?.maxUnavailable ?? 1,
        selector: { matchLabels: selectorLabels(proxy) },
        unhealthyPodEvictionPolicy: "AlwaysAllow",
      },
    });
  }

  private addAutoscaler(proxy: Proxy, metadata: ProxyMetadata): void {
    const { autoscaling } = proxy.deployment;
    if (autoscaling === undefined) return;
    const { maxReplicas, targetCPUPercent = defaultTargetCPUPercent, targetMemoryPercent, behavior } = autoscaling;
    const targets = {
      cpu: targetCPUPercent,
      ...(targetMemoryPercent !== undefined && { memory: targetMemoryPercent }),
    };
    new HorizontalPodAutoscaler(this, "autoscaler", {
      metadata,
      spec: {
        scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: infraName(proxy) },
        minReplicas: minReplicasOf(autoscaling),
        maxReplicas,
        // A metric of the whole pod would count sidecars too, and fail for an injected one without requests.
        metrics: Object.entries(targets).map(([name, averageUtilization]) => ({
          type: "ContainerResource",
          containerResource: { name, container: "envoy", target: { type: "Utilization", averageUtilization } },
        })),
        ...(behavior && { behavior }),
      },
    });
  }
}

const minReplicasOf = ({ minReplicas, maxReplicas }: NonNullable<Proxy["deployment"]["autoscaling"]>): number =>
  minReplicas ?? Math.min(2, maxReplicas);

/** Kubernetes' default deadline for a rollout. It rejects a deadline that is not above `minReadySeconds`. */
const defaultProgressDeadlineSeconds = 600;

function deploymentSpec(proxy: Proxy, settings: InfraSettings): DeploymentSpec {
  const { replicas = 1, autoscaling, minReadySeconds = 0 } = proxy.deployment;
  return {
    ...commonWorkloadSpec(proxy, settings),
    // With autoscaling, the HorizontalPodAutoscaler sets the number.
    ...(autoscaling === undefined && { replicas }),
    ...(minReadySeconds > 0 && { progressDeadlineSeconds: defaultProgressDeadlineSeconds + minReadySeconds }),
    strategy: updateStrategyOf(proxy),
  };
}

const daemonSetSpec = (proxy: Proxy, settings: InfraSettings): DaemonSetSpec => ({
  ...commonWorkloadSpec(proxy, settings),
  updateStrategy: updateStrategyOf(proxy),
});

/** Both kinds of workload have the same selector, so the Service has the pods of both during a switch. */
function commonWorkloadSpec(proxy: Proxy, settings: InfraSettings) {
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
const updateStrategyOf = (proxy: Proxy) =>
  ({
    type: "RollingUpdate",
    rollingUpdate:
      proxy.deployment.rollingUpdate ??
      (proxyNetwork(proxy) === "Pod" ? { maxSurge: 1, maxUnavailable: 0 } : { maxSurge: 0, maxUnavailable: 1 }),
  }) as const;
