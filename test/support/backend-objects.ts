// XBackends, ServiceImports, InferencePools and what belongs to them, in the namespace team-a.
import { manifest } from "./manifest.ts";

export const xGroup = "gateway.networking.x-k8s.io";
const importGroup = "multicluster.x-k8s.io";

export const toXBackend = (name: string) => ({ group: xGroup, kind: "XBackend", name });
export const toImport = (name: string) => ({ group: importGroup, kind: "ServiceImport", name });
export const toService = (name: string) => ({ group: "", kind: "Service", name });

const xbackend = (name: string, spec: object) => manifest(`${xGroup}/v1alpha1`, "XBackend", name, { spec });

/** Selects the pods with the label `app: <name>`, unless `more` says otherwise. */
export const podBackend = (name: string, number: number, more: object = {}) =>
  xbackend(name, {
    type: "EndpointSelector",
    endpointSelector: { matchLabels: { app: name } },
    port: { number },
    ...more,
  });

export const hostBackend = (name: string, hostname: string, number: number, more: object = {}) =>
  xbackend(name, { type: "ExternalHostname", externalHostname: { hostname }, port: { number }, ...more });

export const pod = (name: string, labels: object, podIP: string, ready = "True") =>
  manifest("v1", "Pod", name, { status: { podIP, conditions: [{ type: "Ready", status: ready }] } }, { labels });

export const trafficPolicy = (name: string, target: object, spec: object) =>
  manifest(`${xGroup}/v1alpha1`, "XBackendTrafficPolicy", name, { spec: { targetRefs: [target], ...spec } });

/** With the port `http`, 80, and one endpoint. */
export const serviceImport = (name: string, address: string, port: number) => [
  manifest(`${importGroup}/v1beta1`, "ServiceImport", name, {
    spec: { type: "Headless", ports: [{ name: "http", port: 80 }] },
  }),
  manifest(
    "discovery.k8s.io/v1",
    "EndpointSlice",
    `imported-${name}`,
    { addressType: "IPv4", ports: [{ name: "http", port }], endpoints: [{ addresses: [address] }] },
    {
      labels: { "multicluster.kubernetes.io/service-name": name, "multicluster.kubernetes.io/source-cluster": "east" },
    },
  ),
];

export const toPool = (name: string) => ({ group: "inference.networking.k8s.io", kind: "InferencePool", name });

/** Selects the pods with the label `app: <name>`, and asks the Service `picker`, unless `more` says otherwise. */
export const inferencePool = (name: string, ports: readonly number[], picker: object = {}, more: object = {}) =>
  manifest("inference.networking.k8s.io/v1", "InferencePool", name, {
    spec: {
      selector: { matchLabels: { app: name } },
      targetPorts: ports.map((number) => ({ number })),
      endpointPickerRef: { name: "picker", port: { number: 9002 }, ...picker },
      ...more,
    },
  });

/** With the port 9002, and an endpoint on loopback if `port` is set. */
export const pickerService = (name: string, port?: number, appProtocol?: string) => [
  manifest("v1", "Service", name, {
    spec: { ports: [{ name: "grpc", port: 9002, ...(appProtocol && { appProtocol }) }] },
  }),
  manifest(
    "discovery.k8s.io/v1",
    "EndpointSlice",
    name,
    {
      addressType: "IPv4",
      ports: [{ name: "grpc", port: port ?? 9002 }],
      endpoints: port ? [{ addresses: ["127.0.0.1"] }] : [],
    },
    { labels: { "kubernetes.io/service-name": name } },
  ),
];

export const httpFilter = (name: string, spec: object) => manifest("config.aether.io/v1", "HTTPFilter", name, { spec });

/** Refuses requests for `/admin`. */
export const guard = (name: string, targetRefs: readonly object[]) =>
  httpFilter(name, {
    targetRefs,
    rbac: { action: "DENY", policies: [{ name: "admin", permissions: [{ pathPrefix: "/admin" }] }] },
  });

/** For the host `<name>.example.com` of the Gateway `gw`. */
export const routeTo = (name: string, backendRef: object, rule: object = {}, kind = "HTTPRoute") =>
  manifest("gateway.networking.k8s.io/v1", kind, name, {
    spec: {
      parentRefs: [{ name: "gw" }],
      ...(/^(HTTP|GRPC)/.test(kind) && { hostnames: [`${name}.example.com`] }),
      rules: [{ backendRefs: [backendRef], ...rule }],
    },
  });

export const asYaml = (objects: readonly object[]): string =>
  objects.map((each) => JSON.stringify(each)).join("\n---\n");
