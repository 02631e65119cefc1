// What the comparison with the real Envoy Gateway has shown: docs/contributing/conversion.md.
import assert from "node:assert/strict";
import { at, find, textAt } from "../bench/conversion/fields.ts";
import { manifest } from "../support/manifest.ts";
import { importDocuments } from "./support/envoy-gateway.ts";

const group = "gateway.envoyproxy.io";
const ofGatewayApi = (kind: string, name: string, spec: object) =>
  manifest("gateway.networking.k8s.io/v1", kind, name, { spec });
const gateway = ofGatewayApi("Gateway", "web", {
  gatewayClassName: "eg",
  listeners: [{ name: "http", port: 80, protocol: "HTTP" }],
});
const route = (name: string, rule: object = {}) =>
  ofGatewayApi("HTTPRoute", name, {
    parentRefs: [{ name: "web" }],
    rules: [{ matches: [{ path: { value: `/${name}` } }], backendRefs: [{ name: "app", port: 80 }], ...rule }],
  });
const policy = (kind: string, target: string, spec: object) =>
  manifest(`${group}/v1alpha1`, kind, target, {
    spec: { targetRefs: [{ kind: target === "web" ? "Gateway" : "HTTPRoute", name: target }], ...spec },
  });

function imported(...documents: readonly object[]) {
  const { manifests, notes } = importDocuments([gateway, ...documents], true);
  const lines = notes.map(({ source, topic, verdict, message }) => `${source?.name} ${topic}: ${verdict}, ${message}`);
  const filters = manifests.filter((each) => textAt(each, "kind") === "HTTPFilter");
  return { manifests, filters, report: lines.join("\n") };
}

describe("import from Envoy Gateway, where the answers would differ", () => {
  const limit = (scope: string, user: string) => ({
    rateLimit: {
      [scope]: {
        rules: [
          { clientSelectors: [{ headers: [{ name: "x-user", value: user }] }], limit: { requests: 3, unit: "Hour" } },
        ],
      },
    },
  });
  for (const scope of ["local", "global"]) {
    const limits = (mergeType: string) =>
      imported(
        route("a"),
        policy("BackendTrafficPolicy", "web", limit(scope, "ann")),
        policy("BackendTrafficPolicy", "a", { mergeType, ...limit(scope, "bob") }),
        { decisions: ["BackendTrafficPolicy/team-a/web/replaced: except"] },
      ).filters;

    it(`keeps the Gateway's ${scope} limit for a route after a strategic merge, but not after a JSON merge`, () => {
      assert.deepEqual(find(limits("StrategicMerge"), "exact").map(String).toSorted(), ["ann", "bob"]);
      assert.equal(find(limits("StrategicMerge"), "except").length, 0);
      assert.equal(find(limits("JSONMerge"), "except").length, 1);
    });

    it(`lets a ${scope} limit send Retry-After`, () => {
      assert.deepEqual(find(limits("StrategicMerge"), "enableRetryAfterHeader"), [true, true]);
    });
  }

  it("keeps an API key from the backend, or asks if the input lacks its Secret", () => {
    const apiKeyAuth = { credentialRefs: [{ name: "keys" }], extractFrom: [{ headers: ["X-Key"] }], sanitize: true };
    const objects = [route("a"), policy("SecurityPolicy", "a", { apiKeyAuth })];
    const secret = manifest("v1", "Secret", "keys", { data: { ann: btoa("key") } });
    assert.deepEqual(find(imported(...objects, secret).filters, "hideCredentials"), [true]);
    assert.match(imported(...objects).report, /sanitize: decide, the backend gets the header X-Key/);
  });

  const toBackend = (hostname: string, more: object = {}, ...others: readonly object[]) =>
    imported(
      route("a", { backendRefs: [{ group, kind: "Backend", name: "far" }] }),
      manifest(`${group}/v1alpha1`, "Backend", "far", {
        spec: { endpoints: [{ fqdn: { hostname, port: 80 } }], ...more },
      }),
      ...others,
    );

  it("takes a name of two labels for a Service if it can be one", () => {
    const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name: "team-b" } };
    const results = [toBackend("app.team-a"), toBackend("app.team-b", {}, namespace), toBackend("example.com")];
    assert.deepEqual(
      results.map(({ manifests }) => textAt(at(manifests, "spec", "rules", "backendRefs"), "name")),
      ["app", "app", "far--backend"],
    );
  });

  it("says that a Service of the cluster does not get the protocol of its Backend", () => {
    const h2c = { appProtocols: [`${group}/h2c`] };
    assert.match(toBackend("app.team-a.svc", h2c).report, /appProtocols\[\]: decide, .*Service team-a\/app/);
    assert.deepEqual(find(toBackend("example.com", h2c).manifests, "appProtocol"), ["kubernetes.io/h2c"]);
  });

  it("gives a ClusterTrustBundle its group, or asks for that in a policy that stays", () => {
    const caCertificateRefs = [{ group: "", kind: "ClusterTrustBundle", name: "ca" }];
    const { manifests } = toBackend("example.com", { tls: { caCertificateRefs } });
    assert.equal(textAt(find(manifests, "caCertificateRefs"), "group"), "certificates.k8s.io");
    const own = ofGatewayApi("BackendTLSPolicy", "tls", { validation: { caCertificateRefs } });
    assert.match(imported(route("a"), own).report, /^tls validation\S+group: decide, .*certificates\.k8s\.io$/m);
  });

  it("names each header whose value has a command of Envoy", () => {
    const modifier = (type: string, name: string, value: string) => ({
      type: `${type}HeaderModifier`,
      [`${type.toLowerCase()}HeaderModifier`]: { set: [{ name, value }] },
    });
    const filters = [
      modifier("Request", "x-client", "%TLS_JA3_FINGERPRINT%"),
      modifier("Response", "x-share", "5% or 6%"),
    ];
    const backendRefs = [{ name: "app", port: 80, filters: [modifier("Response", "x-host", "at %REQ(host)%")] }];
    const { report } = imported(route("a", { filters, backendRefs }));
    assert.deepEqual(report.match(/(?<=decide, the header )\S+/g), ["x-client", "x-host"]);
  });

  it("names a route whose Service gets the settings of another route's policy", () => {
    const { report } = imported(
      route("a"),
      route("b"),
      policy("BackendTrafficPolicy", "a", { loadBalancer: { type: "Random" } }),
    );
    assert.deepEqual(report.match(/^\w+(?= service-settings)/gm), ["b"]);
  });

  it("says that clients can send the header of a claim to other routes", () => {
    const provider = { name: "p", issuer: "https://id.example", remoteJWKS: { uri: "https://id.example/keys" } };
    const jwt = { providers: [{ ...provider, claimToHeaders: [{ claim: "sub", header: "x-user" }] }] };
    assert.match(
      imported(route("a"), policy("SecurityPolicy", "a", { jwt })).report,
      /claim-headers: differs, .* x-user /,
    );
  });
});
