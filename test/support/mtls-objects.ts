// Objects for tests of mTLS without a network: the mesh, the Gateway shop/edge, and Services and pods of `shop`.
import { controllerName, rootNamespace } from "./translation.ts";

const gatewayApi = "gateway.networking.k8s.io/v1";

export const mesh = (settings = "{ enabled: true }") => `
apiVersion: ${gatewayApi}
kind: GatewayClass
metadata: { name: ours }
spec:
  controllerName: ${controllerName}
  parametersRef: { group: config.aether.io, kind: MeshConfig, namespace: ${rootNamespace}, name: ours }
---
{ apiVersion: config.aether.io/v1, kind: MeshConfig, metadata: { namespace: ${rootNamespace}, name: ours }, spec: { mesh: ${settings} } }
`;

const inShop = (apiVersion: string, kind: string, name: string, rest: string, metadata = "") =>
  `\n{ apiVersion: ${apiVersion}, kind: ${kind}, metadata: { namespace: shop, name: ${name}${metadata} }, ${rest} }\n`;

export const edge = inShop(
  gatewayApi,
  "Gateway",
  "edge",
  "spec: { gatewayClassName: ours, listeners: [{ name: web, port: 80, protocol: HTTP }, { name: raw, port: 81, protocol: TCP }] }",
);

/** With the ports `http` (80 to 8080) and `postgres` (5432). */
export const service = (name: string, spec = `clusterIP: 10.96.0.${name.length}, selector: { app: ${name} }`) =>
  inShop(
    "v1",
    "Service",
    name,
    `spec: { ${spec}, ports: [{ name: http, port: 80, targetPort: 8080 }, { name: postgres, port: 5432 }] }`,
  );

export const slice = (name: string) =>
  inShop(
    "discovery.k8s.io/v1",
    "EndpointSlice",
    name,
    "addressType: IPv4, ports: [{ name: http, port: 8080 }, { name: postgres, port: 5432 }], endpoints: [{ addresses: [10.1.0.1] }]",
    `, labels: { kubernetes.io/service-name: ${name} }`,
  );

/** Its name is also its ServiceAccount and its label `app`. */
export const pod = (name: string, node: string, address: string, spec = "") =>
  inShop(
    "v1",
    "Pod",
    name,
    `spec: { nodeName: ${node}, serviceAccountName: ${name}, containers: [{ name: main }]${spec} }, status: { podIP: ${address} }`,
    `, labels: { app: ${name} }`,
  );

export const policy = (name: string, spec: string, year = 2020) =>
  inShop(
    "config.aether.io/v1",
    "ServicePolicy",
    name,
    `spec: { ${spec} }`,
    `, creationTimestamp: "${year}-01-01T00:00:00Z"`,
  );

export const enrol = (name: string, mtls = "{}") => policy(name, `targetRefs: [{ name: ${name} }], mtls: ${mtls}`);

/** Refuses `/admin`. */
export const guard = (...services: readonly string[]) =>
  inShop(
    "config.aether.io/v1",
    "HTTPFilter",
    "guard",
    `spec: { targetRefs: [${services.map((name) => `{ name: ${name} }`).join()}],
      rbac: { action: DENY, policies: [{ name: admin, permissions: [{ pathPrefix: /admin }] }] } }`,
  );

export const route = (rule: string, parent = "{ name: edge }", kind = "HTTPRoute") =>
  inShop(gatewayApi, kind, "app", `spec: { parentRefs: [${parent}], rules: [${rule}] }`);

export const toCart = "{ backendRefs: [{ name: cart, port: 80 }] }";

export const toImport = "{ group: multicluster.x-k8s.io, kind: ServiceImport, name: cart, port: 80 }";

/** The import of `cart`, with an endpoint in another cluster. */
export const imported = [
  inShop(
    "multicluster.x-k8s.io/v1beta1",
    "ServiceImport",
    "cart",
    "spec: { type: ClusterSetIP, ports: [{ name: http, port: 80 }] }",
  ),
  inShop(
    "discovery.k8s.io/v1",
    "EndpointSlice",
    "imported",
    "addressType: IPv4, ports: [{ name: http, port: 8080 }], endpoints: [{ addresses: [10.2.0.1] }]",
    ", labels: { multicluster.kubernetes.io/service-name: cart }",
  ),
].join("---");

export const enrolImport = policy("import", `targetRefs: [${toImport.replace(", port: 80", "")}], mtls: {}`);
