import type { ClientSettings } from "./client-settings.ts";
import type { ProxyPatch } from "./proxy-patch.ts";

/**
 * The set of Envoys that serve one Gateway. It has no assigned addresses: those are in its placement, which is computed
 * later.
 */
export type Proxy = {
  /** The fields from here to `className` are the Gateway's. */
  readonly namespace: string;
  readonly name: string;
  /** Empty if the Gateway comes from a file. */
  readonly uid: string;
  readonly generation: number;
  readonly className: string;
  /** The distinct ports of its valid listeners, sorted by number, TCP before UDP. */
  readonly ports: readonly ProxyPort[];
  /** What each namespace may have in flight in each Envoy. */
  readonly namespaceBudget?: { readonly requests?: number; readonly bufferedBytes?: number };
  /** Metadata for the Gateway's generated objects (`spec.infrastructure`). */
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  /**
   * The requested addresses that a cluster can provide, in order. Undefined: none is requested, and the default applies. Empty: no request
   * can be met, and no other address may be assigned.
   */
  readonly addresses?: readonly RequestedAddress[];
  readonly deployment: ProxyDeployment;
  /** Set if an agent beside each Envoy fetches its modules and databases. */
  readonly hasAgent?: true;
  /** Set if each Envoy can tell from its container's cgroup that memory runs short. */
  readonly watchesCgroup?: true;
  readonly clients?: ClientSettings;
  /** The idle timeout of backend connections. 0 disables it; undefined uses the default. */
  readonly backendIdleTimeoutMs?: number;
};

const sharesAddress =
  /^(?:metallb\.(?:io|universe\.tf)\/allow-shared-ip|(?:lbipam\.cilium\.io\/|io\.cilium\/lb-ipam-)sharing-key)$/;

/**
 * The `externalTrafficPolicy` of a load balancer. With `Cluster`, nodes replace the addresses of clients with their own,
 * and allowlists and limits see only those. But with `Local`, MetalLB and Cilium give one address only to Services with
 * the same pods, and Cilium's L2 announcements draw traffic to nodes without an Envoy.
 */
export function balancerTrafficPolicyOf({ annotations, deployment: { service = {} } }: Proxy): "Cluster" | "Local" {
  const needsAllNodes =
    service.loadBalancerClass === "io.cilium/l2-announcer" ||
    Object.keys({ ...annotations, ...service.annotations, ...service.udp?.annotations }).some((name) =>
      sharesAddress.test(name),
    );
  return service.externalTrafficPolicy ?? (needsAllNodes ? "Cluster" : "Local");
}

export type ProxyPort = {
  readonly port: number;
  readonly protocol: "TCP" | "UDP";
  /**
   * Set for a UDP port that no listener names, and that serves HTTP/3 for the HTTPS listener with the same port number.
   */
  readonly isForHttp3?: true;
};

export type RequestedAddress = {
  readonly type: "IPAddress" | "Hostname";
  /** The requested address. If empty, any address of its type will do. */
  readonly value: string;
  /** `Cluster`: inside of the cluster only. Empty: the deployment's default. https://gateway-api.sigs.k8s.io/geps/gep-5093/ */
  readonly routability: "" | "Cluster";
};

/** Identifies a requested address, with the API's defaults for omitted fields. */
export const requestedAddressKey = ({
  type = "IPAddress",
  value = "",
  routability = "",
}: {
  readonly type?: string;
  readonly value?: string;
  readonly routability?: string;
}): string => `${type} ${value} ${routability}`;

/** How the Envoys are deployed in a cluster. `infra` has the defaults. */
export type ProxyDeployment = {
  readonly kind?: "Deployment" | "DaemonSet";
  readonly network?: "Pod" | "HostPorts" | "Host";
  readonly image?: string;
  /** The names of the Secrets with which the image is pulled. */
  readonly imagePullSecrets?: readonly string[];
  readonly replicas?: number;
  readonly autoscaling?: {
    readonly minReplicas?: number;
    readonly maxReplicas: number;
    readonly targetCPUPercent?: number;
    readonly targetMemoryPercent?: number;
    readonly behavior?: object;
  };
  readonly rollingUpdate?: { readonly maxSurge: number | string; readonly maxUnavailable: number | string };
  readonly disruption?: { readonly maxUnavailable: number };
  /** Quantities as Kubernetes writes them: `100m`, `256Mi`. */
  readonly resources?: {
    readonly requests?: Readonly<Record<string, string>>;
    readonly limits?: Readonly<Record<string, string>>;
  };
  /** Worker threads of an Envoy. */
  readonly concurrency?: number;
  readonly splitRouteTables?: { readonly enabled?: boolean; readonly minHosts?: number };
  /** Environment variables of Envoy, for the code of extensions. */
  readonly env?: Readonly<Record<string, string>>;
  readonly watchContainerMemory?: boolean;
  readonly drainSeconds?: number;
  readonly minReadySeconds?: number;
  readonly logLevel?: string;
  readonly podAnnotations?: Readonly<Record<string, string>>;
  readonly podLabels?: Readonly<Record<string, string>>;
  readonly serviceAccount?: {
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  /** Volumes as in a pod's spec. They may have any source, but only `emptyDir` matters to us. */
  readonly volumes?: readonly { readonly name: string; readonly emptyDir?: object }[];
  /** The mounts of Envoy's container. */
  readonly volumeMounts?: readonly VolumeMount[];
  readonly initContainers?: readonly ExtraContainer[];
  readonly sidecars?: readonly ExtraContainer[];
  readonly patches?: readonly ProxyPatch[];
  readonly service?: {
    readonly labels?: Readonly<Record<string, string>>;
    readonly internalTrafficPolicy?: "Cluster" | "Local";
    readonly trafficDistribution?: string;
    readonly type?: "LoadBalancer" | "NodePort" | "ClusterIP";
    readonly loadBalancerClass?: string;
    readonly loadBalancerSourceRanges?: readonly string[];
    readonly allocateLoadBalancerNodePorts?: boolean;
    readonly nodePorts?: readonly { readonly port: number; readonly protocol?: string; readonly nodePort: number }[];
    /** UDP ports have load balancers of their own. */
    readonly udp?: { readonly annotations?: Readonly<Record<string, string>> };
    readonly externalTrafficPolicy?: "Cluster" | "Local";
    readonly ipFamilyPolicy?: "SingleStack" | "PreferDualStack" | "RequireDualStack";
    /** The IP families of the Service. The first is the primary one. */
    readonly ipFamilies?: readonly ("IPv4" | "IPv6")[];
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly scheduling?: {
    readonly nodeSelector?: Readonly<Record<string, string>>;
    readonly tolerations?: readonly Toleration[];
    /**
     * The pod's `affinity`, as Kubernetes defines it. Like the spread constraints, it is passed on with whatever fields
     * it has.
     */
    readonly affinity?: object;
    readonly topologySpreadConstraints?: readonly {
      readonly topologyKey: string;
      readonly maxSkew: number;
      readonly whenUnsatisfiable: "DoNotSchedule" | "ScheduleAnyway";
      readonly labelSelector?: object;
    }[];
    readonly priorityClassName?: string;
  };
};

type VolumeMount = { readonly name: string; readonly mountPath: string };

type Quantities = Readonly<Record<string, string | number>>;

/** A container as in a pod's spec. The type lists only the fields that we read; the others are passed on. */
export type ExtraContainer = {
  readonly name: string;
  readonly image: string;
  readonly resources?: { readonly requests?: Quantities; readonly limits?: Quantities };
  readonly securityContext?: { readonly runAsUser?: number; readonly privileged?: boolean };
};

/** https://kubernetes.io/docs/concepts/scheduling-eviction/taint-and-toleration/ */
export type Toleration = {
  readonly key?: string;
  readonly operator?: "Equal" | "Exists" | "Gt" | "Lt";
  readonly value?: string;
  readonly effect?: "NoExecute" | "NoSchedule" | "PreferNoSchedule";
  readonly tolerationSeconds?: number;
};

/** The ports on which the pod of a proxy serves readiness, metrics and draining, and the metrics of its agent. */
export const reservedProxyPorts = { management: 19_001, agentMetrics: 19_002 } as const;

/** Where the Envoy of a pod has its bootstrap configuration, its key, its temporary files, and the files of its agent. */
export const reservedProxyFolders = {
  config: "/etc/envoy",
  identity: "/etc/gatewright/identity",
  /** The only folder that Envoy can write to. */
  work: "/tmp",
  agent: "/var/lib/gatewright",
} as const;
