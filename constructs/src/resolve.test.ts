import assert from "node:assert/strict";
import { HTTPFaultSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/fault/v3/fault_pb";
import { RBACPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { ApiObject, Chart, Duration, Lazy, Size, Testing } from "cdk8s";
import * as kplus from "cdk8s-plus-28";
import { Findings } from "./assertions.ts";
import * as gw from "./index.ts";

const named = (name: string) => ({ metadata: { name } });

function createShop() {
  const app = Testing.app();
  const shop = new Chart(app, "shop", { namespace: "shop" });
  const other = new Chart(app, "other", { namespace: "other" });
  const gateway = new gw.Gateway(shop, "web", named("web"));
  const http = gateway.addListener("http", gw.Listener.http());
  const cart = new kplus.Service(shop, "cart", { ...named("cart"), ports: [{ port: 8080 }] });
  const users = new kplus.Secret(shop, "users", named("users"));
  const pages = new kplus.ConfigMap(shop, "pages", named("pages"));
  const filterSpec = (filter: gw.HttpFilterOptions["filter"]) =>
    new gw.HttpFilter(shop, "filter", { filter }).toJson().spec;
  const ruleSpec = (rule: gw.HttpRule) =>
    new gw.HttpRoute(shop, "route", { parents: [http], rules: [rule] }).toJson().spec.rules[0];
  const foreign = (apiVersion: string, kind: string, spec: object = {}) =>
    new ApiObject(shop, kind, { apiVersion, kind, ...named("foreign"), spec });
  return { app, shop, other, gateway, http, cart, users, pages, filterSpec, ruleSpec, foreign };
}
type Shop = ReturnType<typeof createShop>;

const filterRef = {
  type: "ExtensionRef",
  extensionRef: { group: "config.aether.io", kind: "HTTPFilter", name: "sso" },
};

const written: Readonly<Record<string, readonly [(shop: Shop) => unknown, unknown]>> = {
  "a Secret in a factory": [
    ({ filterSpec, users }) => filterSpec(gw.FilterConfig.basicAuth({ usersFrom: users })),
    { basicAuth: { usersFrom: { name: "users" } } },
  ],
  "a Secret of another namespace, without a factory": [
    ({ filterSpec, other }) => filterSpec({ apiKeyAuth: { keysFrom: new gw.Secret(other, "keys", named("keys")) } }),
    { apiKeyAuth: { keysFrom: { name: "keys", namespace: "other" } } },
  ],
  "a ConfigMap with its key, where a Secret is the default": [
    ({ filterSpec, pages }) =>
      filterSpec(gw.FilterConfig.jwt({ providers: [{ name: "a", issuer: "b", keysFrom: { name: pages, key: "c" } }] }))
        .jwt.providers[0].keysFrom,
    { kind: "ConfigMap", name: "pages", key: "c" },
  ],
  "the ConfigMap of an error page, which needs no server": [
    ({ filterSpec, pages }) =>
      filterSpec(gw.FilterConfig.errorPages({ statuses: [503], bodyFrom: { name: pages, key: "c" } })),
    { errorPages: { statuses: [503], bodyFrom: { name: "pages", key: "c" } } },
  ],
  "a server and a timeout": [
    ({ filterSpec, cart }) =>
      filterSpec(gw.FilterConfig.forwardAuth({ backendRef: cart, timeout: Duration.millis(1500) })),
    { forwardAuth: { backendRef: { name: "cart", port: 8080 }, timeout: "1s500ms" } },
  ],
  "sizes as a quantity and as bytes": [
    () => [
      gw.FilterConfig.bodyLimit({ maxSize: Size.mebibytes(2) }),
      gw.FilterConfig.compression({ minSize: Size.kibibytes(1) }),
    ],
    [{ bodyLimit: { maxSize: "2Mi" } }, { compression: { minSize: 1024 } }],
  ],
  "seconds, and sizes in a map": [
    ({ shop }) =>
      new gw.MeshConfig(shop, "m", {
        proxy: { drainSeconds: Duration.minutes(1), resources: { limits: { memory: Size.gibibytes(1) } } },
      }).toJson().spec,
    { proxy: { drainSeconds: 60, resources: { limits: { memory: "1Gi" } } } },
  ],
  "defaults of routes, an age and sizes": [
    ({ shop }) =>
      new gw.MeshConfig(shop, "m", {
        routeDefaults: { http: { timeouts: { request: Duration.seconds(30) } } },
        clients: { maxConnectionAge: Duration.minutes(30), http2: { streamWindowSize: Size.mebibytes(1) } },
      }).toJson().spec,
    {
      routeDefaults: { http: { timeouts: { request: "30s" } } },
      clients: { maxConnectionAge: "30m", http2: { streamWindowSize: "1Mi" } },
    },
  ],
  "the other settings of clients, and defaults for gRPC": [
    ({ shop }) =>
      new gw.MeshConfig(shop, "m", {
        routeDefaults: { grpc: { retry: { attempts: 2, backoff: Duration.millis(100) } } },
        clients: {
          tcpMaxConnectionAge: Duration.hours(12),
          bufferSize: Size.kibibytes(64),
          trustedProxies: { addresses: ["10.0.0.0/8"], header: "X-Client", requireHeader: true },
        },
      }).toJson().spec,
    {
      routeDefaults: { grpc: { retry: { attempts: 2, backoff: "100ms" } } },
      clients: {
        tcpMaxConnectionAge: "12h",
        bufferSize: "64Ki",
        trustedProxies: { addresses: ["10.0.0.0/8"], header: "X-Client", requireHeader: true },
      },
    },
  ],
  "the buffer and the windows of a Service": [
    ({ shop, cart }) => {
      const sizes = { bufferSize: Size.kibibytes(64), http2: { connectionWindowSize: Size.mebibytes(8) } };
      const { bufferSize, http2 } = new gw.ServicePolicy(shop, "p", { targets: [cart], ...sizes }).toJson().spec;
      return { bufferSize, http2 };
    },
    { bufferSize: "64Ki", http2: { connectionWindowSize: "8Mi" } },
  ],
  "the places of a token": [
    ({ filterSpec, users }) => {
      const tokenFrom = { headers: [{ name: "X-Token", prefix: "Token " }], cookies: ["id"], queryParameters: ["t"] };
      const providers = [{ name: "a", issuer: "b", keysFrom: { name: users, key: "c" }, tokenFrom }];
      return filterSpec(gw.FilterConfig.jwt({ providers })).jwt.providers[0].tokenFrom;
    },
    { headers: [{ name: "X-Token", prefix: "Token " }], cookies: ["id"], queryParameters: ["t"] },
  ],
  "a Secret with a client ID": [
    ({ filterSpec, users }) =>
      filterSpec(gw.FilterConfig.oidc({ issuer: "https://id.example", clientIDFrom: users })).oidc,
    { issuer: "https://id.example", clientIDFrom: { name: "users" } },
  ],
  "a TCPRoute as a target": [
    ({ shop, gateway, cart }) => {
      const route = new gw.TcpRoute(shop, "db", { ...named("db"), parents: [gateway], backends: [cart] });
      const filter = gw.FilterConfig.rbac({ policies: [{ name: "near", principals: [{ cidr: "10.0.0.0/8" }] }] });
      return new gw.HttpFilter(shop, "near", { filter, targets: [route] }).toJson().spec.targetRefs;
    },
    [{ group: "gateway.networking.k8s.io", kind: "TCPRoute", name: "db" }],
  ],
  "a filter, a weight and a timeout in a rule": [
    ({ ruleSpec, cart }) =>
      ruleSpec({
        filters: [gw.HttpFilter.fromName("sso")],
        backends: [{ name: cart, weight: 9 }],
        timeouts: { request: Duration.seconds(90) },
      }),
    { filters: [filterRef], backendRefs: [{ name: "cart", port: 8080, weight: 9 }], timeouts: { request: "1m30s" } },
  ],
  "a filter of a listener": [
    () => gw.Listener.http({ filters: [gw.HttpFilter.fromName("sso")] }).filters,
    { requests: [filterRef] },
  ],
  "backends of other kinds": [
    ({ ruleSpec, shop }) =>
      ruleSpec({
        backends: [
          new gw.XBackend(shop, "api", { ...named("api"), hostname: "api.example.com", port: 443 }),
          new gw.ServiceImport(shop, "far", { ...named("far"), spec: { type: "ClusterSetIP", ports: [{ port: 81 }] } }),
          new gw.Service(shop, "plain", { ...named("plain"), spec: { ports: [{ port: 82 }] } }),
        ],
      }).backendRefs,
    [
      { group: "gateway.networking.x-k8s.io", kind: "XBackend", name: "api" },
      { group: "multicluster.x-k8s.io", kind: "ServiceImport", name: "far", port: 81 },
      { name: "plain", port: 82 },
    ],
  ],
  "an XBackend where its port is needed": [
    ({ filterSpec, shop }) =>
      filterSpec(
        gw.FilterConfig.forwardAuth({ backendRef: new gw.XBackend(shop, "api", { hostname: "a.example", port: 443 }) }),
      ).forwardAuth.backendRef.port,
    443,
  ],
  "standbys and callers": [
    ({ shop, other, cart, gateway }) =>
      new gw.ServicePolicy(shop, "policy", {
        targets: [{ name: cart, sectionName: "http" }],
        failover: [new kplus.Service(other, "standby", { ...named("standby"), ports: [{ port: 80 }] })],
        mtls: {
          callers: [
            gateway,
            kplus.ServiceAccount.fromServiceAccountName(shop, "sa", "front", { namespaceName: "web" }),
          ],
        },
      }).toJson().spec,
    {
      targetRefs: [{ group: "", kind: "Service", name: "cart", sectionName: "http" }],
      failover: [{ name: "standby", namespace: "other", port: 80 }],
      mtls: {
        callers: [
          { type: "Gateway", gateway: { name: "web" } },
          { type: "ServiceAccount", serviceAccount: { name: "front", namespace: "web" } },
        ],
      },
    },
  ],
  "a class and a bundle, which have no namespace": [
    ({ shop, other, cart, pages }) => {
      const className = new gw.GatewayClass(other, "class", named("big"));
      const bundle = new gw.ClusterTrustBundle(other, "roots", { ...named("roots"), spec: { trustBundle: "" } });
      const trust = [pages, bundle, gw.Trust.clusterTrustBundle(bundle)];
      const policy = new gw.BackendTlsPolicy(shop, "tls", { targets: [cart], hostname: "cart", trust });
      return [
        new gw.Gateway(shop, "big", { className }).toJson().spec.gatewayClassName,
        policy.toJson().spec.validation.caCertificateRefs,
      ];
    },
    [
      "big",
      [
        { group: "", kind: "ConfigMap", name: "pages" },
        ...Array.from({ length: 2 }, () => ({
          group: "certificates.k8s.io",
          kind: "ClusterTrustBundle",
          name: "roots",
        })),
      ],
    ],
  ],
  "the plain spec of a generated construct, also if it is lazy": [
    ({ shop, gateway, cart }) =>
      new gw.UdpRoute(shop, "dns", {
        spec: {
          parentRefs: [{ name: gateway, sectionName: "dns" }],
          rules: Lazy.any({ produce: () => [{ backendRefs: [cart] }] }),
        },
      }).toJson().spec,
    { parentRefs: [{ name: "web", sectionName: "dns" }], rules: [{ backendRefs: [{ name: "cart", port: 8080 }] }] },
  ],
  "a listener as a target": [
    ({ shop, http }) =>
      new gw.api.HttpFilter(shop, "f", { spec: { idleTimeout: "1s", targetRefs: [http] } }).toJson().spec.targetRefs,
    [{ group: "gateway.networking.k8s.io", kind: "Gateway", name: "web", sectionName: "http" }],
  ],
  "the Secrets of other projects' kinds": [
    ({ foreign }) =>
      gw.Listener.https({
        certificates: [
          foreign("cert-manager.io/v1", "Certificate", { secretName: "shop-tls" }),
          foreign("external-secrets.io/v1", "ExternalSecret", { target: { name: "vault-tls" } }),
          foreign("bitnami.com/v1alpha1", "SealedSecret"),
        ],
      }).tls?.certificateRefs?.map(({ name }) => name),
    ["shop-tls", "vault-tls", "foreign"],
  ],
};

const refused: Readonly<Record<string, readonly [(shop: Shop) => unknown, RegExp]>> = {
  "a Deployment as a Service": [
    ({ shop }) => gw.Backend.fromService(new kplus.Deployment(shop, "app"), { port: 80 }),
    /Backend.fromService: needs the kind Service, but shop\/app is of the kind Deployment$/,
  ],
  "a Deployment among the backends": [
    ({ shop, ruleSpec }) => ruleSpec({ backends: [new kplus.Deployment(shop, "app")] }),
    /\[shop\/route\] spec.rules\[0\].backendRefs\[0\]: needs the kind Service, .* but shop\/app is of the kind Deployment$/,
  ],
  "a Secret as a ConfigMap": [
    ({ users }) => gw.Trust.configMap(users),
    /needs the kind ConfigMap, but shop\/users is of the kind Secret/,
  ],
  "a ConfigMap as a Secret": [
    ({ pages }) => gw.FilterConfig.basicAuth({ usersFrom: pages }),
    /FilterConfig.basicAuth: basicAuth.usersFrom: needs the kind Secret, but shop\/pages is of the kind ConfigMap/,
  ],
  "a Service as a certificate": [
    ({ cart }) => gw.Listener.https({ certificates: [cart] }),
    /needs the kind Secret, but shop\/cart/,
  ],
  "a Service as a filter": [
    ({ cart, ruleSpec }) => ruleSpec({ filters: [cart as never] }),
    /spec.rules\[0\].filters\[0\]: needs the kind HTTPFilter, but shop\/cart is of the kind Service/,
  ],
  "another project's Gateway": [
    ({ shop, foreign }) =>
      new gw.HttpRoute(shop, "r", { parents: [foreign("networking.istio.io/v1", "Gateway")] }).toJson(),
    /is of the kind Gateway of networking.istio.io/,
  ],
  "a namespace that the construct is not in": [
    ({ cart, ruleSpec }) => ruleSpec({ backends: [{ name: cart, namespace: "other" }] }),
    /backendRefs\[0\].namespace: the namespace of Service cart is "shop"/,
  ],
  "a Secret that only its own namespace can name": [
    ({ other, users }) =>
      new gw.TrafficExtension(other, "e", { wasm: { url: "oci://a/b", imagePullSecret: users } }).toJson(),
    /spec.wasm.imagePullSecret: Secret users is in namespace shop, and can only be referenced from that namespace/,
  ],
  "a construct where no reference is": [
    ({ cart, ruleSpec }) => ruleSpec({ name: cart as never }),
    /\[shop\/route\] spec.rules\[0\].name: takes no Service \(shop\/cart\)/,
  ],
  "a grant in the wrong direction": [
    ({ cart, gateway }) => gw.grant({ from: cart, to: gateway }),
    /grant: to: needs the kind Service, .* but shop\/web is of the kind Gateway/,
  ],
  "a grant inside of a namespace": [({ shop, cart }) => gw.grant({ from: shop, to: cart }), /needs no grant/],
  "a chart as a backend": [
    ({ shop, ruleSpec }) => ruleSpec({ backends: [shop as never] }),
    /spec.rules\[0\].backendRefs\[0\]: takes no Chart \(shop\)/,
  ],
  "a Size where a duration is": [
    ({ ruleSpec }) => ruleSpec({ timeouts: { request: Size.mebibytes(1) as never } }),
    /spec.rules\[0\].timeouts.request: takes no Size/,
  ],
};

describe("references, durations and sizes", () => {
  for (const [name, [write, expected]] of Object.entries(written))
    it(`take ${name}`, () => assert.deepEqual(write(createShop()), expected));

  for (const [name, [write, message]] of Object.entries(refused))
    it(`refuse ${name}`, () => assert.throws(() => write(createShop()), message));

  it("may name other controllers' kinds if the checks are off", () => {
    const app = Testing.app();
    app.node.setContext("gatewright.dev/check", false);
    const chart = new Chart(app, "shop");
    const middleware = new ApiObject(chart, "m", { apiVersion: "traefik.io/v1alpha1", kind: "Middleware" });
    new gw.HttpRoute(chart, "r", { parents: [], rules: [{ filters: [gw.Filter.extension(middleware)] }] });
    assert.match(app.synthYaml(), /group: traefik.io\n +kind: Middleware/);
  });
});

describe("the plumbing between charts", () => {
  it("grants a Service to the routes of a chart, and to nothing else of it", () => {
    const { app, shop, other, http } = createShop();
    const pay = new kplus.Service(other, "pay", { ...named("pay"), ports: [{ port: 80 }] });
    const grant = gw.grant({ from: shop, to: pay });
    new gw.GrpcRoute(shop, "calls", { parents: [http], rules: [{ backends: [pay] }] });
    assert.deepEqual(Findings.of(app), []);
    assert.deepEqual([grant.chart, grant.toJson().metadata.namespace], [other, "other"]);
    assert.deepEqual(grant.toJson().spec, {
      from: [{ group: "gateway.networking.k8s.io", kind: "GRPCRoute", namespace: "shop" }],
      to: [{ group: "", kind: "Service", name: "pay" }],
    });
    const filter = new gw.HttpFilter(shop, "auth", {
      filter: gw.FilterConfig.forwardAuth({ backendRef: pay }),
      targets: [http],
    });
    assert.throws(() => app.synthYaml(), /\[shop\/auth\].*ReferenceGrant/);
    gw.grant({ from: filter, to: pay });
    assert.deepEqual(Findings.of(app), []);
  });

  it("grants the Secret of a Certificate to a Gateway", () => {
    const { app, other, foreign } = createShop();
    const certificate = foreign("cert-manager.io/v1", "Certificate", { secretName: "shop-tls" });
    new gw.Gateway(other, "edge", { listeners: { https: gw.Listener.https({ certificates: [certificate] }) } });
    assert.deepEqual(gw.grant({ from: other, to: certificate }).toJson().spec, {
      from: [{ group: "gateway.networking.k8s.io", kind: "Gateway", namespace: "other" }],
      to: [{ group: "", kind: "Secret", name: "shop-tls" }],
    });
    assert.deepEqual(Findings.of(app), []);
  });

  it("admits the routes of a chart, and refuses those of others", () => {
    const { app, shop, other, cart } = createShop();
    const listener = new gw.Gateway(other, "edge").addListener("http", gw.Listener.http({ admit: [shop] }));
    new gw.HttpRoute(shop, "site", { parents: [listener], rules: [{ backends: [cart] }] });
    assert.deepEqual(Findings.of(app), []);
    new gw.HttpsRedirect(new Chart(app, "blog", { namespace: "blog" }), "site", { parents: [listener] });
    assert.throws(() => app.synthYaml(), /\[blog\/site\].*accept no HTTPRoute from namespace blog/);
    assert.throws(() => gw.Listener.http({ admit: [new Chart(app, "bare")] }), /the chart bare has no namespace/);
  });

  it("gives a port of a Service an endpoint on this machine", () => {
    const { app, shop } = createShop();
    const ports = [
      { name: "metrics", port: 9090 },
      { name: "http", port: 80 },
    ];
    const service = new kplus.Service(shop, "front", { ...named("front"), ports });
    const local = new Chart(app, "local");
    assert.throws(
      () => new gw.LocalEndpoint(local, "a", { service, port: 3001 }),
      /servicePort .* 9090 \(metrics\), 80 \(http\)/,
    );
    assert.partialDeepStrictEqual(new gw.LocalEndpoint(local, "b", { service, port: 3001, servicePort: 80 }).toJson(), {
      metadata: { namespace: "shop", labels: { "kubernetes.io/service-name": "front" } },
      endpoints: [{ addresses: ["127.0.0.1"] }],
      ports: [{ name: "http", port: 3001 }],
    });
    assert.deepEqual(Findings.of(app), []);
  });
});

describe("FilterConfig", () => {
  it("reads Envoy's JSON, in both spellings, as it reads the values of protobuf-es", () => {
    const expected = gw.FilterConfig.of(HTTPFaultSchema, {
      delay: { faultDelaySecifier: { case: "fixedDelay", value: { seconds: 1n, nanos: 500_000_000 } } },
      abort: { errorType: { case: "httpStatus", value: 503 }, percentage: { numerator: 5, denominator: 1 } },
    });
    const percentage = { numerator: 5, denominator: "TEN_THOUSAND" } as const;
    assert.deepEqual(
      gw.FilterConfig.of(HTTPFaultSchema, { delay: { fixed_delay: "1.5s" }, abort: { http_status: 503, percentage } }),
      expected,
    );
    assert.deepEqual(
      gw.FilterConfig.of(HTTPFaultSchema, {
        delay: { fixedDelay: Duration.millis(1500) },
        abort: { httpStatus: 503, percentage },
      }),
      expected,
    );
    const policies = {
      all: {
        permissions: [{ any: true }],
        principals: [{ not_id: { remote_ip: { address_prefix: "10.0.0.0", prefix_len: 8 } } }],
      },
    };
    assert.match(
      JSON.stringify(gw.FilterConfig.of(RBACPerRouteSchema, { rbac: { rules: { action: "DENY", policies } } })),
      /"prefixLen":8/,
    );
  });

  it("refuses JSON that Envoy would not read", () => {
    assert.throws(() => gw.FilterConfig.of(RBACPerRouteSchema, { rbac: { rules: { action: "DENIED" } } }), /DENIED/);
    assert.throws(() => gw.FilterConfig.of(HTTPFaultSchema, { delay: { fixed_delay: "1m" as never } }), /"1m"/);
  });
});
