// How a user asks each implementation for a standby. Each setup has a route of its own, and all share the two Services.
import { type KubernetesObject, namespace, route, services } from "../cluster/objects.ts";
import type { SideName } from "../cluster/sides/side.ts";

export type Setup = {
  readonly side: SideName;
  /** Of its route, and in the results. */
  readonly name: string;
  readonly title: string;
  /** The last one is the route. */
  readonly objects: readonly KubernetesObject[];
  readonly policy: KubernetesObject;
};

const [primary, standby] = services;

const object = (apiVersion: string, kind: string, name: string, spec: object): KubernetesObject => ({
  apiVersion,
  kind,
  metadata: { name, namespace },
  spec,
});

const ours: Setup = {
  side: "ours",
  name: "failover",
  title: "Gatewright",
  objects: [route("failover")],
  policy: object("config.aether.io/v1", "ServicePolicy", primary, {
    targetRefs: [{ name: primary }],
    failover: [{ name: standby, port: 80 }],
  }),
};

const group = "gateway.envoyproxy.io";

function ofEnvoyGateway(name: string, title: string, healthCheck: object): Setup {
  const plain = route(name);
  const backendRefs = [
    { name: primary, port: 80 },
    { group, kind: "Backend", name },
  ];
  const fallback = { type: "KubernetesService", kubernetesService: { name: standby, port: 80 }, fallback: true };
  return {
    side: "envoy-gateway",
    name,
    title,
    objects: [
      object(`${group}/v1alpha1`, "Backend", name, fallback),
      { ...plain, spec: { ...(plain["spec"] as object), rules: [{ backendRefs }] } },
    ],
    policy: object(`${group}/v1alpha1`, "BackendTrafficPolicy", name, {
      targetRefs: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", name }],
      healthCheck: { panicThreshold: 0, ...healthCheck },
      // As in Gatewright: the retries are safe for any method, and reach the standby after three attempts.
      timeout: { tcp: { connectTimeout: "5s" } },
      circuitBreaker: {
        maxConnections: 100_000,
        maxPendingRequests: 100_000,
        maxParallelRequests: 100_000,
        maxParallelRetries: 100_000,
      },
      retry: {
        numRetries: 5,
        numAttemptsPerPriority: 3,
        retryOn: { triggers: ["connect-failure", "refused-stream", "reset-before-request"] },
        perRetry: { backOff: { baseInterval: "1ms", maxInterval: "10ms" } },
      },
    }),
  };
}

/** The values of its task "Failover". */
const passive = {
  baseEjectionTime: "10s",
  interval: "2s",
  maxEjectionPercent: 100,
  consecutive5XxErrors: 1,
  consecutiveGatewayErrors: 0,
  consecutiveLocalOriginFailures: 1,
};

/** The check that Gatewright adds. */
const active = {
  type: "TCP",
  tcp: {},
  interval: "1s",
  timeout: "2s",
  unhealthyThreshold: 2,
  healthyThreshold: 3,
  disableConnectionReuse: true,
};

export const setups: readonly Setup[] = [
  ours,
  ofEnvoyGateway("passive", "Envoy Gateway, passive", { passive }),
  ofEnvoyGateway("active", "Envoy Gateway, passive and active", { passive, active }),
];

/** Of Envoy Gateway's control plane. */
export const withBackends = { extensionApis: { enableBackend: true } };
