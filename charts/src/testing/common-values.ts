import type { InstallationProps } from "../install-options.ts";

const limited = { resources: { limits: { cpu: "1", memory: "1Gi" } } };

/** Sets each value that `adjustments` has, and switches on all pods. */
export const commonValues = {
  mesh: true,
  rateLimit: true,
  monitoring: true,
  imageRegistry: "registry.internal:5000/mirror",
  rateLimitImage: "registry.internal:5000/own/ratelimit:1",
  rateLimitStoreImage: "valkey:8",
  commonLabels: { team: "edge", "example.com/cost": "0815", "app.kubernetes.io/name": "other" },
  podLabels: { team: "pods" },
  deploymentAnnotations: { reload: "true" },
  service: { annotations: { of: "service" } },
  serviceAccount: { annotations: { of: "account" } },
  podSecurityContext: { runAsUser: 2000, seccompProfile: null },
  securityContext: { readOnlyRootFilesystem: false },
  livenessProbe: { periodSeconds: 30 },
  readinessProbe: { httpGet: null, tcpSocket: { port: "ads" } },
  startupProbe: { initialDelaySeconds: 0 },
  topologySpreadConstraints: [{ topologyKey: "rack", maxSkew: 2, whenUnsatisfiable: "ScheduleAnyway" }],
  hostNetwork: true,
  dnsConfig: { searches: ["internal"] },
  hostAliases: [{ ip: "192.0.2.1", hostnames: ["login.internal"] }],
  extraArgs: ["--discovery-seconds=60"],
  extraEnv: [{ name: "NOTE", value: "{{ .Release.Name }}\n---\nyes" }],
  extraEnvFrom: [{ secretRef: { name: "proxy" } }],
  extraVolumes: [{ name: "ca", configMap: { name: "ca" } }],
  extraVolumeMounts: [{ name: "ca", mountPath: "/etc/company" }],
  podDisruptionBudget: { minAvailable: "50%" },
  ...limited,
  components: {
    mesh: limited,
    captureTest: { ...limited, podAnnotations: { of: "test" } },
    rateLimit: { ...limited, extraEnv: [{ name: "REDIS_POOL_SIZE", value: "4" }], podLabels: { team: "limits" } },
    rateLimitStore: { ...limited, livenessProbe: { tcpSocket: { port: "valkey" } } },
  },
  meshConfig: {
    extensionFilters: { allowed: [] },
    telemetry: { accessLog: {} },
    proxy: {
      service: { nodePorts: [{ port: 80, nodePort: 30_080 }] },
      patches: [{ kind: "Deployment", value: { spec: { replicas: null } } }],
    },
  },
} satisfies Omit<InstallationProps, "image">;
