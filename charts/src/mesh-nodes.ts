import { Namespace } from "@gatewright/constructs/api";
import type { PodTemplateSpec } from "@gatewright/crd-types/core/v1";
import { ApiObject, Chart, Duration } from "cdk8s";
import {
  ApiResource,
  Capability,
  type ContainerProps,
  DaemonSet,
  DnsPolicy,
  EnvFieldPaths,
  EnvValue,
  Probe,
  Secret,
  ServiceAccount,
  Volume,
} from "cdk8s-plus-28";
import type { Construct } from "constructs";
import { addCaptureTest, testServiceHost } from "./mesh-capture-test.ts";
import { meshNamespace, name as product, type OperatorOptions, ports } from "./operator-options.ts";
import { grantClusterRole, rbacResource } from "./roles.ts";
import { buildWorkloadSpec, httpLivenessProbe, httpProbes, noCapabilities, startupTiming } from "./workload.ts";

/** The name of the DaemonSet, and of the Secret that the operator writes for the nodes. */
const name = "gatewright-node";
const selector = { "app.kubernetes.io/name": product, "app.kubernetes.io/component": "node" };
const labels = { ...selector, "app.kubernetes.io/part-of": product };

/** The default ports of `gatewright node`. They are opened in the node's own network. */
const hostPorts = { capture: 15_001, health: 15_020, metrics: 15_090 };

/**
 * Schedules a pod on every Linux node, whatever its taints. Pods on a node without the mesh's pod would bypass all
 * routes.
 */
const everyNode = { nodeSelector: { "kubernetes.io/os": "linux" }, tolerations: [{ operator: "Exists" }] } as const;

/** How long the old pod of a node keeps serving its open connections after a new pod has taken over. */
const handoverSeconds = 300;

/**
 * Where the pod's token is mounted. Only the operator accepts this token: it proves on which node the pod runs, and
 * gives no access to the API server.
 */
const tokenFolder = "/etc/gatewright/token";
const tokenVolume = {
  name: "token",
  projected: {
    defaultMode: 0o400,
    sources: [{ serviceAccountToken: { audience: "gatewright.dev/node", expirationSeconds: 3_600, path: "token" } }],
  },
};

export const meshDefaults = {
  /** The init container copies Envoy out of this image. The distroless variant will not do, because it has no `cp`. */
  envoyImage: "docker.io/envoyproxy/envoy:v1.40.2",
  resources: { requests: { cpu: "100m", memory: "256Mi" } },
} as const;

/**
 * The DaemonSet that applies routes of Services on each node. It needs the node's network, so it gets a privileged
 * namespace of its own, and the operator's namespace keeps the Pod Security level `restricted`. The operator needs the
 * option `mesh`.
 */
export class MeshNodes extends Chart {
  constructor(scope: Construct, id: string, options: OperatorOptions) {
    super(scope, id);
    const namespace = meshNamespace(options);
    new Namespace(this, "namespace", {
      metadata: { name: namespace, labels: { ...labels, "pod-security.kubernetes.io/enforce": "privileged" } },
    });
    const annotations = { "prometheus.io/scrape": "true", "prometheus.io/port": String(hostPorts.metrics) };
    const spec = buildWorkloadSpec((draft) => draftDaemonSet(draft, options), options, {
      selector,
      labels,
      annotations,
      pod: everyNode,
      resources: options.meshResources ?? meshDefaults.resources,
    });
    new ApiObject(this, "daemon-set", {
      apiVersion: "apps/v1",
      kind: "DaemonSet",
      metadata: { name, namespace, labels },
      spec: {
        ...spec,
        template: withTokenVolume(spec.template),
        updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
      },
    });
    addCaptureTest(this, options, { port: hostPorts.health, everyNode });
    const subject = ServiceAccount.fromServiceAccountName(this, "operator", product, {
      namespaceName: options.namespace,
    });
    grantClusterRole(this, "operator-role", { metadata: { name: `${name}-${options.namespace}`, labels }, subject }, [
      { verbs: ["create"], resources: [ApiResource.TOKEN_REVIEWS] },
      // The operator needs this right to publish the mesh's roots in a ClusterTrustBundle.
      { verbs: ["attest"], resources: [rbacResource("certificates.k8s.io", "signers", "gatewright.dev/mesh")] },
      {
        verbs: ["create", "delete", "patch"],
        resources: [rbacResource("certificates.k8s.io", "clustertrustbundles", "gatewright.dev:mesh:roots")],
      },
    ]);
  }
}

/**
 * Gives a pod template the projected volume with its token. cdk8s-plus has no projected volumes, so the template comes
 * with an empty volume in its place.
 */
function withTokenVolume({ spec, ...template }: PodTemplateSpec): PodTemplateSpec {
  const volumes = spec?.volumes?.map((volume) => (volume.name === tokenVolume.name ? tokenVolume : volume));
  return { ...template, ...(spec && volumes && { spec: { ...spec, volumes } }) };
}

function draftDaemonSet(scope: Construct, options: OperatorOptions): DaemonSet {
  const envoy = Volume.fromEmptyDir(scope, "envoy", "envoy");
  return new DaemonSet(scope, "daemon-set", {
    hostNetwork: true,
    dns: { policy: DnsPolicy.CLUSTER_FIRST_WITH_HOST_NET },
    automountServiceAccountToken: false,
    terminationGracePeriod: Duration.seconds(handoverSeconds + 10),
    // The pod runs as root, because Kubernetes grants added capabilities only to that user. Its group is not root,
    // because processes of that group may reach enrolled ports without mTLS, and Envoy must not.
    securityContext: { ensureNonRoot: false, user: 0, group: 15_001 },
    initContainers: [copyEnvoyContainer(envoy, options)],
    containers: [agentContainer(scope, envoy, options)],
  });
}

const copyEnvoyContainer = (
  envoy: Volume,
  { meshEnvoyImage = meshDefaults.envoyImage }: OperatorOptions,
): ContainerProps => ({
  name: "copy-envoy",
  image: meshEnvoyImage,
  command: ["cp", "/usr/local/bin/envoy", "/opt/envoy/envoy"],
  // The ports are declared on this init container. On the main container, the scheduler would reserve them on the node,
  // and no new pod could start beside the old one. Prometheus finds them here too.
  ports: Object.entries(hostPorts).map(([port, number]) => ({ name: port, number })),
  securityContext: { ensureNonRoot: false, capabilities: noCapabilities },
  volumeMounts: [{ volume: envoy, path: "/opt/envoy" }],
});

const agentContainer = (scope: Construct, envoy: Volume, options: OperatorOptions): ContainerProps => ({
  name: "node",
  image: options.image,
  args: [
    "node",
    ...Object.entries({
      "--envoy": "/opt/envoy/envoy",
      "--ads-name": `${product}.${options.namespace}.svc`,
      "--ads-port": ports.ads,
      "--token-file": `${tokenFolder}/token`,
      "--handover-seconds": handoverSeconds,
      "--test-service": testServiceHost(options),
      "--source-address": options.meshSourceAddress,
      "--log-level": options.logLevel,
      "--log-format": options.logFormat,
    }).flatMap(([option, value]) => (value === undefined ? [] : `${option}=${value}`)),
  ],
  envVariables: {
    NODE_NAME: EnvValue.fromFieldRef(EnvFieldPaths.NODE_NAME),
    // cdk8s-plus has no helper for `status.hostIPs`.
    NODE_IPS: { valueFrom: { fieldRef: { fieldPath: "status.hostIPs" } } },
  },
  ...httpProbes(hostPorts.health),
  // During an update, the old pod answers on the ports, so the probe looks for a file instead. `ip` is the image's
  // smallest program that can tell whether this empty file exists.
  startup: Probe.fromCommand(["ip", "-batch", "/tmp/gatewright-node/started"], startupTiming(5)),
  // The liveness probe is delayed, because the startup probe's file outlasts a restart of the container. The startup
  // probe then passes at once, and the kubelet would kill a slowly starting container again and again.
  liveness: httpLivenessProbe(hostPorts.health, Duration.minutes(5)),
  securityContext: { ensureNonRoot: false, capabilities: { ...noCapabilities, add: [Capability.NET_ADMIN] } },
  volumeMounts: [
    { volume: envoy, path: "/opt/envoy", readOnly: true },
    { volume: identityVolume(scope), path: "/etc/gatewright/identity", readOnly: true },
    { volume: Volume.fromEmptyDir(scope, "token", tokenVolume.name), path: tokenFolder, readOnly: true },
    { volume: Volume.fromEmptyDir(scope, "work", "work"), path: "/tmp" },
  ],
});

const identityVolume = (scope: Construct) =>
  Volume.fromSecret(scope, "identity", Secret.fromSecretName(scope, "secret", name), {
    name: "identity",
    defaultMode: 0o400,
  });
