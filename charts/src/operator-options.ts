import type {
  Affinity,
  LocalObjectReference,
  PullPolicy,
  ResourceRequirements,
  Toleration,
} from "@gatewright/crd-types/core/v1";

/** How the operator is installed. The values of the Helm chart have the same names. */
export type OperatorOptions = {
  /** The operator's namespace. It is also the root namespace, where MeshConfigs are read. */
  readonly namespace: string;
  readonly image: string;
  /**
   * The number of replicas. Only the leader writes statuses and the objects of Gateways, and all replicas serve
   * proxies.
   */
  readonly replicas: number;
  /** The `controllerName` in GatewayClasses. */
  readonly controllerName: string;
  /** The GatewayClass to create, if any. */
  readonly gatewayClass?: string;
  /**
   * Leaves the GatewayClass out of the chart `Operator`, and has the operator create it unless it exists. Set it for
   * `OperatorRoles` too. Applying the charts then never changes a class that somebody else has edited.
   */
  readonly operatorCreatesClass?: boolean;
  /** With this or `watchNamespaceLabel`, the operator watches only its own namespace and the chosen ones. */
  readonly watchNamespaces?: readonly string[];
  /**
   * The label of the namespaces to watch, as `name=value`. Each of them needs a RoleBinding, which the installer cannot
   * create.
   */
  readonly watchNamespaceLabel?: string;
  /** Envoy's image, unless a MeshConfig sets one. */
  readonly proxyImage?: string;
  readonly imagePullPolicy?: PullPolicy;
  /** Secrets in the operator's namespace, for its own image. Those for Envoy's image are in a MeshConfig. */
  readonly imagePullSecrets?: readonly LocalObjectReference[];
  /** The operator's resources. By default it requests 100m CPU and 256Mi, and is limited to 1Gi of memory. */
  readonly resources?: ResourceRequirements;
  readonly nodeSelector?: Readonly<Record<string, string>>;
  readonly tolerations?: readonly Toleration[];
  readonly affinity?: Affinity;
  /** Annotations for the operator's pods. They replace the chart's own annotations of the same name. */
  readonly podAnnotations?: Readonly<Record<string, string>>;
  readonly priorityClassName?: string;
  /** The operator's log level. Default: `info`. */
  readonly logLevel?: string;
  /** `json` for programs that collect logs; undefined: `text`. */
  readonly logFormat?: string;
  /** Whether the operator serves the DaemonSet of `MeshNodes`. */
  readonly mesh?: boolean;
  /** The image from which nodes copy Envoy. */
  readonly meshEnvoyImage?: string;
  /** The address that backends see in the mesh, `client` or `node`. Undefined: `client`. */
  readonly meshSourceAddress?: string;
  /** The resources of each node's pod. Undefined: 100m CPU and 256Mi requested. */
  readonly meshResources?: ResourceRequirements;
  /** The image of envoyproxy/ratelimit, in the chart `RateLimitService`. */
  readonly rateLimitImage?: string;
  /** The image of the Valkey in which that service keeps its counts. */
  readonly rateLimitStoreImage?: string;
  /**
   * Whether the platform assigns each pod a user ID, as OpenShift does. The pods of `RateLimitService` then set no
   * `runAsUser`.
   */
  readonly assignedUsers?: boolean;
  /** Serves the dashboard, which also needs the chart `OperatorDashboard`. */
  readonly dashboard?: boolean;
  /** Has Envoys count requests by route, for the charts `EnvoyPodMonitor`, `GrafanaDashboards` and `OperatorAlerts`. */
  readonly monitoring?: boolean;
};

export const classDescription = "Envoy, deployed and configured by Gatewright";

export const name = "gatewright";

/** The name of cluster-scoped objects. Operators in different namespaces get different names. */
export const clusterScopedName = ({ namespace }: Pick<OperatorOptions, "namespace">): string =>
  `gatewright-operator-${namespace}`;

export const watchesSomeNamespaces = ({ watchNamespaces = [], watchNamespaceLabel }: OperatorOptions): boolean =>
  watchNamespaces.length > 0 || watchNamespaceLabel !== undefined;

/** The GatewayClass that the operator creates, if any. */
export const classToCreate = ({ gatewayClass, operatorCreatesClass }: OperatorOptions): string | undefined =>
  operatorCreatesClass === true ? gatewayClass : undefined;

export const meshNamespace = ({ namespace }: Pick<OperatorOptions, "namespace">): string => `${namespace}-mesh`;

export const ports = { ads: 18_000, health: 8_081, metrics: 9_090, webhook: 9_443, dashboard: 9_444 } as const;

/** Selects the operator's pods. A Deployment's selector is immutable. */
export const selectorLabels = { "app.kubernetes.io/name": name, "app.kubernetes.io/component": "operator" } as const;

/**
 * The annotation that lets Cluster Autoscaler discard a pod's `emptyDir`. Without it, the pod's node is never removed:
 * https://github.com/kubernetes/autoscaler/blob/master/cluster-autoscaler/FAQ.md#what-types-of-pods-can-prevent-ca-from-removing-a-node
 */
export const safeToEvictAnnotation = (volume: string) => ({
  "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes": volume,
});

/**
 * The labels of the chart's objects. They omit `app.kubernetes.io/managed-by`, by which the operator finds the objects
 * that it has created.
 */
export const labels = { ...selectorLabels, "app.kubernetes.io/part-of": name } as const;
