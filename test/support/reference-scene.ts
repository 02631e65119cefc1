// Objects that use each kind of reference once, beside the healthy cluster. Each reference finds its object.
import { createPublicKey } from "node:crypto";
import { makeCertificate } from "./certificates.ts";
import { parseDocuments } from "./golden.ts";
import { manifest, type Manifest } from "./manifest.ts";
import { controllerName, rootNamespace } from "./translation.ts";

const { certificate } = makeCertificate({ dnsNames: ["ca.test"], authority: true });

const object = (kind: string, name: string, spec: string, namespace = "shop"): Manifest =>
  manifest(kind, { name, ...(namespace && { namespace }) }, { spec: parseDocuments(`{${spec}}`)[0] });

const app = "{name: guarded, port: 80}";
const parent = "parentRefs: [{name: other, sectionName: http}]";
const entry = (key: string) => `{name: data, key: ${key}}`;
const ca = '[{group: "", kind: ConfigMap, name: ca}]';
const bundle = "{name: 'example.com:signer:a'}";
const gatewayGroup = "group: gateway.networking.k8s.io";
const xGroup = "group: gateway.networking.x-k8s.io";
const meshConfig = "group: config.aether.io, kind: MeshConfig";
const extensionRef = "{type: ExtensionRef, extensionRef: {group: config.aether.io, kind: HTTPFilter, name: deny}}";
const mirror = "{type: RequestMirror, requestMirror: {backendRef: {name: app, port: 80}}}";
const auth = "{type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {name: app, port: 80}, http: {}}}";
const server = "backendRef: {name: app, port: 80}";
const deny = "rbac: {action: DENY, policies: [{name: p, permissions: [{pathPrefix: /no}]}]}";
const script = "inlineCode: 'function envoy_on_request(handle) end'";
const issuer = "issuer: 'https://id.example.com'";
const logged = "[{name: plain, namespace: shop, sectionName: one}]";
const toOther = `targetRefs: [{${gatewayGroup}, kind: Gateway, name: other}]`;

const listener = (name: string, port: number) =>
  `{name: ${name}, port: ${port}, protocol: HTTPS, tls: {certificateRefs: [{name: cert}]}, filters: {requests: [${extensionRef}, ${auth}]}}`;

const route = (kind: string, name: string, rule: string) =>
  object(kind, name, `${parent}, hostnames: [${name}.test], rules: [{name: one, ${rule}}]`);

/** A filter, and a route that it targets. */
const filter = (name: string, spec: string) => [
  object("HTTPFilter", name, `targetRefs: [{kind: HTTPRoute, name: ${name}, sectionName: one}], ${spec}`),
  route("HTTPRoute", name, "backendRefs: [{name: app, port: 80}]"),
];

const filteredRoutes = (kind: string, name: string, filters: string) => [
  route(kind, `${name}-rule`, `filters: [${filters}], backendRefs: [${app}]`),
  route(kind, `${name}-backend`, `backendRefs: [{name: app, port: 80, filters: [${extensionRef}]}]`),
];

const tokenFilter = (service: string, more: string) =>
  object(
    "HTTPFilter",
    `token-for-${service}`,
    `targetRefs: [{name: ${service}}], backendCredential: {oauth2: {tokenEndpoint: 'https://id.example.com/token', clientID: a,
     clientSecretFrom: ${entry("text")}, ${more}}}`,
  );

const secret = (name: string, namespace: string, type: string, entries: Record<string, string>): Manifest =>
  manifest(
    "Secret",
    { name, namespace },
    { type, data: Object.fromEntries(Object.entries(entries).map(([key, text]) => [key, btoa(text)])) },
  );

const pullSecret = (namespace: string) =>
  secret("pull", namespace, "kubernetes.io/dockerconfigjson", { ".dockerconfigjson": '{"auths":{}}' });

const sha256 = "a".repeat(64);
const database = "{url: 'oci://registry.example.com/geo', credentialsSecret: pull}";

export const referenceScene: readonly Manifest[] = [
  manifest("ConfigMap", { name: "ca", namespace: "shop" }, { data: { "ca.crt": certificate } }),
  object(
    "ClusterTrustBundle",
    "example.com:signer:a",
    `signerName: example.com/signer, trustBundle: ${JSON.stringify(certificate)}`,
    "",
  ),
  secret("data", "shop", "Opaque", {
    text: "some-text",
    ca: certificate,
    users: "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=",
    jwks: JSON.stringify({ keys: [createPublicKey(certificate).export({ format: "jwk" })] }),
  }),
  secret("keys", "shop", "Opaque", { ann: "a-long-key-of-a-client" }),
  pullSecret("shop"),
  pullSecret(rootNamespace),
  object(
    "XMesh",
    "mesh",
    `controllerName: ${controllerName}, parametersRef: {${meshConfig}, name: second, namespace: ${rootNamespace}}`,
    "",
  ),
  object(
    "GatewayClass",
    "second",
    `controllerName: ${controllerName}, parametersRef: {${meshConfig}, name: second, namespace: ${rootNamespace}}`,
    "",
  ),
  object(
    "MeshConfig",
    "second",
    `rateLimitService: {name: app, port: 80}, trafficExtensions: {luaNamespaces: [shop], wasmNamespaces: [shop]},
     extensionFilters: {alsoAllowed: [envoy.filters.http.ext_proc]},
     geoIP: {asnDatabase: ${database}, countryDatabase: ${database}},
     modules: {enabled: true, registered: [{name: known, url: 'oci://registry.example.com/known', filterName: a, sha256: ${sha256}, imagePullSecret: pull}]}`,
    rootNamespace,
  ),
  object(
    "MeshConfig",
    "other",
    `telemetry: {accessLog: {collector: {${server}}, exceptRoutes: ${logged}, only: {routes: ${logged}}},
     tracing: {mode: Enabled, provider: {${server}}}, untracedRoutes: ${logged}}`,
  ),
  object(
    "Gateway",
    "other",
    `gatewayClassName: second, infrastructure: {parametersRef: {${meshConfig}, name: other}}, allowedListeners: {namespaces: {from: Same}},
     listeners: [${listener("secure", 443)}, {name: http, port: 80, protocol: HTTP}],
     tls: {backend: {clientCertificateRef: {name: cert}}, frontend: {default: {validation: {caCertificateRefs: ${ca}}},
       perPort: [{port: 443, tls: {validation: {caCertificateRefs: ${ca}}}}]}}`,
  ),
  object(
    "Gateway",
    "bundled",
    `gatewayClassName: second, listeners: [{name: a, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: cert}]}}],
     tls: {frontend: {default: {validation: {clusterTrustBundleRef: ${bundle}}}, perPort: [{port: 443, tls: {validation: {clusterTrustBundleRef: ${bundle}}}}]}}`,
  ),
  object("ListenerSet", "other", `parentRef: {name: other}, listeners: [${listener("set", 444)}]`),
  route("HTTPRoute", "plain", `backendRefs: [${app}]`),
  route("HTTPRoute", "pods", `backendRefs: [{${xGroup}, kind: XBackend, name: pods}]`),
  route("HTTPRoute", "external", `backendRefs: [{${xGroup}, kind: XBackend, name: external}]`),
  route("HTTPRoute", "pool", "backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: pool}]"),
  route(
    "HTTPRoute",
    "imported",
    "backendRefs: [{group: multicluster.x-k8s.io, kind: ServiceImport, name: app, port: 80}]",
  ),
  object(
    "HTTPRoute",
    "meshed",
    `parentRefs: [{group: "", kind: Service, name: app, port: 80}], rules: [{backendRefs: [${app}]}]`,
  ),
  ...filteredRoutes("HTTPRoute", "http", `${extensionRef}, ${mirror}, ${auth}`),
  ...filteredRoutes("GRPCRoute", "grpc", `${extensionRef}, ${mirror}`),
  route("HTTPRoute", "granted", `backendRefs: [{name: app, namespace: ${rootNamespace}, port: 80}]`),
  object(
    "ReferenceGrant",
    "app",
    `from: [{${gatewayGroup}, kind: HTTPRoute, namespace: shop}], to: [{group: "", kind: Service, name: app}]`,
    rootNamespace,
  ),
  {
    ...object("ServiceImport", "app", "type: ClusterSetIP, ports: [{name: http, port: 80}]"),
    apiVersion: "multicluster.x-k8s.io/v1beta1",
  },
  object(
    "InferencePool",
    "pool",
    "selector: {matchLabels: {app: pods}}, targetPorts: [{number: 8080}], endpointPickerRef: {name: app, port: {number: 80}}",
  ),
  object(
    "XBackend",
    "external",
    `type: ExternalHostname, externalHostname: {hostname: c.example.com}, port: {number: 443},
       tls: {mode: ClientAndServer, clientCertificateRef: {name: cert}, validation: {hostname: c.example.com, caCertificateRefs: ${ca}}}`,
  ),
  object(
    "BackendTLSPolicy",
    "by-ca",
    `targetRefs: [{group: "", kind: Service, name: pay, sectionName: http}], validation: {hostname: a.test, caCertificateRefs: ${ca}}`,
  ),
  object(
    "BackendTLSPolicy",
    "by-bundle",
    `targetRefs: [{group: "", kind: Service, name: tuned}], validation: {hostname: a.test, clusterTrustBundleRef: ${bundle}}`,
  ),
  object("ServicePolicy", "standby", "targetRefs: [{name: pay, sectionName: http}], failover: [{name: app, port: 80}]"),
  object("Service", "enrolled", "clusterIP: 10.96.0.2, selector: {app: pods}, ports: [{name: http, port: 80}]"),
  object(
    "ServicePolicy",
    "callers",
    "targetRefs: [{name: enrolled}], mtls: {callers: [{type: Gateway, gateway: {name: other}}, {type: ServiceAccount, serviceAccount: {name: cart}}]}",
  ),
  object("HTTPFilter", "deny", deny),
  object("HTTPFilter", "of-port", `targetRefs: [{name: tuned, sectionName: http}], ${deny}`),
  object("HTTPFilter", "of-mesh", `targetRefs: [{name: tuned}], bodyLimit: {maxSize: 1000}`),
  object(
    "HTTPFilter",
    "of-listener",
    `targetRefs: [{kind: Gateway, name: default, sectionName: http}], ${deny}, except: [{routes: [{name: plain}]}]`,
  ),
  object(
    "HTTPFilter",
    "credential",
    `targetRefs: [{name: pay}], backendCredential: {header: {name: x-token, valueFrom: ${entry("text")}}}`,
  ),
  tokenFilter("tuned", server),
  tokenFilter("enrolled", `caFrom: ${entry("ca")}`),
  ...filter("api-keys", "apiKeyAuth: {keysFrom: {name: keys}}"),
  ...filter("passwords", `basicAuth: {usersFrom: ${entry("users")}}`),
  ...filter("response", `directResponse: {status: 200, bodyFrom: {name: ca, key: ca.crt}}`),
  ...filter("error-server", `errorPages: {statuses: [404], ${server}}`),
  ...filter("error-body", `errorPages: {statuses: [404], bodyFrom: {name: ca, key: ca.crt}}`),
  ...filter("limit", "globalRateLimit: {requests: 1}"),
  ...filter("processor", `externalProcessor: {${server}}`),
  ...filter("forward-auth", `forwardAuth: {${server}}`),
  ...filter(
    "opaque",
    `filter: envoy.filters.http.ext_proc, ${server}, typedConfig: {'@type': type.googleapis.com/envoy.extensions.filters.http.ext_proc.v3.ExternalProcessor}`,
  ),
  ...filter(
    "script",
    `lua: {${script}, backendRefs: [{name: app, port: 80}]}, valuesFrom: [{field: a, name: data, key: text}]`,
  ),
  ...filter("override", "moduleOverride: {name: native}"),
  ...filter(
    "jwt",
    `jwt: {providers: [{name: a, ${issuer}, audiences: [a], keysFrom: ${entry("jwks")}}, {name: b, ${issuer}, audiences: [a], ${server}},
     {name: c, ${issuer}, audiences: [a], caFrom: ${entry("ca")}}]}`,
  ),
  ...filter(
    "login",
    `oidc: {${issuer}, clientIDFrom: ${entry("text")}, clientSecretFrom: ${entry("text")}, caFrom: ${entry("ca")}}`,
  ),
  ...filter("own-login", `oidc: {${issuer}, clientID: a, ${server}}`),
  object(
    "TrafficExtension",
    "script",
    `${toOther}, lua: {${script}}, backendRefs: [{name: app, port: 80}], except: [{routes: [{name: plain}]}], valuesFrom: [{field: a, name: data, key: text}]`,
  ),
  object("TrafficExtension", "of-service", `targetRefs: [{kind: Service, name: app}], lua: {${script}}`),
  object(
    "TrafficExtension",
    "plugin",
    `${toOther}, wasm: {url: 'oci://registry.example.com/plugin', imagePullSecret: pull}`,
  ),
  object("TrafficExtension", "native", `${toOther}, dynamicModule: {name: known}`),
  object(
    "TrafficExtension",
    "fetched",
    `targetRefs: [{${gatewayGroup}, kind: GatewayClass, name: second}], dynamicModule: {url: 'oci://registry.example.com/a', filterName: a, sha256: ${sha256}, imagePullSecret: pull}`,
    rootNamespace,
  ),
  object(
    "EnvoyFilter",
    "patch",
    `${toOther}, configPatches: [{applyTo: HTTP_ROUTE, patch: {operation: MERGE, value: {typed_per_filter_config: {extensions.istio.io/trafficextension/shop.native:
     {'@type': type.googleapis.com/envoy.extensions.filters.http.dynamic_modules.v3.DynamicModuleFilterPerRoute}}}}}]`,
  ),
];
