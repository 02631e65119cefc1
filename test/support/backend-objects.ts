// XBackends, ServiceImports, InferencePools and what belongs to them, in the namespace team-a.
import { manifest } from "./manifest.ts";

const xGroup = "gateway.networking.x-k8s.io";
const importGroup = "multicluster.x-k8s.io";

export const toXBackend = (name: string) => ({ group: xGroup, kind: "XBackend", name });
export const toImport = (name: string) => ({ group: importGroup, kind: "ServiceImport", name });
export const toService = (name: string) => ({ group: "", kind: "Service", name });

const xbackend = (name: string, spec: object) => manifest("XBackend", name, { apiVersion: `${xGroup}/v1alpha1`, spec });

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
  manifest("Pod", name, { status: { podIP, conditions: [{ type: "Ready", status: ready }] } }, { labels });

export const trafficPolicy = (name: string, target: object, spec: object) =>
  manifest("XBackendTrafficPolicy", name, {
    apiVersion: `${xGroup}/v1alpha1`,
    spec: { targetRefs: [target], ...spec },
  });

/** With the port `http`, 80, and one endpoint. */
export const serviceImport = (name: string, address: string, port: number) => [
  manifest("ServiceImport", name, {
    apiVersion: `${importGroup}/v1beta1`,
    spec: { type: "Headless", ports: [{ name: "http", port: 80 }] },
  }),
  manifest(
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
  manifest("InferencePool", name, {
    spec: {
      selector: { matchLabels: { app: name } },
      targetPorts: ports.map((number) => ({ number })),
      endpointPickerRef: { name: "picker", port: { number: 9002 }, ...picker },
      ...more,
    },
  });

/** With the port 9002, and an endpoint on loopback if `port` is set. */
export const pickerService = (name: string, port?: number, appProtocol?: string) => [
  manifest("Service", name, {
    spec: { ports: [{ name: "grpc", port: 9002, ...(appProtocol && { appProtocol }) }] },
  }),
  manifest(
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

export const httpFilter = (name: string, spec: object) => manifest("HTTPFilter", name, { spec });

/** Refuses requests for `/admin`. */
export const guard = (name: string, targetRefs: readonly object[]) =>
  httpFilter(name, {
    targetRefs,
    rbac: { action: "DENY", policies: [{ name: "admin", permissions: [{ pathPrefix: "/admin" }] }] },
  });

/** For the host `<name>.example.com` of the Gateway `gw`. */
export const routeTo = (name: string, backendRef: object, rule: object = {}, kind = "HTTPRoute") =>
  manifest(kind, name, {
    apiVersion: "gateway.networking.k8s.io/v1",
    spec: {
      parentRefs: [{ name: "gw" }],
      ...(/^(HTTP|GRPC)/.test(kind) && { hostnames: [`${name}.example.com`] }),
      rules: [{ backendRefs: [backendRef], ...rule }],
    },
  });

export const asYaml = (objects: readonly object[]): string =>
  objects.map((each) => JSON.stringify(each)).join("\n---\n");
