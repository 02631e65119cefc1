// The `@example` of each generated construct, by its kind. test/docs/doc-examples.long.test.ts compiles them, and names
// the kinds that lack one. `gw.api` is needed where `gw` has a high-level construct of the same name.

export type ConstructExamples = Readonly<Record<string, string>>;

const podSpec = `{ containers: [{ name: "cart", image: "registry.example.com/cart:1.0" }] }`;

const workloadSpec = `{
    selector: { matchLabels: { app: "cart" } },
    template: {
      metadata: { labels: { app: "cart" } },
      spec: ${podSpec},
    },
  }`;

export const constructExamples: ConstructExamples = {
  BackendTLSPolicy: `new gw.api.BackendTlsPolicy(chart, "cart-tls", {
  spec: { targetRefs: [service], validation: { hostname: "cart.example.com", wellKnownCACertificates: "System" } },
});`,
  CertificateSigningRequest: `import { readFileSync } from "node:fs";

new gw.CertificateSigningRequest(chart, "client", {
  spec: {
    signerName: "example.com/clients",
    request: readFileSync("client.csr", "base64"),
    usages: ["digital signature", "client auth"],
  },
});`,
  ClusterTrustBundle: `import { readFileSync } from "node:fs";

new gw.ClusterTrustBundle(chart, "internal-ca", { spec: { trustBundle: readFileSync("ca.crt", "utf8") } });`,
  ConfigMap: `new gw.ConfigMap(chart, "pages", { data: { "503.html": "<h1>We will be back soon</h1>" } });`,
  DaemonSet: `new gw.DaemonSet(chart, "cart", {
  spec: ${workloadSpec},
});`,
  Deployment: `new gw.Deployment(chart, "cart", {
  spec: ${workloadSpec},
});`,
  EndpointSlice: `new gw.EndpointSlice(chart, "cart-addresses", {
  metadata: { labels: { "kubernetes.io/service-name": service.name } },
  addressType: "IPv4",
  ports: [{ port: 8080 }],
  endpoints: [{ addresses: ["10.0.0.7"] }],
});`,
  EnvoyFilter: `// Gives the native module of the TrafficExtension shop/auth another configuration for one route.
const ofRoute = {
  "extensions.istio.io/trafficextension/shop.auth": {
    "@type": "type.googleapis.com/envoy.extensions.filters.http.dynamic_modules.v3.DynamicModuleFilterPerRoute",
    filter_config: { "@type": "type.googleapis.com/google.protobuf.Struct", value: { defaultAction: "allow" } },
  },
};
new gw.EnvoyFilter(chart, "public", {
  spec: {
    configPatches: [
      {
        applyTo: "HTTP_ROUTE",
        match: { context: "GATEWAY", routeConfiguration: { vhost: { route: { name: "shop/cart" } } } },
        patch: { operation: "MERGE", value: { typed_per_filter_config: ofRoute } },
      },
    ],
  },
});`,
  Event: `new gw.Event(chart, "released", {
  involvedObject: { apiVersion: "v1", kind: "Service", namespace: "shop", name: service.name },
  type: "Normal",
  reason: "Released",
  message: "Version 1.0 is live",
});`,
  Gateway: `new gw.api.Gateway(chart, "web", {
  spec: { gatewayClassName: "gatewright", listeners: [{ name: "http", protocol: "HTTP", port: 80 }] },
});`,
  GatewayClass: `new gw.api.GatewayClass(chart, "public", {
  metadata: { name: "public" },
  spec: { controllerName: "gatewright.dev/gateway-controller" },
});`,
  GRPCRoute: `new gw.api.GrpcRoute(chart, "cart", {
  spec: {
    parentRefs: [gateway],
    rules: [{ matches: [{ method: { service: "shop.Cart" } }], backendRefs: [service] }],
  },
});`,
  HorizontalPodAutoscaler: `new gw.HorizontalPodAutoscaler(chart, "cart", {
  spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "cart" }, maxReplicas: 10 },
});`,
  HTTPFilter: `new gw.api.HttpFilter(chart, "limit", {
  spec: { targetRefs: [route], localRateLimit: { requests: 100, per: "1m" } },
});`,
  HTTPRoute: `new gw.api.HttpRoute(chart, "cart", {
  spec: {
    parentRefs: [gateway],
    hostnames: ["shop.example.com"],
    rules: [{ matches: [{ path: { value: "/cart" } }], backendRefs: [service] }],
  },
});`,
  InferencePool: `new gw.InferencePool(chart, "models", {
  spec: {
    selector: { matchLabels: { app: "model-server" } },
    targetPorts: [{ number: 8000 }],
    endpointPickerRef: { name: "picker", port: { number: 9002 } },
  },
});`,
  Lease: `new gw.Lease(chart, "leader", { spec: { leaseDurationSeconds: 15 } });`,
  ListenerSet: `new gw.api.ListenerSet(chart, "listeners", {
  spec: { parentRef: gateway, listeners: [{ name: "shop", protocol: "HTTP", port: 80, hostname: "shop.example.com" }] },
});`,
  MeshConfig: `new gw.api.MeshConfig(chart, "settings", {
  metadata: { name: "settings", namespace: "gatewright-system" },
  spec: { hostOwners: [{ hostname: "shop.example.com", namespaces: ["shop"] }] },
});`,
  Namespace: `new gw.Namespace(chart, "shop", { metadata: { name: "shop", labels: { team: "shop" } } });`,
  Node: `new gw.Node(chart, "edge-1", { metadata: { name: "edge-1", labels: { "example.com/role": "edge" } } });`,
  PersistentVolumeClaim: `new gw.PersistentVolumeClaim(chart, "data", {
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
});`,
  Pod: `new gw.Pod(chart, "cart", { spec: ${podSpec} });`,
  PodDisruptionBudget: `new gw.PodDisruptionBudget(chart, "cart", {
  spec: { selector: { matchLabels: { app: "cart" } }, maxUnavailable: 1 },
});`,
  ReferenceGrant: `new gw.api.ReferenceGrant(chart, "from-edge", {
  spec: { from: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: "edge" }], to: [service] },
});`,
  Secret: `import { readFileSync } from "node:fs";

new gw.Secret(chart, "users", { stringData: { ".htpasswd": readFileSync(".htpasswd", "utf8") } });`,
  Service: `new gw.Service(chart, "cart", {
  spec: { selector: { app: "cart" }, ports: [{ port: 80, targetPort: 8080 }] },
});`,
  ServiceAccount: `new gw.ServiceAccount(chart, "cart", { automountServiceAccountToken: false });`,
  ServiceImport: `new gw.ServiceImport(chart, "cart", { spec: { type: "ClusterSetIP", ports: [{ port: 80 }] } });`,
  ServicePolicy: `new gw.api.ServicePolicy(chart, "cart-health", {
  spec: { targetRefs: [service], healthCheck: { http: { path: "/healthz" } } },
});`,
  TCPRoute: `new gw.api.TcpRoute(chart, "database", {
  spec: { parentRefs: [gateway], rules: [{ backendRefs: [service] }] },
});`,
  TLSRoute: `new gw.api.TlsRoute(chart, "cart", {
  spec: { parentRefs: [gateway], hostnames: ["cart.example.com"], rules: [{ backendRefs: [service] }] },
});`,
  TrafficExtension: `const inlineCode = 'function envoy_on_response(handle) handle:headers():remove("x-debug") end';
new gw.api.TrafficExtension(chart, "hide-debug", { spec: { targetRefs: [gateway], lua: { inlineCode } } });`,
  UDPRoute: `new gw.UdpRoute(chart, "dns", {
  spec: { parentRefs: [gateway], rules: [{ backendRefs: [service] }] },
});`,
  XBackend: `new gw.api.XBackend(chart, "payments", {
  spec: { type: "ExternalHostname", externalHostname: { hostname: "pay.example.com" }, port: { number: 8080 } },
});`,
  XBackendTrafficPolicy: `new gw.api.XBackendTrafficPolicy(chart, "retry-budget", {
  spec: { targetRefs: [service], retryConstraint: { budget: { percent: 20 } } },
});`,
  XMesh: `new gw.XMesh(chart, "mesh", { spec: { controllerName: "gatewright.dev/gateway-controller" } });`,
  XTelemetryPolicy: `new gw.api.XTelemetryPolicy(chart, "traces", {
  spec: {
    targetRefs: [gateway],
    tracing: { mode: "Enabled", provider: { backendRef: { name: "otel-collector", port: 4317 } } },
  },
});`,
};

/** The constructs of the overlay show the field that only they have. */
export const overlayExamples: ConstructExamples = {
  BackendTLSPolicy: `import { BackendTlsPolicy } from "@gatewright/constructs/cluster-trust-bundle-ref";

new BackendTlsPolicy(chart, "cart-tls", {
  spec: {
    targetRefs: [service],
    validation: { hostname: "cart.shop.svc", clusterTrustBundleRef: { name: "internal-ca" } },
  },
});`,
  Gateway: `import { Gateway } from "@gatewright/constructs/cluster-trust-bundle-ref";

new Gateway(chart, "web", {
  spec: {
    gatewayClassName: "gatewright",
    listeners: [{ name: "https", protocol: "HTTPS", port: 443, tls: { certificateRefs: [{ name: "shop-tls" }] } }],
    tls: { frontend: { default: { validation: { clusterTrustBundleRef: { name: "clients" } } } } },
  },
});`,
};
