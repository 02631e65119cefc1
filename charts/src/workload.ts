// What the installation's Deployments and DaemonSets share: probes, security settings, and the building of the spec.
import type { DeploymentSpec } from "@gatewright/crd-types/apps/v1";
import type { Container, PodSpec, ResourceRequirements } from "@gatewright/crd-types/core/v1";
import { ApiObject, App, Chart, Duration } from "cdk8s";
import { Capability, Probe, type Workload } from "cdk8s-plus-28";
import type { Construct } from "constructs";
import type { OperatorOptions } from "./operator-options.ts";

/**
 * The timing of a startup probe. It allows an hour, because a restart would not speed up a slow start. The container's
 * other probes begin once it has passed.
 */
export const startupTiming = (periodSeconds: number) => ({
  periodSeconds: Duration.seconds(periodSeconds),
  timeoutSeconds: Duration.seconds(30),
  failureThreshold: 3_600 / periodSeconds,
});

/** The liveness probe is tolerant: a restarted operator reads everything again, and a node ends its connections. */
export const httpProbes = (port: number, startedPath: "/healthz" | "/startedz" = "/healthz") => ({
  startup: Probe.fromHttpGet(startedPath, { port, ...startupTiming(1) }),
  readiness: Probe.fromHttpGet("/readyz", {
    port,
    periodSeconds: Duration.seconds(5),
    timeoutSeconds: Duration.seconds(2),
  }),
  liveness: httpLivenessProbe(port),
});

/** The liveness probe of `httpProbes`. It begins `delay` after the container's start, at the earliest. */
export const httpLivenessProbe = (port: number, delay?: Duration): Probe =>
  Probe.fromHttpGet("/healthz", {
    port,
    ...(delay && { initialDelaySeconds: delay }),
    periodSeconds: Duration.seconds(10),
    timeoutSeconds: Duration.seconds(5),
    failureThreshold: 6,
  });

export const noCapabilities = { drop: [Capability.ALL] };

type WorkloadExtras = {
  /**
   * The selector of the pods. It is immutable in a cluster, so it cannot be the label that cdk8s-plus derives from a
   * construct's path.
   */
  readonly selector: Readonly<Record<string, string>>;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly pod: Partial<PodSpec>;
  readonly resources: ResourceRequirements;
};

/**
 * Builds a workload's spec. cdk8s-plus drafts it, and this function adds the fields that cdk8s-plus has no props for,
 * and the options that users give in Kubernetes' own format. The draft is synthesized in a separate app, because
 * cdk8s-plus would drop quantities and newer fields from any patch, whether ours or our users'.
 */
export function buildWorkloadSpec(
  draft: (scope: Construct) => Workload,
  { imagePullPolicy, imagePullSecrets = [], priorityClassName }: OperatorOptions,
  { selector, labels, annotations, pod, resources }: WorkloadExtras,
): DeploymentSpec {
  const { spec } = ApiObject.of(draft(new Chart(new App(), "draft"))).toJson();
  const drafted: PodSpec = spec.template.spec;
  return {
    ...spec,
    revisionHistoryLimit: 2,
    selector: { matchLabels: selector },
    template: {
      metadata: { labels, annotations },
      spec: {
        ...drafted,
        enableServiceLinks: false,
        securityContext: { ...drafted.securityContext, seccompProfile: { type: "RuntimeDefault" } },
        ...(priorityClassName !== undefined && { priorityClassName }),
        ...(imagePullSecrets.length > 0 && { imagePullSecrets }),
        ...(drafted.initContainers && { initContainers: drafted.initContainers.map(withoutCdk8sDefaults) }),
        containers: drafted.containers.map((container) => ({
          ...withoutCdk8sDefaults(container),
          ...(imagePullPolicy !== undefined && { imagePullPolicy }),
          resources,
        })),
        ...pod,
      },
    },
  };
}

/** cdk8s-plus would request a whole CPU and always pull, which fails for an image that is only on the node. */
const withoutCdk8sDefaults = ({ imagePullPolicy: _policy, resources: _resources, ...rest }: Container): Container =>
  rest;
