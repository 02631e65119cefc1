import { Deployment, GatewayClass, PodDisruptionBudget, Service } from "@gatewright/constructs/api";
import { keepAnnotations } from "@gatewright/crd-types/internal";
import { Chart } from "cdk8s";
import {
  type ContainerProps,
  Deployment as DraftDeployment,
  DeploymentStrategy,
  EnvFieldPaths,
  EnvValue,
  PercentOrAbsolute,
  ServiceAccount,
  Volume,
} from "cdk8s-plus-28";
import type { Construct } from "constructs";
import { isSet } from "./adjust.ts";
import type { AdjustingValues } from "./adjusting-values.ts";
import {
  classDescription,
  classToCreate,
  labels,
  meshNamespace,
  name,
  type OperatorOptions,
  ports,
  safeToEvictAnnotation,
  selectorLabels,
} from "./operator-options.ts";
import { buildWorkloadSpec, httpProbes, noCapabilities } from "./workload.ts";

/** An installation passes on all its values. */
type Options = OperatorOptions & AdjustingValues;

export const defaultResources = { requests: { cpu: "100m", memory: "256Mi" }, limits: { memory: "1Gi" } } as const;

/** Selects the operator's pods of one revision, so that old pods do not count during an update. */
const sameRevisionSelector = { labelSelector: { matchLabels: selectorLabels }, matchLabelKeys: ["pod-template-hash"] };

/**
 * Spreads the replicas over zones. A spread constraint cannot do that, because the scheduler would then ignore the
 * constraint for nodes too, wherever nodes have no zone.
 */
export const defaultAffinity = {
  podAntiAffinity: {
    preferredDuringSchedulingIgnoredDuringExecution: [
      { weight: 100, podAffinityTerm: { topologyKey: "topology.kubernetes.io/zone", ...sameRevisionSelector } },
    ],
  },
};

/** The operator itself, and the GatewayClass that it serves. */
export class Operator extends Chart {
  constructor(scope: Construct, id: string, options: OperatorOptions) {
    super(scope, id);
    const { namespace, replicas, controllerName, gatewayClass, podDisruptionBudget, meshConfig }: Options = options;
    const metadata = { name, namespace, labels };
    new Service(this, "service", {
      metadata,
      spec: {
        selector: selectorLabels,
        ports: [
          { name: "ads", port: ports.ads, targetPort: "ads", appProtocol: "grpc" },
          { name: "metrics", port: ports.metrics, targetPort: "metrics", appProtocol: "http" },
          { name: "webhook", port: ports.webhook, targetPort: "webhook", appProtocol: "https" },
        ],
      },
    });
    new Deployment(this, "deployment", {
      metadata,
      spec: buildWorkloadSpec((draft) => draftDeployment(draft, options), options, {
        selector: selectorLabels,
        labels,
        annotations: {
          "prometheus.io/scrape": "true",
          "prometheus.io/port": String(ports.metrics),
          "prometheus.io/path": "/metrics",
          ...safeToEvictAnnotation("work"),
          ...options.podAnnotations,
        },
        pod: schedulingFields(options),
        resources: options.resources ?? defaultResources,
      }),
    });
    if (podDisruptionBudget?.enabled ?? replicas > 1)
      new PodDisruptionBudget(this, "disruption-budget", {
        metadata,
        spec: {
          maxUnavailable: 1,
          selector: { matchLabels: selectorLabels },
          unhealthyPodEvictionPolicy: "AlwaysAllow",
        },
      });
    // With `meshConfig`, the chart `ClassSettings` has the class.
    const hasClass = !isSet(meshConfig) && classToCreate(options) === undefined;
    if (gatewayClass !== undefined && hasClass)
      new GatewayClass(this, "gateway-class", {
        metadata: { name: gatewayClass, labels, annotations: keepAnnotations },
        spec: { controllerName, description: classDescription },
      });
  }
}

const draftDeployment = (scope: Construct, options: OperatorOptions) =>
  new DraftDeployment(scope, "deployment", {
    replicas: options.replicas,
    strategy: DeploymentStrategy.rollingUpdate({
      maxSurge: PercentOrAbsolute.absolute(1),
      maxUnavailable: PercentOrAbsolute.absolute(0),
    }),
    serviceAccount: ServiceAccount.fromServiceAccountName(scope, "account", name),
    automountServiceAccountToken: true,
    containers: [operatorContainer(scope, options)],
  });

const isEmpty = (tree: object) => Object.keys(tree).length === 0;

const schedulingFields = ({ nodeSelector = {}, tolerations = [], affinity = defaultAffinity }: OperatorOptions) => ({
  ...(!isEmpty(nodeSelector) && { nodeSelector }),
  ...(!isEmpty(tolerations) && { tolerations }),
  ...(!isEmpty(affinity) && { affinity: { ...defaultAffinity, ...affinity } }),
  topologySpreadConstraints: [
    {
      topologyKey: "kubernetes.io/hostname",
      maxSkew: 1,
      whenUnsatisfiable: "ScheduleAnyway" as const,
      ...sameRevisionSelector,
    },
  ],
});

const operatorFlags = ({
  namespace,
  controllerName,
  image,
  proxyImage,
  logLevel,
  logFormat,
  mesh,
  dashboard,
  watchNamespaceLabel,
  imageRegistry,
}: Options): string[] =>
  Object.entries({
    "--operator-namespace": namespace,
    "--controller-name": controllerName,
    "--ads-port": ports.ads,
    "--health-port": ports.health,
    "--metrics-port": ports.metrics,
    "--webhook-port": ports.webhook,
    "--agent-image": image,
    ...(mesh === true && { "--mesh-namespace": meshNamespace({ namespace }) }),
    ...(watchNamespaceLabel !== undefined && { "--watch-namespace-label": watchNamespaceLabel }),
    ...(proxyImage !== undefined && { "--proxy-image": proxyImage }),
    ...(imageRegistry !== undefined && { "--image-registry": imageRegistry }),
    ...(logLevel !== undefined && { "--log-level": logLevel }),
    ...(logFormat !== undefined && { "--log-format": logFormat }),
    ...(dashboard === true && { "--dashboard-port": ports.dashboard }),
  }).map(([option, value]) => `${option}=${value}`);

const operatorContainer = (scope: Construct, options: Options): ContainerProps => ({
  name: "operator",
  image: options.image,
  args: [
    "operator",
    ...operatorFlags(options),
    ...[classToCreate(options) ?? []].flat().map((each) => `--gateway-class=${each}`),
    ...(options.monitoring === true ? ["--route-metrics"] : []),
    ...(options.watchNamespaces ?? []).map((each) => `--watch-namespaces=${each}`),
    ...Object.keys(options.commonLabels ?? {})
      .toSorted()
      .map((key) => `--common-labels=${key}=${options.commonLabels?.[key]}`),
  ],
  // A replica needs its pod's name and UID to make the pod the owner of the objects that it creates for itself. They
  // are then deleted with the pod.
  envVariables: {
    POD_NAME: EnvValue.fromFieldRef(EnvFieldPaths.POD_NAME),
    POD_UID: EnvValue.fromFieldRef(EnvFieldPaths.POD_UID),
  },
  ports: (["ads", "health", "metrics", "webhook"] as const).map((port) => ({ name: port, number: ports[port] })),
  // The startup probe waits until the operator is ready, or waits for consent. The operator answers /healthz earlier,
  // but may then be too busy translating all routes to pass a liveness probe.
  ...httpProbes(ports.health, "/startedz"),
  securityContext: { capabilities: noCapabilities },
  volumeMounts: [{ volume: Volume.fromEmptyDir(scope, "work", "work"), path: "/tmp" }],
});
