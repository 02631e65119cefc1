// Valid objects with the fields that the schemas alone do not lead to, since a rule ties them to other fields.
import type { Path } from "@gatewright/crd-types/schema";
import { withValue } from "./fields.ts";
import { healthy } from "./healthy-cluster.ts";
import type { Manifest } from "./manifest.ts";

const backendRef = { name: "server", port: 80 };
const asking = [
  { protocol: "HTTP", http: {} },
  { protocol: "GRPC", grpc: {} },
].map((own) => [{ type: "ExternalAuth", externalAuth: { backendRef, ...own } }]);
const mirroring = [{ percent: 1 }, { fraction: { numerator: 1, denominator: 2 ** 31 - 1 } }].map((own) => [
  { type: "RequestMirror", requestMirror: { backendRef, ...own } },
]);
const redirecting = [
  { type: "ReplaceFullPath", replaceFullPath: "/a" },
  { type: "ReplacePrefixMatch", replacePrefixMatch: "/a" },
].map((path) => [{ type: "RequestRedirect", requestRedirect: { path } }]);
const session = { type: "Cookie", cookie: {}, absoluteTimeout: "1h" };
const validations = [
  { wellKnownCACertificates: "System", subjectAltNames: [{ type: "Hostname", hostname: "a.test" }] },
  {
    caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "ca" }],
    subjectAltNames: [{ type: "URI", uri: "spiffe://a.test/a" }],
  },
].map((own) => ({ hostname: "a.test", ...own }));

const varying = (object: Manifest, path: Path, ...values: readonly unknown[]): readonly Manifest[] =>
  values.map((value) => withValue(object, ["spec", ...path], value));

const ofRoute = (route: Manifest, lists: readonly unknown[]) => [
  ...[[], ["backendRefs", 0]].flatMap((below) => varying(route, ["rules", 0, ...below, "filters"], ...lists)),
  ...varying(route, ["rules", 0, "sessionPersistence"], session),
];

const ofPolicy = Object.entries({
  targetRefs: [{ group: "", name: "tuned" }],
  failover: [{ group: "", ...backendRef }],
  http2: { pingInterval: "1h" },
  healthCheck: { http: { path: "/" }, interval: "1h", timeout: "1s" },
  loadBalancing: { algorithm: "RingHash", hashBy: [{ type: "Header", name: "a" }] },
  loadShedding: { successRate: {} },
  mtls: { callers: [{ type: "SPIFFE", spiffe: "spiffe://a.test/a" }] },
});

/** `route` is an HTTPRoute with one rule and one backend. */
export const furtherBases = (route: Manifest): readonly Manifest[] => [
  ...ofRoute(route, [...asking, ...mirroring]),
  ...varying(route, ["rules", 0], {}, ...redirecting.map((filters) => ({ filters }))),
  ...ofRoute(healthy("GRPCRoute shop/grpc"), mirroring),
  ...["Gateway shop/web", "ListenerSet shop/more"].flatMap((name) =>
    varying(healthy(name), ["listeners", 0, "filters"], ...asking.map((requests) => ({ requests }))),
  ),
  ...varying(healthy("Gateway shop/web"), ["addresses"], [{ type: "Hostname", value: "a.test" }]),
  ...ofPolicy.flatMap(([name, value]) => varying(healthy("ServicePolicy shop/tuned"), [name], value)),
  ...varying(healthy("BackendTLSPolicy shop/pay"), ["validation"], ...validations),
  ...["XBackend shop/pods", "XBackendTrafficPolicy shop/budget"].flatMap((name) =>
    varying(healthy(name), ["sessionPersistence"], session),
  ),
  ...validations.flatMap((validation) =>
    varying(healthy("XBackend shop/pods"), [], {
      type: "ExternalHostname",
      externalHostname: { hostname: "a.test" },
      port: { number: 443 },
      tls: { mode: "ClientAndServer", clientCertificateRef: { name: "cert" }, validation },
    }),
  ),
  ...varying(
    healthy("XTelemetryPolicy shop/traces"),
    ["tracing", "attributes"],
    [{ name: "a", sourceType: "Literal", literalValue: "a" }],
    [{ name: "a", sourceType: "Attribute", attributeKey: "http.route" }],
  ),
  ...varying(healthy("XTelemetryPolicy shop/traces"), ["tracing", "parentBasedSampling"], {
    mode: "Enabled",
    samplingRate: { numerator: 1, denominator: 2 ** 31 - 1 },
  }),
];

const type = "type.googleapis.com/envoy.extensions.filters.http";
const issuer = "https://id.example.com";

export const furtherFilterSpecs: readonly object[] = [
  {
    filter: "envoy.filters.http.basic_auth",
    typedConfig: { "@type": `${type}.basic_auth.v3.BasicAuth` },
    valuesFrom: [{ field: "users.inlineString", name: "secrets", key: ".htpasswd" }],
  },
  {
    filter: "envoy.filters.http.ext_authz",
    typedConfig: { "@type": `${type}.ext_authz.v3.ExtAuthz`, grpcService: {} },
    backendRef,
  },
  { oidc: { issuer, clientID: "shop", backendRef } },
  { jwt: { providers: [{ name: "staff", issuer, backendRef }] } },
  { rbac: { policies: [{ name: "p", principals: [{ spiffeId: "spiffe://a.test/a" }] }] } },
];
