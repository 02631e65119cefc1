// What the comparison with the real Envoy Gateway has shown: test/bench/conversion/README.md.
import assert from "node:assert/strict";
import { objectStates, toReportEntries } from "../../operator/src/migrate/import/report/report.ts";
import { at, find, textAt } from "../bench/conversion/fields.ts";
import { manifest } from "../support/manifest.ts";
import { importDocuments } from "./support/envoy-gateway.ts";

const group = "gateway.envoyproxy.io";
const ofGatewayApi = (kind: string, name: string, spec: object) =>
  manifest(kind, name, { apiVersion: "gateway.networking.k8s.io/v1", spec });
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
  manifest(kind, target, {
    apiVersion: `${group}/v1alpha1`,
    spec: { targetRefs: [{ kind: target === "web" ? "Gateway" : "HTTPRoute", name: target }], ...spec },
  });

function imported(...documents: readonly object[]) {
  const { manifests, notes } = importDocuments([gateway, ...documents], true);
  const lines = notes.map(({ source, topic, verdict, message }) => `${source?.name} ${topic}: ${verdict}, ${message}`);
  const filters = manifests.filter((each) => textAt(each, "kind") === "HTTPFilter");
  const states = objectStates(toReportEntries(notes)).map(
    ({ object, state, differs }) => `${object}: ${differs ? "differs" : state}`,
  );
  return { manifests, filters, states, report: lines.join("\n") };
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
    const secret = manifest("Secret", "keys", { data: { ann: btoa("key") } });
    assert.deepEqual(find(imported(...objects, secret).filters, "hideCredentials"), [true]);
    assert.match(imported(...objects).report, /sanitize: decide, the backend gets the header X-Key/);
  });

  const toBackend = (hostname: string, more: object = {}, ...others: readonly object[]) =>
    imported(
      route("a", { backendRefs: [{ group, kind: "Backend", name: "far" }] }),
      manifest("Backend", "far", {
        apiVersion: `${group}/v1alpha1`,
        spec: { endpoints: [{ fqdn: { hostname, port: 80 } }], ...more },
      }),
      ...others,
    );

  it("takes a name of two labels for a Service if it can be one", () => {
    const namespace = manifest("Namespace", { name: "team-b" });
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

  it("converts the commands of Envoy in the headers of a rule, and names those of a backendRef", () => {
    const modifier = (type: string, name: string, value: string) => ({
      type: `${type}HeaderModifier`,
      [`${type.toLowerCase()}HeaderModifier`]: { set: [{ name, value }] },
    });
    const filters = [modifier("Request", "x-client", "%REQ(host)%"), modifier("Response", "x-share", "5% or 6%")];
    const backendRefs = [{ name: "app", port: 80, filters: [modifier("Response", "x-host", "at %REQ(host)%")] }];
    const { report, filters: made } = imported(route("a", { filters, backendRefs }));
    assert.deepEqual(report.match(/(?<=decide, the header )\S+/g), ["x-host"]);
    assert.deepEqual(find(made, "headerMutation"), [
      { request: { set: [{ name: "x-client", value: "%REQ(host)%" }] } },
    ]);
  });

  it("serves a rule with its own CORS filter beside a policy with cors", () => {
    const filters = [{ type: "CORS", cors: { allowOrigins: ["https://app.example"] } }];
    const cors = { allowOrigins: ["https://*.example"] };
    assert.doesNotMatch(imported(route("a", { filters }), policy("SecurityPolicy", "a", { cors })).report, /blocked/);
  });

  it("blocks a route whose filters would not work together", () => {
    const path = { type: "ReplaceRegexMatch", replaceRegexMatch: { pattern: "^/a", substitution: "/b" } };
    const filters = [
      { type: "URLRewrite", urlRewrite: { path: { type: "ReplaceFullPath", replaceFullPath: "/c" } } },
      { type: "ExtensionRef", extensionRef: { group, kind: "HTTPRouteFilter", name: "regex" } },
    ];
    const regex = manifest("HTTPRouteFilter", "regex", {
      apiVersion: `${group}/v1alpha1`,
      spec: { urlRewrite: { path } },
    });
    assert.match(imported(route("a", { filters }), regex).report, /^a filters: blocked, .* would answer 500/m);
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
      /claim-headers: decide, .* x-user /,
    );
  });
});

describe("import from Envoy Gateway, of objects as the API server stores them", () => {
  const envoyService = { loadBalancerSourceRanges: ["192.0.2.0/24"] };
  const proxy = manifest("EnvoyProxy", "private", {
    apiVersion: `${group}/v1alpha1`,
    spec: { provider: { type: "Kubernetes", kubernetes: { envoyService } } },
  });
  const parametersRef = { group, kind: "EnvoyProxy", name: "private", namespace: "team-a" };
  const classWith = (spec: object) => ofGatewayApi("GatewayClass", "eg", { controllerName: `${group}/c`, ...spec });

  it("ignores the namespace of a GatewayClass", () => {
    const { manifests } = imported(classWith({ parametersRef }), proxy);
    assert.match(JSON.stringify(manifests), /"loadBalancerSourceRanges":\["192\.0\.2\.0\/24"\]/);
  });

  it("drops no settings of a load balancer in silence", () => {
    assert.match(imported(proxy).report, /^web gatewayClassName: blocked, .*EnvoyProxy team-a\/private/m);
    assert.match(imported(classWith({}), proxy).report, /^private kind: decide/m);
    const file = manifest("ConfigMap", "config", {
      data: { "envoy-gateway.yaml": "envoyProxy:\n  provider: {}" },
    });
    assert.match(imported(file).report, /^config envoyProxy: decide/m);
  });

  it("turns an empty passive health check into outlier detection, and names an empty keepalive", () => {
    const spec = { healthCheck: { passive: {} }, tcpKeepalive: {} };
    const { manifests, report } = imported(route("a"), policy("BackendTrafficPolicy", "a", spec));
    assert.deepEqual(find(manifests, "outlierDetection"), [
      { consecutiveErrors: 5, ejectionTime: "30s", maxEjectionPercent: 10 },
    ]);
    assert.match(report, /^a tcpKeepalive: differs/m);
  });

  /** The filters that target the route, whose policy is merged into that of the Gateway. */
  const mergedFilters = (kind: string, above: object, own: object, mergeType = "StrategicMerge") =>
    imported(route("a"), policy(kind, "web", above), policy(kind, "a", { mergeType, ...own }), {
      decisions: [`${kind}/team-a/web/replaced: except`],
    }).filters.filter((each) => textAt(each, "spec", "targetRefs", "kind") === "HTTPRoute");
  const http = (name: string) => ({ http: { backendRefs: [{ name, port: 80 }] } });

  it("lets the defaults of a route's policy win the merge", () => {
    const asking = mergedFilters(
      "SecurityPolicy",
      { extAuth: { failOpen: true, ...http("audit") } },
      { extAuth: http("authz") },
    );
    assert.deepEqual([asking.length, find(asking, "failureModeAllow")], [1, []]);
    const own = { authorization: { rules: [{ action: "Allow", principal: { clientCIDRs: ["10.0.0.0/8"] } }] } };
    assert.equal(mergedFilters("SecurityPolicy", { authorization: { defaultAction: "Allow" } }, own).length, 1);
  });

  it("resolves an inherited reference in the namespace of the policy that states it", () => {
    const listeners = [{ name: "http", port: 80, protocol: "HTTP", allowedRoutes: { namespaces: { from: "All" } } }];
    const inShop = (object: object, more: object = {}) => ({
      ...object,
      metadata: { name: "a", namespace: "shop" },
      ...more,
    });
    const { filters } = imported(
      ofGatewayApi("Gateway", "web", { gatewayClassName: "eg", listeners }),
      inShop(route("a"), { spec: { parentRefs: [{ name: "web", namespace: "team-a" }], rules: [{}] } }),
      policy("SecurityPolicy", "web", { extAuth: http("authz") }),
      inShop(policy("SecurityPolicy", "a", { mergeType: "StrategicMerge", extAuth: { timeout: "1s" } })),
    );
    const own = filters.filter((each) => textAt(each, "metadata", "namespace") === "shop");
    assert.deepEqual(find(own, "backendRef"), [{ name: "authz", namespace: "team-a", port: 80 }]);
  });

  const rule = (requests: number, selector?: object) => ({
    clientSelectors: selector && [selector],
    limit: { requests, unit: "Minute" },
  });
  const local = (...rules: readonly object[]) => ({ rateLimit: { local: { rules } } });

  for (const mergeType of ["StrategicMerge", "JSONMerge"])
    it(`replaces the Gateway's local rule without selectors in a ${mergeType}, and keeps its other rules`, () => {
      const above = local(rule(3), rule(7, { headers: [{ name: "x-user", value: "ann" }] }));
      const own = mergedFilters("BackendTrafficPolicy", above, local(rule(100)), mergeType);
      assert.deepEqual(new Set(find(own, "maxTokens")), new Set([100, 7]));
    });

  it("gives the methods of a rule one count", () => {
    const matchesOf = (...methods: readonly object[]) => {
      const rules = [rule(3, { methods })];
      const { filters } = imported(
        route("a"),
        policy("BackendTrafficPolicy", "a", { rateLimit: { local: { rules }, global: { rules } } }),
      );
      return [find(filters, "stringMatch"), find(filters, "expectMatch")];
    };
    const both = (stringMatch: object, expects: boolean) => [
      [stringMatch, stringMatch],
      [expects, expects],
    ];
    assert.deepEqual(matchesOf({ value: "POST" }, { value: "PUT" }), both({ safeRegex: { regex: "POST|PUT" } }, true));
    assert.deepEqual(matchesOf({ value: "POST" }, { value: "GET", invert: true }), both({ exact: "GET" }, false));
  });

  it("enforces a local rule without selectors despite shadowMode", () => {
    const { filters } = imported(
      route("a"),
      policy("BackendTrafficPolicy", "a", local({ ...rule(3), shadowMode: true })),
    );
    assert.deepEqual(find(filters, "localRateLimit"), [{ requests: 3, per: "1m" }]);
  });

  it("turns a patch for escaped slashes into the setting, and still closes for other patches", () => {
    const patch = (field: string, value: unknown) => ({
      type: "type.googleapis.com/envoy.config.listener.v3.Listener",
      operation: { op: "add", path: `/default_filter_chain/filters/0/typed_config/${field}`, value },
    });
    const withPatches = (...jsonPatches: readonly object[]) =>
      imported(policy("EnvoyPatchPolicy", "web", { targetRef: { kind: "Gateway", name: "web" }, jsonPatches }));
    const slashes = patch("path_with_escaped_slashes_action", "KEEP_UNCHANGED");
    const { manifests, states } = withPatches(slashes);
    assert.deepEqual(
      [find(manifests, "escapedSlashes"), states[0]],
      [["KeepUnchanged"], "EnvoyPatchPolicy team-a/web: differs"],
    );
    assert.equal(withPatches(slashes, patch("http_filters/0", {})).states[0], "EnvoyPatchPolicy team-a/web: blocked");
  });

  it("says so if a route's guard runs after one of the Gateway that it used to precede", () => {
    const reportOf = (above: object, own: object) =>
      imported(
        route("a"),
        policy("SecurityPolicy", "web", above),
        policy("SecurityPolicy", "a", { mergeType: "JSONMerge", ...own }),
      ).report;
    const [login, server] = [{ basicAuth: { users: { name: "a" } } }, { extAuth: http("auth") }];
    assert.match(
      reportOf(login, server),
      /^a order: differs, extAuth runs after basicAuth of SecurityPolicy team-a\/web/m,
    );
    assert.doesNotMatch(reportOf(server, login), / order: /);
  });

  it("counts a request for each global rule of a policy, also if one of them refuses it", () => {
    const limit = (requests: number, more: object = {}) => ({ limit: { requests, unit: "Day" }, ...more });
    const byMethod = { clientSelectors: [{ methods: [{ value: "PUT" }] }] };
    const rules = [limit(1, byMethod), limit(2, { ...byMethod, shadowMode: true }), limit(22)];
    const { filters } = imported(route("a"), policy("BackendTrafficPolicy", "a", { rateLimit: { global: { rules } } }));
    assert.deepEqual(
      filters.map((filter) => find(filter, "requestsPerUnit")),
      [[1, 22], [2]],
    );
  });

  it("names the headers that a replaced login still removes", () => {
    const { report } = imported(
      route("a"),
      policy("SecurityPolicy", "web", { basicAuth: { users: { name: "a" }, forwardUsernameHeader: "x-user" } }),
      policy("SecurityPolicy", "a", {}),
    );
    assert.match(report, /^a skipped-login: differs, .* x-user,/m);
  });

  it("counts no policy as ready that has a field which differs", () => {
    const stateOf = (spec: object) => imported(route("a"), policy("SecurityPolicy", "a", spec)).states.at(-1);
    assert.deepEqual(
      [stateOf({ cors: { allowOrigins: ["https://a.example"] } }), stateOf({ basicAuth: { users: { name: "a" } } })],
      ["differs", "ready"].map((state) => `SecurityPolicy team-a/a: ${state}`),
    );
  });

  it("sends contextExtensions as metadata of the call, if the user says that the server reads them there", () => {
    const withContext = (...contextExtensions: readonly object[]) => ({
      extAuth: { contextExtensions, grpc: http("auth").http },
    });
    const valueRef = { kind: "Secret", name: "auth", key: "tenant" };
    const { filters, states } = imported(
      route("a"),
      policy("SecurityPolicy", "web", withContext({ name: "for", value: "all" }, { name: "Share", value: "5%" })),
      policy("SecurityPolicy", "a", {
        mergeType: "StrategicMerge",
        ...withContext({ name: "for", value: "staff" }, { name: "tenant", type: "ValueRef", valueRef }),
      }),
      { decisions: ["web", "a"].map((name) => `SecurityPolicy/team-a/${name}/extAuth.contextExtensions: metadata`) },
    );
    const own = filters.filter((filter) => textAt(filter, "metadata", "name").startsWith("a-"));
    assert.deepEqual(find(own, "initialMetadata"), [
      { key: "for", value: "staff" },
      { key: "share", value: "5%%" },
      { key: "tenant" },
    ]);
    assert.deepEqual(find(own, "valuesFrom"), [{ field: "grpcService.initialMetadata[2].value", ...valueRef }]);
    assert.ok(states.includes("SecurityPolicy team-a/a: differs"));
  });

  it("counts no policy as ready that an answer keeps closed, or opens", () => {
    const stateAfter = (answer: string, server: object = { grpc: http("auth").http }) =>
      imported(
        route("a"),
        policy("SecurityPolicy", "a", { extAuth: { contextExtensions: [{ name: "for", value: "staff" }], ...server } }),
        { decisions: [`SecurityPolicy/team-a/a/extAuth.contextExtensions: ${answer}`] },
      ).states.at(-1);
    assert.deepEqual(
      [stateAfter("deny"), stateAfter("open"), stateAfter("deny", http("auth"))],
      ["blocked", "differs", "ready"].map((state) => `SecurityPolicy team-a/a: ${state}`),
    );
  });
});
