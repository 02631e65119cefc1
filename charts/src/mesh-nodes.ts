import { Namespace } from "@gatewright/constructs/api";
import type { Container, PodSpec } from "@gatewright/crd-types/core/v1";
import { ApiObject, Chart } from "cdk8s";
import type { Construct } from "constructs";
import { meshNamespace, name as product, ofPod, type OperatorOptions, ports } from "./operator-options.ts";
import { probesAt } from "./probes.ts";

/** Also the name of the Secret that the operator writes for the nodes. */
const name = "gatewright-node";
const selector = { "app.kubernetes.io/name": product, "app.kubernetes.io/component": "node" };
const labels = { ...selector, "app.kubernetes.io/part-of": product };

/** The defaults of `gatewright node`. They are ports of the node itself. */
const hostPorts = { capture: 15_001, health: 15_020, metrics: 15_090 };

/** How long a replaced pod keeps its open connections. */
const handoverSeconds = 300;

export const meshDefaults = {
  /** Not the distroless variant, which has no `cp`. */
  envoyImage: "envoyproxy/envoy:v1.40.2",
  resources: { requests: { cpu: "100m", memory: "256Mi" } },
} as const;

/**
 * The DaemonSet that applies routes of Services on each node. It needs the node's network, so it has a namespace of its own, and the
 * operator's stays restricted. The operator needs the option `mesh`.
 */
export class MeshNodes extends Chart {
  constructor(scope: Construct, id: string, options: OperatorOptions) {
    super(scope, id);
    const namespace = meshNamespace(options);
    new Namespace(this, "namespace", {
      metadata: { name: namespace, labels: { ...labels, "pod-security.kubernetes.io/enforce": "privileged" } },
    });
    const annotations = { "prometheus.io/scrape": "true", "prometheus.io/port": String(hostPorts.metrics) };
    new ApiObject(this, "daemon-set", {
      apiVersion: "apps/v1",
      kind: "DaemonSet",
      metadata: { name, namespace, labels },
      spec: {
        revisionHistoryLimit: 2,
        updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
        selector: { matchLabels: selector },
        template: { metadata: { labels, annotations }, spec: pod(options) },
      },
    });
  }
}

const confined = { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: ["ALL"] } };

function pod(options: OperatorOptions): PodSpec {
  const { imagePullSecrets = [], priorityClassName, meshEnvoyImage = meshDefaults.envoyImage } = options;
  return {
    hostNetwork: true,
    dnsPolicy: "ClusterFirstWithHostNet",
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: handoverSeconds + 10,
    nodeSelector: { "kubernetes.io/os": "linux" },
    // Pods on a node without it would bypass all routes.
    tolerations: [{ operator: "Exists" }],
    ...(priorityClassName !== undefined && { priorityClassName }),
    ...(imagePullSecrets.length > 0 && { imagePullSecrets }),
    // Kubernetes grants added capabilities only to root.
    securityContext: { runAsUser: 0, runAsGroup: 0, seccompProfile: { type: "RuntimeDefault" } },
    initContainers: [
      {
        name: "copy-envoy",
        image: meshEnvoyImage,
        command: ["cp", "/usr/local/bin/envoy", "/opt/envoy/envoy"],
        // The scheduler reserves host ports of the main container, which would block a surge. Prometheus finds them here too.
        ports: Object.entries(hostPorts).map(([port, containerPort]) => ({ name: port, containerPort })),
        securityContext: confined,
        volumeMounts: [{ name: "envoy", mountPath: "/opt/envoy" }],
      },
    ],
    containers: [agent(options)],
    volumes: [
      { name: "envoy", emptyDir: {} },
      { name: "identity", secret: { secretName: name, defaultMode: 0o400 } },
      { name: "work", emptyDir: {} },
    ],
  };
}

const agent = (options: OperatorOptions): Container => ({
  name: "node",
  image: options.image,
  ...(options.imagePullPolicy !== undefined && { imagePullPolicy: options.imagePullPolicy }),
  args: [
    "node",
    ...Object.entries({
      "--envoy": "/opt/envoy/envoy",
      "--ads-name": `${product}.${options.namespace}.svc`,
      "--ads-port": ports.ads,
      "--handover-seconds": handoverSeconds,
      "--source-address": options.meshSourceAddress,
      "--log-level": options.logLevel,
      "--log-format": options.logFormat,
    }).flatMap(([option, value]) => (value === undefined ? [] : `${option}=${value}`)),
  ],
  env: [ofPod("NODE_NAME", "spec.nodeName"), ofPod("NODE_IPS", "status.hostIPs")],
  // In an update, the old pod answers the other probes. The new one may wait for the operator, which a restart would not help.
  startupProbe: {
    exec: { command: ["node", "--eval", "process.exit(fs.existsSync('/tmp/gatewright-node/started') ? 0 : 1)"] },
    periodSeconds: 2,
    timeoutSeconds: 5,
    failureThreshold: 1_800,
  },
  ...probesAt(hostPorts.health),
  resources: options.meshResources ?? meshDefaults.resources,
  securityContext: { ...confined, capabilities: { drop: ["ALL"], add: ["NET_ADMIN"] } },
  volumeMounts: [
    { name: "envoy", mountPath: "/opt/envoy", readOnly: true },
    { name: "identity", mountPath: "/etc/gatewright/identity", readOnly: true },
    { name: "work", mountPath: "/tmp" },
  ],
});
