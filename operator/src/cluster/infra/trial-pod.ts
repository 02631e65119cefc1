// Builds the pod that test-loads a new dynamic module in an Envoy without traffic, before the real Envoys get it.
import type { Container, PodSpec } from "@gatewright/crd-types/core/v1";
import { type ProxyDeployment, reservedProxyFolders, type Toleration } from "../../core/ir/index.ts";
import type { AgentSettings } from "./agent.ts";
import { defaultImage } from "./pod.ts";
import { imageUser, unprivilegedContext } from "./security.ts";

export type ModuleTestPodOptions = {
  /** The Secret with the bootstrap, and the certificate for the download. */
  readonly secretName: string;
  readonly sha256: string;
  readonly architecture: string;
  readonly operator: AgentSettings;
  readonly envoy: Pick<ProxyDeployment, "image" | "imagePullSecrets" | "env"> & {
    readonly tolerations?: readonly Toleration[];
    readonly args: readonly string[];
  };
  readonly assignsUsers: boolean;
};

export const moduleTestFiles = { module: "/module/module.so", bootstrap: "/config/envoy.json" } as const;

/** The pod downloads the module, loads it in Envoy, and ends. Envoy's container has no credentials. */
export function moduleTestPodSpec({
  secretName,
  sha256,
  architecture,
  operator,
  envoy,
  assignsUsers,
}: ModuleTestPodOptions): PodSpec {
  const { image = defaultImage, imagePullSecrets = [], env = {}, tolerations = [], args } = envoy;
  const container = (name: string, mounts: Readonly<Record<string, string>>): Container => ({
    name,
    securityContext: unprivilegedContext(false),
    resources: { requests: { cpu: "100m", memory: "128Mi" } },
    volumeMounts: Object.entries(mounts).map(([volume, mountPath]) => ({ name: volume, mountPath })),
  });
  const secretVolume = (name: string, keys: readonly string[]) => ({
    name,
    secret: { secretName, defaultMode: 0o444, items: keys.map((key) => ({ key, path: key })) },
  });
  const downloadFlags = {
    sha256,
    out: moduleTestFiles.module,
    "identity-folder": reservedProxyFolders.identity,
    "ads-name": operator.adsName,
    "ads-host": operator.adsHost ?? operator.adsName,
    "ads-port": operator.adsPort,
  };
  return {
    restartPolicy: "Never",
    // This deadline matters only if the operator dies. Otherwise the operator deletes the pod much earlier.
    activeDeadlineSeconds: 300,
    terminationGracePeriodSeconds: 0,
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    // Lets the kubelet report the true signal of a crash. The download container has ended before Envoy starts.
    shareProcessNamespace: true,
    nodeSelector: { "kubernetes.io/arch": architecture },
    tolerations,
    imagePullSecrets: imagePullSecrets.map((name) => ({ name })),
    securityContext: {
      runAsNonRoot: true,
      ...(!assignsUsers && { runAsUser: imageUser, runAsGroup: imageUser }),
      seccompProfile: { type: "RuntimeDefault" },
    },
    initContainers: [
      {
        ...container("download", { module: "/module", identity: reservedProxyFolders.identity, work: "/tmp" }),
        image: operator.image,
        args: ["fetch-module", ...Object.entries(downloadFlags).map(([name, value]) => `--${name}=${value}`)],
      },
    ],
    containers: [
      {
        ...container("envoy", { module: "/module", config: "/config", work: "/tmp" }),
        image,
        args,
        env: Object.entries(env).map(([name, value]) => ({ name, value })),
      },
    ],
    volumes: [
      { name: "module", emptyDir: {} },
      { name: "work", emptyDir: {} },
      secretVolume("identity", ["ca.crt", "tls.crt", "tls.key"]),
      secretVolume("config", ["envoy.json"]),
    ],
  };
}
