import { Deployment, GatewayClass, PodDisruptionBudget, Service } from "@gatewright/constructs/api";
import type { Container } from "@gatewright/crd-types/core/v1";
import { Chart } from "cdk8s";
import type { Construct } from "constructs";
import { labels, meshNamespace, name, ofPod, type OperatorOptions, ports, selectorLabels } from "./operator-options.ts";
import { probesAt } from "./probes.ts";

const user = 65_532;

export const defaultResources = { requests: { cpu: "100m", memory: "256Mi" }, limits: { memory: "1Gi" } } as const;

/** The operator itself, and the GatewayClass that it serves. */
export class Operator extends Chart {
  constructor(scope: Construct, id: string, options: OperatorOptions) {
    super(scope, id);
    const { namespace, replicas, controllerName, gatewayClass } = options;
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
      spec: {
        replicas,
        revisionHistoryLimit: 2,
        strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
        selector: { matchLabels: selectorLabels },
        template: {
          metadata: {
            labels,
            annotations: {
              "prometheus.io/scrape": "true",
              "prometheus.io/port": String(ports.metrics),
              "prometheus.io/path": "/metrics",
            },
          },
          spec: {
            serviceAccountName: name,
            enableServiceLinks: false,
            securityContext: {
              runAsNonRoot: true,
              runAsUser: user,
              runAsGroup: user,
              seccompProfile: { type: "RuntimeDefault" },
            },
            ...placement(options),
            containers: [operator(options)],
            volumes: [{ name: "work", emptyDir: {} }],
            topologySpreadConstraints: ["topology.kubernetes.io/zone", "kubernetes.io/hostname"].map((topologyKey) => ({
              topologyKey,
              maxSkew: 1,
              whenUnsatisfiable: "ScheduleAnyway",
              labelSelector: { matchLabels: selectorLabels },
              matchLabelKeys: ["pod-template-hash"],
            })),
          },
        },
      },
    });
    if (replicas > 1)
      new PodDisruptionBudget(this, "disruption-budget", {
        metadata,
        spec: {
          maxUnavailable: 1,
          selector: { matchLabels: selectorLabels },
          unhealthyPodEvictionPolicy: "AlwaysAllow",
        },
      });
    if (gatewayClass !== undefined)
      new GatewayClass(this, "gateway-class", {
        metadata: { name: gatewayClass, labels },
        spec: { controllerName, description: "Envoy, deployed and configured by Gatewright" },
      });
  }
}

const isEmpty = (tree: object = {}) => Object.keys(tree).length === 0;

const placement = ({ nodeSelector, tolerations, priorityClassName, imagePullSecrets }: OperatorOptions) => ({
  ...(!isEmpty(nodeSelector) && { nodeSelector }),
  ...(!isEmpty(tolerations) && { tolerations }),
  ...(priorityClassName !== undefined && { priorityClassName }),
  ...(!isEmpty(imagePullSecrets) && { imagePullSecrets }),
});

const argumentsOf = ({
  namespace,
  controllerName,
  image,
  proxyImage,
  logLevel,
  logFormat,
  mesh,
  dashboard,
}: OperatorOptions): string[] =>
  Object.entries({
    "--namespace": namespace,
    "--controller-name": controllerName,
    "--ads-port": ports.ads,
    "--health-port": ports.health,
    "--metrics-port": ports.metrics,
    "--webhook-port": ports.webhook,
    "--agent-image": image,
    ...(mesh === true && { "--mesh-namespace": meshNamespace({ namespace }) }),
    ...(proxyImage !== undefined && { "--proxy-image": proxyImage }),
    ...(logLevel !== undefined && { "--log-level": logLevel }),
    ...(logFormat !== undefined && { "--log-format": logFormat }),
    ...(dashboard === true && { "--dashboard-port": ports.dashboard }),
  }).map(([option, value]) => `${option}=${value}`);

const operator = (options: OperatorOptions): Container => ({
  name: "operator",
  image: options.image,
  ...(options.imagePullPolicy !== undefined && { imagePullPolicy: options.imagePullPolicy }),
  args: ["operator", ...argumentsOf(options)],
  // The pod owns the objects that a replica creates for itself, so they are deleted with it.
  env: [ofPod("POD_NAME", "metadata.name"), ofPod("POD_UID", "metadata.uid")],
  ports: [
    { name: "ads", containerPort: ports.ads },
    { name: "health", containerPort: ports.health },
    { name: "metrics", containerPort: ports.metrics },
    { name: "webhook", containerPort: ports.webhook },
  ],
  ...probesAt("health"),
  resources: options.resources ?? defaultResources,
  securityContext: {
    allowPrivilegeEscalation: false,
    readOnlyRootFilesystem: true,
    runAsNonRoot: true,
    capabilities: { drop: ["ALL"] },
  },
  volumeMounts: [{ name: "work", mountPath: "/tmp" }],
});
