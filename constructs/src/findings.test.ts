import assert from "node:assert/strict";
import { mock } from "node:test";
import { ApiObject, Chart, Duration, JsonPatch, Testing } from "cdk8s";
import * as kplus from "cdk8s-plus-28";
import { Findings } from "./assertions.ts";
import * as gw from "./index.ts";

function createShop(settings?: gw.ClusterSettings) {
  const app = Testing.app();
  if (settings) app.node.setContext("gatewright.dev/check", settings);
  const shop = new Chart(app, "shop", { namespace: "shop" });
  const cart = new kplus.Service(shop, "cart", { ports: [{ name: "http", port: 80 }] });
  const parents = [gw.Gateway.fromGatewayName("shared", { namespace: "edge" })];
  const route = (...rules: gw.HttpRule[]) => new gw.HttpRoute(shop, "site", { parents, rules });
  const filter = (config: gw.FilterConfig) => new gw.HttpFilter(shop, "filter", { filter: config });
  return { app, shop, cart, route, filter };
}
type Shop = ReturnType<typeof createShop>;

const oidc = { issuer: "https://id.example.com", clientID: "shop", clientSecretFrom: gw.Secret.fromName("client") };

/** The shop guards one path of a host, and another namespace serves a second path without a guard. */
function shareHost({ app, shop, cart, filter }: Shop, guarded: string, open: string, host = "shop.example.com") {
  const parents = [gw.Gateway.fromName("shared", { namespace: "edge" })];
  const filters = [filter(gw.FilterConfig.basicAuth({ usersFrom: gw.Secret.fromName("users") }))];
  const rules = [
    { matches: [gw.Match.prefix(guarded)], filters, backends: [cart] },
    { matches: [gw.Match.prefix("/public")], backends: [cart] },
  ];
  new gw.HttpRoute(shop, "site", { parents, hostnames: ["shop.example.com"], rules });
  return new gw.HttpRoute(new Chart(app, "blog", { namespace: "blog" }), "posts", {
    parents,
    hostnames: [host],
    rules: [{ matches: [gw.Match.prefix(open)], backends: [gw.Backend.fromServiceName("posts", { port: 80 })] }],
  });
}

const silent: Readonly<Record<string, (shop: Shop) => unknown>> = {
  "another namespace's path beside a guarded one": (shop) => shareHost(shop, "/admin", "/administration"),
  "another namespace's path above a guarded one": (shop) => shareHost(shop, "/admin", "/"),
  "another namespace's path below an open one": (shop) => shareHost(shop, "/", "/public/blog"),
  "another namespace's own host": (shop) => shareHost(shop, "/", "/login", "blog.example.com"),
  "an acknowledged path below a guarded one": (shop) => gw.acknowledge(shareHost(shop, "/", "/blog"), "bypassed-guard"),
  "numbers that cdk8s quotes": ({ shop, route, cart }) => {
    route({ backends: [cart] });
    new gw.ConfigMap(shop, "modes", { data: { a: "017", b: "1e3", c: "yes", d: "0o8" } });
  },
  "a Gateway and Services outside of the app": ({ route }) =>
    route({
      backends: [
        gw.Backend.fromServiceName("pay", { port: 80 }),
        gw.Backend.fromServiceName("cart", { port: 80, namespace: "legacy" }),
        { name: gw.Service.fromName("search"), port: 80 },
      ],
    }),
  "Secrets, filters and CAs outside of the app": ({ shop, cart, route, filter }) => {
    const usersFrom = kplus.Secret.fromSecretName(shop, "users", "users");
    route({
      filters: [filter(gw.FilterConfig.basicAuth({ usersFrom })), gw.HttpFilter.fromName("sso")],
      backends: [cart],
    });
    new gw.BackendTlsPolicy(shop, "tls", {
      targets: [cart],
      hostname: "cart",
      trust: [gw.Trust.clusterTrustBundle("roots")],
    });
  },
  "a class outside of the app, and the Secret of a Certificate by its name": ({ shop }) => {
    new ApiObject(shop, "cert", { apiVersion: "cert-manager.io/v1", kind: "Certificate", spec: { secretName: "tls" } });
    const https = gw.Listener.https({ certificates: [{ name: "tls" }] });
    new gw.Gateway(shop, "web", { className: gw.GatewayClass.fromName("internal"), listeners: { https } });
  },
  "a login with a fixed callback": ({ route, filter, cart }) =>
    route({ filters: [filter(gw.FilterConfig.oidc({ ...oidc, callbackPath: "/callback" }))], backends: [cart] }),
  "seconds that floating point cannot hold": ({ route, cart }) => {
    const timeouts = { request: Duration.seconds(1.1 * 3), backendRequest: Duration.seconds(2.01) };
    const { rules } = route({ backends: [cart], timeouts }).toJson().spec;
    assert.deepEqual(rules[0].timeouts, { request: "3s300ms", backendRequest: "2s10ms" });
  },
  "a backend without a weight beside one that is switched off": ({ route, cart }) =>
    route({ backends: [cart, gw.Backend.fromServiceName("old", { port: 80, weight: 0 })] }),
  "a grant that a route uses": ({ app, shop, route }) => {
    const pay = new kplus.Service(new Chart(app, "bank", { namespace: "bank" }), "pay", { ports: [{ port: 80 }] });
    gw.grant({ from: shop, to: pay });
    route({ backends: [pay] });
  },
  "a rule that refuses everybody": ({ route, filter }) =>
    route({ filters: [filter(gw.FilterConfig.rbac({ action: "DENY", policies: [{ name: "everybody" }] }))] }),
  "rules that answer without a backend": ({ route, filter }) =>
    route(
      { filters: [filter(gw.FilterConfig.directResponse({ status: 204 }))] },
      { matches: [gw.Match.exact("/v1/jobs:run")], filters: [gw.Filter.redirect({ hostname: "a.example" })] },
    ),
};

const warned: Readonly<Record<string, readonly [(shop: Shop) => unknown, rule: string, message: RegExp]>> = {
  "another namespace's open path below a guarded one": [
    (shop) => shareHost(shop, "/", "/login"),
    "bypassed-guard",
    /it takes https?:..shop.example.com.login without a guard from HTTPRoute shop.shop-site-\w+, .*shop-filter/,
  ],
  "text that kubectl reads as a number": [
    ({ shop }) => new gw.ConfigMap(shop, "modes", { data: { mode: "0o17" } }),
    "yaml",
    /kubectl reads it as a number/,
  ],
  "a guard that is attached to nothing": [
    ({ filter }) => filter(gw.FilterConfig.rbac({ policies: [{ name: "all" }] })),
    "no-effect",
    /no route or listener refers to it/,
  ],
  "a grant that nothing uses": [
    ({ app, cart }) => gw.grant({ from: new Chart(app, "blog", { namespace: "blog" }), to: cart }),
    "no-effect",
    /it opens the Service shop-cart-c8\w+ to blog, where nothing refers to it/,
  ],
  "a name that is not declared": [
    ({ route }) => route({ backends: [{ name: "pay", port: 80 }] }),
    "not-among-files",
    /Service shop\/pay does not exist \(if the cluster has it, give Service.fromName\("pay"\) in place of the name\)/,
  ],
  "a construct's id in place of its generated name": [
    ({ route }) => route({ backends: [gw.Backend.fromServiceName("cart", { port: 80 })] }),
    "not-among-files",
    /shop\/cart is the Service shop-cart-c8\w+, in namespace shop; if you mean it, pass the construct/,
  ],
  "a slip in the name of the app's own object": [
    ({ shop, route }) => {
      new kplus.Service(shop, "s", { metadata: { name: "search" }, ports: [{ port: 80 }] });
      route({ backends: [gw.Backend.fromServiceName("saerch", { port: 80 })] });
    },
    "not-among-files",
    /shop\/s is the Service search/,
  ],
  "a Service whose chart has no namespace": [
    ({ app, route }) =>
      route({ backends: [new kplus.Service(new Chart(app, "bare"), "pay", { ports: [{ port: 80 }] })] }),
    "not-among-files",
    /whose chart has no namespace/,
  ],
  "the first of several ports": [
    ({ cart, route }) => {
      route({ backends: [{ ...gw.Backend.fromService(cart), weight: 2 }] });
      cart.bind(9090, { name: "metrics" });
    },
    "several-ports",
    /has the ports 80 \(http\), 9090 \(metrics\), and the first is used/,
  ],
  "a login whose callback has a generated name": [
    ({ route, filter, cart }) => route({ filters: [filter(gw.FilterConfig.oidc(oidc))], backends: [cart] }),
    "generated-name",
    /the path \/oauth2\/shop-filter-c8\w+\/callback has a generated name/,
  ],
  "a star in a prefix": [
    ({ route, cart }) => route({ matches: [gw.Match.prefix("/cart/*")], backends: [cart] }),
    "literal-path",
    /\* is not a wildcard here.*the prefix \/cart matches all paths below it/,
  ],
  "a parameter in a path": [
    ({ route, cart }) => route({ matches: [gw.Match.exact("/users/:id")], backends: [cart] }),
    "literal-path",
    /:id is not a wildcard here.*the regular expression \/users\/\[\^\/\]\+ /,
  ],
  "a backend without a weight beside one with a weight": [
    ({ route, cart }) => route({ backends: [cart, gw.Backend.fromServiceName("canary", { port: 80, weight: 10 })] }),
    "missing-weight",
    /its weight is 1, and gets 9.1% of the requests/,
  ],
  "an expression with the slashes of a RegExp": [
    ({ route, cart }) => route({ matches: [gw.Match.regex(String(/^\/users\/\d+$/))], backends: [cart] }),
    "literal-path",
    /slashes of a JavaScript RegExp/,
  ],
  "a class with a generated name that no Gateway has": [
    ({ shop }) => new gw.GatewayClass(shop, "class"),
    "no-effect",
    /no Gateway of the app has this class/,
  ],
  "a Service that a patch renames": [
    ({ route, cart }) => {
      route({ backends: [cart] });
      ApiObject.of(cart).addJsonPatch(JsonPatch.replace("/metadata/name", "basket"));
    },
    "not-among-files",
    /a patch renames or moves shop\/cart/,
  ],
  "a route without rules": [({ route }) => route(), "no-backend", /the route has no rule with a backend.* 500/],
  "a gRPC route without rules": [
    ({ shop }) => new gw.GrpcRoute(shop, "calls", { parents: [gw.Gateway.fromName("web")] }),
    "no-backend",
    /the route has no rule/,
  ],
  "a rule with only a guard": [
    ({ route, filter }) => route({ filters: [filter(gw.FilterConfig.localRateLimit({ requests: 1 }))] }),
    "no-backend",
    /the rule has no backend, and no filter that answers/,
  ],
  "backends without weight": [
    ({ route, cart }) => route({ backends: [{ name: cart, weight: 0 }] }),
    "no-backend",
    /the weight 0/,
  ],
  "a MeshConfig that nothing refers to": [
    ({ shop }) => new gw.MeshConfig(shop, "settings"),
    "no-effect",
    /nothing in the app refers to it/,
  ],
  "a Certificate for another host": [
    ({ shop }) => {
      const spec = { secretName: "tls", dnsNames: ["*.example.com"] };
      const certificates = [
        new ApiObject(shop, "cert", { apiVersion: "cert-manager.io/v1", kind: "Certificate", spec }),
      ];
      const listener = (hostname: string) => gw.Listener.https({ hostname, certificates });
      new gw.Gateway(shop, "web", { listeners: { shop: listener("shop.example.com"), apex: listener("example.com") } });
    },
    "certificate",
    /is for \*.example.com, so clients of example.com will refuse it/,
  ],
  "a redirect to HTTPS that nothing serves": [
    ({ shop }) =>
      new gw.HttpsRedirect(shop, "redirect", {
        parents: [new gw.Gateway(shop, "web", { listeners: { http: gw.Listener.http() } })],
      }),
    "no-https",
    /no listener of the app serves HTTPS/,
  ],
  "a redirect to another port than that of HTTPS": [
    ({ shop }) => {
      const web = new gw.Gateway(shop, "web");
      web.addListener("https", gw.Listener.https({ port: 8443, certificates: [gw.Secret.fromName("tls")] }));
      new gw.HttpsRedirect(shop, "redirect", { parents: [web.addListener("http", gw.Listener.http())] });
    },
    "no-https",
    /redirects to port 443, but HTTPS is served on 8443; set the redirect's option `port`/,
  ],
  "a prefix for a name that cdk8s generates": [
    ({ shop }) => new gw.ConfigMap(shop, "pages", { metadata: { generateName: "pages-" } }),
    "unused-prefix",
    /no effect, since cdk8s names the object shop-pages-/,
  ],
  "a filter that was removed from the app": [
    ({ shop, cart, route, filter }) => {
      route({ filters: [filter(gw.FilterConfig.compression())], backends: [cart] });
      shop.node.tryRemoveChild("filter");
    },
    "not-among-files",
    /shop\/filter was removed from the app/,
  ],
  "settings on a chart": [
    ({ app }) => new Chart(app, "own").node.setContext("gatewright.dev/check", { strict: true }),
    "no-effect",
    /set it on the app/,
  ],
};

describe("the findings of an app", () => {
  let printed: string[];
  beforeEach(() => {
    printed = [];
    mock.method(process.stderr, "write", (line: string) => printed.push(line));
  });
  afterEach(() => mock.restoreAll());

  for (const [name, write] of Object.entries(silent))
    it(`are none for ${name}`, () => {
      const shop = createShop();
      write(shop);
      shop.app.synthYaml();
      assert.deepEqual(printed, []);
    });

  for (const [name, [write, rule, message]] of Object.entries(warned))
    it(`warn of ${name}`, () => {
      const shop = createShop();
      write(shop);
      const findings = Findings.of(shop.app);
      assert.deepEqual(
        findings.map((each) => [each.severity, each.rule]),
        [["warning", rule]],
        JSON.stringify(findings),
      );
      assert.match(findings[0]?.message ?? "", message);
    });

  it("say which filter to move, if a list cannot run as it is written", () => {
    const { app, shop, filter } = createShop();
    const parents = [new gw.Gateway(shop, "web", { listeners: { http: gw.Listener.http() } })];
    const filters = [
      gw.Filter.redirect({ scheme: "https" }),
      filter(gw.FilterConfig.rbac({ policies: [{ name: "all" }] })),
    ];
    new gw.HttpRoute(shop, "site", { parents, rules: [{ filters }] });
    assert.throws(() => app.synthYaml(), /move HTTPFilter \S+ before RequestRedirect/);
  });

  it("are only warnings in an app of generated constructs, unless it is strict", () => {
    const synth = (settings?: gw.ClusterSettings, port = 99_999) => {
      const { app, shop, cart } = createShop(settings);
      const parentRefs = [gw.Gateway.fromName("web")];
      new gw.api.HttpRoute(shop, "site", {
        spec: { parentRefs, rules: [{ backendRefs: [{ name: cart.name, port }] }] },
      });
      return app.synthYaml();
    };
    synth({}, 80);
    assert.equal(printed.join(""), "");
    assert.match(synth(), /port: 99999/);
    assert.match(printed.join(""), /^warning: \[shop\/site\] spec.rules\[0\].backendRefs\[0\].port: .*65535/);
    assert.throws(() => synth({ strict: true }), /65535/);
  });

  it("fail a strict synthesis until they are acknowledged", () => {
    const { app, shop, route } = createShop({ strict: true });
    const empty = route();
    assert.throws(() => app.synthYaml(), /\[shop\/site\] spec.rules\[0\]: .* \[no-backend\]/);
    assert.equal(Findings.of(shop)[0]?.construct, empty);
    gw.acknowledge(empty, "no-effect");
    assert.throws(() => app.synthYaml(), /no-backend/);
    gw.acknowledge(shop, "no-backend");
    app.synthYaml();
    assert.deepEqual([printed, Findings.of(app)], [[], []]);
  });

  it("can be acknowledged by an annotation, also those that only apps have", () => {
    const { app, route } = createShop({ strict: true });
    const objects = { "no-backend": route(), "bypassed-guard": shareHost(createShop(), "/", "/blog") };
    for (const [rule, object] of Object.entries(objects)) {
      assert.deepEqual(
        Findings.of(object).map((each) => each.rule),
        [rule],
      );
      object.metadata.addAnnotation("gatewright.dev/acknowledge", rule);
      assert.deepEqual(Findings.of(object), []);
    }
    app.synthYaml();
  });

  it("are errors for objects outside of a complete app", () => {
    const { app, route, cart } = createShop({ isComplete: true });
    route({ backends: [cart] });
    assert.throws(() => app.synthYaml(), /Gateway edge\/shared does not exist \[not-among-files\]$/);
  });

  it("lose an error that is acknowledged on one construct, and keep it for the others", () => {
    const { app, shop, route, cart } = createShop();
    const rules = [{ backends: [{ name: cart, port: 81 }] }];
    gw.acknowledge(route(...rules), "BackendNotFound");
    app.synthYaml();
    new gw.HttpRoute(shop, "other", { parents: [gw.Gateway.fromName("web")], rules });
    assert.throws(() => app.synthYaml(), /errors:\n {2}\[shop\/other\] .* has no port 81 \[BackendNotFound\]$/);
  });
});

describe("an HttpFilter with a login", () => {
  it("has the paths that the provider must know", () => {
    const { shop, filter } = createShop();
    const sso = new gw.HttpFilter(shop, "sso", {
      metadata: { name: "sso" },
      filter: gw.FilterConfig.oidc({ ...oidc, logoutPath: "/bye" }),
    });
    assert.deepEqual([sso.callbackPath, sso.logoutPath], ["/oauth2/sso/callback", "/bye"]);
    assert.throws(() => filter(gw.FilterConfig.cache()).callbackPath, /only a filter with oidc/);
  });
});
