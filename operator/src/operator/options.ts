import type { Logger } from "../core/lib/index.ts";

export type OperatorOptions = {
  readonly version: string;
  readonly kubeconfig?: string;
  readonly context?: string;
  /** The operator's namespace, which is also the root namespace. Default: the pod's or the context's. */
  readonly namespace?: string;
  /** The namespace if neither flag, pod nor context names one. */
  readonly defaultNamespace: string;
  readonly controllerName: string;
  /** A GatewayClass to create at the start, unless it exists. */
  readonly gatewayClass?: string;
  /** With this or `watchNamespaceLabel`, only the chosen namespaces, the operator's and the mesh's are watched. */
  readonly watchNamespaces?: readonly string[];
  readonly watchNamespaceLabel?: { readonly name: string; readonly value: string };
  /** The port of the xDS server. For this and the following ports, 0 picks a free one. */
  readonly adsPort: number;
  /** The DNS name by which proxies reach this operator. Default: its Service's. */
  readonly adsName?: string;
  readonly healthPort: number;
  readonly metricsPort: number;
  /** The port of the admission webhook. If undefined, none is served. */
  readonly webhookPort?: number;
  /** The port of the dashboard. If undefined, none is served. */
  readonly dashboardPort?: number;
  /** Envoys count and time requests by route, unless a MeshConfig says otherwise. */
  readonly routeMetrics?: boolean;
  /** If false, this process writes without holding the Lease. */
  readonly leaderElection: boolean;
  /** The name of the Secret with the CA for mTLS between the operator and its proxies. */
  readonly identitySecret: string;
  /** Where the DaemonSet of the mesh runs. Undefined: nodes get no certificate. */
  readonly meshNamespace?: string;
  /** Envoy's image, unless a MeshConfig sets one. */
  readonly proxyImage?: string;
  /** The image with `gatewright agent`. */
  readonly agentImage?: string;
  /** The registry with copies of `agentImage`, and of `proxyImage` or its default. */
  readonly imageRegistry?: string;
  /** Labels for all objects that the operator creates. */
  readonly commonLabels?: Readonly<Record<string, string>>;
  /**
   * If false, the platform assigns no user IDs to pods. Otherwise the operator infers from its own user ID whether it
   * does.
   */
  readonly assignedUsers?: boolean;
  /** If false, external names may lead to any address. That is for kernels without TCP signatures. */
  readonly addressFence?: boolean;
  /** The folder for downloaded modules. Default: one in the temporary folder. */
  readonly moduleCache?: string;
  readonly discoveryIntervalMs: number;
  /** If false, the operator acts as if the cluster did not serve ClusterTrustBundles. */
  readonly clusterTrustBundles: boolean;
  readonly logger: Logger;
  readonly env: NodeJS.ProcessEnv;
  /** Calls the listener on each termination signal. Returns a function that unsubscribes. */
  readonly onEndRequest: (listener: () => void) => () => void;
  /** Called once, when proxies are served and all statuses are known. */
  readonly onStarted?: () => void;
};

export type OperatorEnd = { readonly kind: "ended" } | { readonly kind: "failed"; readonly message: string };

/** The operator cannot start; the message is for its administrator. */
export class StartError extends Error {
  override readonly name = "StartError";
}
