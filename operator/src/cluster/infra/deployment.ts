import { createHash } from "node:crypto";
import type { DeploymentSpec } from "@gatewright/crd-types/apps/v1";
import type { Container, PodSpec, ResourceRequirements, TopologySpreadConstraint } from "@gatewright/crd-types/core/v1";
import type { Proxy } from "../../core/ir/index.ts";
import { parseQuantity } from "../../core/lib/index.ts";
import { agentContainer, agentMount } from "./agent.ts";
import { bootstrapFile, bootstrapNeeds, configFolder, secretFolder, workFolder } from "./bootstrap-needs.ts";
import type { InfraSettings } from "./infra-settings.ts";
import { labelsOf, selectorLabels } from "./metadata.ts";
import { infraName } from "./names.ts";

/** The image has no shell and runs as a non-root user. */
const defaultImage = "envoyproxy/envoy:distroless-v1.40.2";
const user = 65_532;

const defaultRequests: Readonly<Record<string, string>> = { cpu: "100m", memory: "256Mi" };
const defaultConcurrency = 2;

/** Time for running requests when a listener changes, even if pods are set to terminate faster. */
const minDrainSeconds = 30;

/** Time for Envoy to exit after draining. */
const graceSeconds = 10;

const unprivileged = {
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  runAsNonRoot: true,
  capabilities: { drop: ["ALL"] },
};

export function deploymentSpec(proxy: Proxy, settings: InfraSettings): DeploymentSpec {
  const { replicas = 1, autoscaling } = proxy.deployment;
  return {
    // With autoscaling, the HorizontalPodAutoscaler sets the number.
    ...(autoscaling === undefined && { replicas }),
    revisionHistoryLimit: 2,
    strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
    selector: { matchLabels: selectorLabels(proxy) },
    template: {
      metadata: { labels: labelsOf(proxy), annotations: podAnnotations(proxy, settings) },
      spec: podSpec(proxy, settings),
    },
  };
}

/** A change of these replaces all pods, so nothing here may depend on listeners. */
const podAnnotations = (proxy: Proxy, { files }: InfraSettings) => ({
  "prometheus.io/scrape": "true",
  "prometheus.io/port": String(bootstrapNeeds(proxy).management.port),
  "prometheus.io/path": "/stats/prometheus",
  ...proxy.annotations,
  // Envoy reads these files only at startup, so a change must replace the pods.
  "gatewright.dev/config": createHash("sha256").update(JSON.stringify(files)).digest("hex").slice(0, 16),
});

function podSpec(proxy: Proxy, settings: InfraSettings): PodSpec {
  const { imagePullSecrets = [], scheduling = {} } = proxy.deployment;
  const { drain } = bootstrapNeeds(proxy).management;
  const name = infraName(proxy);
  return {
    serviceAccountName: name,
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    ...(imagePullSecrets.length > 0 && { imagePullSecrets: imagePullSecrets.map((secret) => ({ name: secret })) }),
    terminationGracePeriodSeconds: (drain?.seconds ?? 0) + graceSeconds,
    securityContext: {
      runAsNonRoot: true,
      runAsUser: user,
      runAsGroup: user,
      fsGroup: user,
      seccompProfile: { type: "RuntimeDefault" },
      // Lets Envoy bind ports below 1024 without privileges. Every pod may set this sysctl.
      sysctls: [{ name: "net.ipv4.ip_unprivileged_port_start", value: "0" }],
    },
    ...(settings.agent && { initContainers: [{ ...agentContainer(settings.agent), securityContext: unprivileged }] }),
    containers: [envoy(proxy, settings)],
    volumes: [
      { name: "config", configMap: { name } },
      { name: "identity", secret: { secretName: name, defaultMode: 0o440 } },
      { name: "work", emptyDir: {} },
      ...(settings.agent ? [{ name: agentMount.name, emptyDir: {} }] : []),
    ],
    topologySpreadConstraints: ["topology.kubernetes.io/zone", "kubernetes.io/hostname"].map((key) =>
      spreadOver(key, proxy),
    ),
    ...scheduling,
  };
}

function envoy(proxy: Proxy, { image = defaultImage, agent }: InfraSettings): Container {
  const { deployment } = proxy;
  const { drain, port } = bootstrapNeeds(proxy).management;
  const field = (name: string, fieldPath: string) => ({ name, valueFrom: { fieldRef: { fieldPath } } });
  return {
    name: "envoy",
    image: deployment.image ?? image,
    args: [
      ...Object.entries({
        "--config-path": `${configFolder}/${bootstrapFile}`,
        "--service-node": "$(POD_NAMESPACE)/$(POD_NAME)",
        "--concurrency": String(concurrencyOf(proxy)),
        "--drain-time-s": String(Math.max(minDrainSeconds, drain?.seconds ?? 0)),
        // Envoy's default closes connections at random, so a request could start just before the drain time ends.
        "--drain-strategy": "immediate",
        "--log-level": "warning",
        // Suppresses warnings about deprecated and new fields in every configuration.
        "--component-log-level": "misc:error",
      }).flat(),
      "--disable-hot-restart",
    ],
    env: [
      field("POD_NAME", "metadata.name"),
      field("POD_NAMESPACE", "metadata.namespace"),
      ...Object.entries(deployment.env ?? {}).map(([name, value]) => ({ name, value })),
    ],
    ports: [{ name: "management", containerPort: port, protocol: "TCP" }],
    resources: resourcesOf(proxy),
    readinessProbe: {
      httpGet: { path: "/ready", port: "management" },
      periodSeconds: 2,
      timeoutSeconds: 2,
      failureThreshold: 3,
    },
    // No liveness probe: Envoy keeps its last configuration when the operator is down, and its watchdog ends it if it
    // hangs.
    ...(drain && { lifecycle: { preStop: { httpGet: { path: drain.path, port: "management" } } } }),
    securityContext: unprivileged,
    volumeMounts: [
      { name: "config", mountPath: configFolder, readOnly: true },
      // With an agent, code in Envoy can neither read the key for xDS nor change the cached modules.
      { ...(agent ? agentMount : { name: "identity", mountPath: secretFolder }), readOnly: true },
      { name: "work", mountPath: workFolder },
    ],
  };
}

function concurrencyOf({ deployment: { concurrency, resources } }: Proxy): number {
  if (concurrency !== undefined) return concurrency;
  const limit = parseQuantity(resources?.limits?.["cpu"] ?? "");
  return limit === undefined ? defaultConcurrency : Math.max(1, Math.ceil(limit));
}

function resourcesOf({ deployment: { resources: { requests = {}, limits } = {} } }: Proxy): ResourceRequirements {
  // Without a request, Kubernetes uses the limit as the request.
  const missing = Object.entries(defaultRequests).filter(([name]) => limits?.[name] === undefined);
  return { requests: { ...Object.fromEntries(missing), ...requests }, ...(limits && { limits }) };
}

const spreadOver = (topologyKey: string, proxy: Proxy): TopologySpreadConstraint => ({
  topologyKey,
  maxSkew: 1,
  whenUnsatisfiable: "ScheduleAnyway",
  labelSelector: { matchLabels: selectorLabels(proxy) },
  matchLabelKeys: ["pod-template-hash"],
});
