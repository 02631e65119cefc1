import type { Case } from "./corpus.ts";

const object = (kind: string, spec: object): Case => ({
  kind,
  text: JSON.stringify({ apiVersion: "config.aether.io/v1", kind, metadata: { name: "a", namespace: "b" }, spec }),
});

const container = { name: "a", image: "a", volumeMounts: [{ name: "logs", mountPath: "/logs" }] };
const entry = { name: "a", key: "a" };
const client = { tokenEndpoint: "https://a.example/token", clientID: "a", clientSecretFrom: entry };
const identity = { issuer: "https://a.example" };

/** Objects that keep and break the CEL rules of ServicePolicy, TLS parameters, limits, direct responses, pods and signatures. */
export const edgeCases: readonly Case[] = [
  ...[
    { targetRefs: [{ kind: "Gateway", name: "a" }] },
    { mtls: { callers: [{ type: "Gateway", gateway: { name: "a" } }] } },
    { mtls: { callers: [{ type: "Gateway", serviceAccount: { name: "*" } }] } },
    ...[{}, { callers: [] }, { plaintext: "Allow" }].map((mtls) => ({
      targetRefs: [{ group: "multicluster.x-k8s.io", kind: "ServiceImport", name: "a" }],
      mtls,
    })),
    { loadBalancing: { algorithm: "RingHash" } },
    {
      loadBalancing: {
        algorithm: "RingHash",
        hashBy: [{ type: "Header" }, { type: "Path", name: "a" }, { type: "URL" }],
      },
    },
    { loadBalancing: { algorithm: "Random", slowStart: { window: "0s" } } },
    { loadBalancing: { slowStart: { window: "1m30s" } }, healthCheck: {}, outlierDetection: {} },
    ...[true, false].map((hashAcrossBackends) => ({ loadBalancing: { hashAcrossBackends } })),
    { healthCheck: { http: { path: "/" }, grpc: {}, interval: "0s", timeout: "25h" } },
    { outlierDetection: { ejectionTime: "0s" }, connectTimeout: "25h" },
    { loadShedding: { window: "1500ms" } },
    { loadShedding: { latency: { threshold: "0s" } } },
    { loadShedding: { successRate: {}, window: "25h" } },
    { failover: [{ name: "b" }, { name: "c", port: 80 }, { kind: "XBackend", name: "d" }] },
  ].map((spec) => object("ServicePolicy", { targetRefs: [{ name: "a" }], ...spec })),
  ...[1, 65_536, "65535", "31Ki", "1.5Mi", "2M", "1e6", "70000000m", "2Gi"].flatMap((size) => {
    const sizes = { bufferSize: size, http2: { streamWindowSize: size, connectionWindowSize: size } };
    return [
      object("MeshConfig", { clients: sizes }),
      object("ServicePolicy", { targetRefs: [{ name: "a" }], ...sizes }),
    ];
  }),
  ...["0s", "1s", "2s"].map((request) => {
    const timeouts = { request, backendRequest: "2s" };
    return object("MeshConfig", { routeDefaults: { http: { timeouts }, grpc: { timeouts } } });
  }),
  ...[{}, { clientIDFrom: entry }, { clientID: "a", clientIDFrom: entry }].map((id) =>
    object("HTTPFilter", { oidc: { ...identity, ...id } }),
  ),
  ...[
    { filter: "envoy.filters.http.cors" },
    { valuesFrom: [{ field: "a", ...entry }] },
    { backendRef: { name: "a", port: 80 } },
    { scope: "chain" },
  ].map((more) => object("HTTPFilter", { directResponse: { status: 200 }, ...more })),
  ...[{ minVersion: "1.3" }, { maxVersion: "1.1" }].map((tls) => object("MeshConfig", { clients: { tls } })),
  object("HTTPFilter", { localRateLimit: { requests: 1, perClient: { exempt: ["10.0.0.0/8", "10.0.0"] } } }),
  ...[
    {},
    { header: { valueFrom: entry } },
    { oauth2: { ...client, caFrom: entry, backendRef: { name: "a", port: 80 } } },
  ].map((backendCredential) => object("HTTPFilter", { backendCredential })),
  ...[
    {},
    { bodyFrom: { name: "a", key: "a" }, contentType: "text/plain" },
    { bodyFrom: { name: "a", key: "a" }, path: "/a" },
    { backendRef: { name: "a", port: 80 }, contentType: "text/plain" },
  ].map((source) => object("HTTPFilter", { errorPages: { statuses: [404], ...source } })),
  ...[{ body: "a" }, { body: "a", bodyFrom: { name: "a", key: "a" } }].map((body) =>
    object("HTTPFilter", { directResponse: { status: 200, ...body } }),
  ),
  ...[
    { autoscaling: { minReplicas: 3, maxReplicas: 2 } },
    { rollingUpdate: { maxSurge: "25%", maxUnavailable: 0 } },
    { rollingUpdate: { maxSurge: "0%", maxUnavailable: 0 } },
    { rollingUpdate: { maxSurge: -1, maxUnavailable: 1 } },
    { volumes: [{ name: "logs", emptyDir: {} }], volumeMounts: container.volumeMounts, sidecars: [container] },
    { volumes: [{ name: "gatewright-logs", emptyDir: {} }, { name: "nothing" }] },
    { volumeMounts: container.volumeMounts, sidecars: [container], initContainers: [container] },
  ].map((proxy) => object("MeshConfig", { proxy })),
  ...[{}, { identities: [identity] }, { identities: [{ ...identity, subject: "a" }] }].map((signatures) =>
    object("MeshConfig", { modules: { signatures } }),
  ),
  ...[
    { accessLog: { only: { errors: false } } },
    ...["Attribute", "Header", "Literal"].map((sourceType) => ({
      tracing: { mode: "Disabled", attributes: [{ name: "a", sourceType }] },
    })),
  ].map((telemetry) => object("MeshConfig", { telemetry })),
];
