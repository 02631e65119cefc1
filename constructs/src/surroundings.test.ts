import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { HTTPFaultSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/fault/v3/fault_pb";
import { ApiObject, type App, type Chart, Testing } from "cdk8s";
import { Exposure, Findings, Routing, RoutingDiff } from "./assertions.ts";
import * as gw from "./index.ts";
import { chartIn, login, named, printedBy, serve, strictApp } from "./testing/apps.ts";

function createPlatform(except = [gw.Match.prefix("/open")]) {
  const app = strictApp();
  const extensionFilters = { allowed: ["envoy.filters.http.fault"] };
  const settings = new gw.MeshConfig(chartIn(app, "gatewright-system"), "settings", { extensionFilters });
  const edge = chartIn(app, "edge");
  const className = new gw.GatewayClass(edge, "class", { settings });
  const listeners = { http: gw.Listener.http({ port: 8080, admit: ["shop", "edge"] }) };
  const gateway = new gw.Gateway(edge, "web", { ...named("web"), className, listeners });
  new gw.HttpFilter(edge, "login", { targets: [gateway], filter: login, except });
  return { app, edge, gateway };
}

function createTeam(settings: gw.ClusterSettings, namespace = "shop") {
  const app = strictApp(settings);
  const chart = chartIn(app, namespace);
  const delay = { fixed_delay: "1s", percentage: { numerator: 10 } } as const;
  const slow = new gw.HttpFilter(chart, "slow", { filter: gw.FilterConfig.of(HTTPFaultSchema, { delay }) });
  const front = serve(chart, "front");
  const parents = [gw.Gateway.fromName("web", { namespace: "edge" })];
  const site = new gw.HttpRoute(chart, "site", { parents, rules: [{ filters: [slow], backends: [front] }] });
  return { app, chart, front, site };
}

describe("a team's app", () => {
  it("says what it assumes without surroundings", () => {
    const { app } = createTeam({ strict: false });
    assert.match(
      printedBy(app),
      /^warning: .{0,250}add both to the app, or to the setting `surroundings`\) \[NotAllowed\]\n$/,
    );
    const routing = Routing.of(app);
    assert.match(
      routing.request("http://shop.io").alternatives.join(),
      /passes if the settings of the GatewayClass allow/,
    );
    assert.match(
      routing.assumptions.join("\n"),
      /assumed to exist.*Gateway edge\/web[^]*no guards[^]*default settings/,
    );
  });

  const forms: Readonly<Record<string, (platform: ReturnType<typeof createPlatform>) => readonly (string | object)[]>> =
    {
      "an app": ({ app }) => [app],
      manifests: ({ app }) => app.charts.flatMap((chart) => chart.toJson()),
      "a folder": ({ app }) => (app.synth(), [app.outdir]),
    };
  for (const [form, surroundingsOf] of Object.entries(forms))
    it(`takes the platform's objects as ${form}`, () => {
      const { app, front } = createTeam({ surroundings: surroundingsOf(createPlatform()) });
      assert.equal(printedBy(app), "");
      assert.doesNotMatch(app.synthYaml(), /kind: Gateway\n/);
      const routing = Routing.of(app);
      routing.request("http://shop.io:8080/open").expect({ backends: [front] });
      routing.request("http://shop.io:8080/").expect({ status: 401 });
      assert.deepEqual(routing.assumptions, []);
    });

  it("gets the errors that the surroundings reveal, and none of theirs", () => {
    const { app, edge } = createPlatform();
    new gw.HttpRoute(edge, "broken", { parents: [], hostnames: ["No Host"] });
    const findings = Findings.of(createTeam({ surroundings: [app] }, "blog").app);
    assert.deepEqual(
      findings.filter(({ severity }) => severity === "error").map(({ path: at, rule }) => [at, rule]),
      [["blog/site", "NotAllowedByListeners"]],
    );
    assert.match(
      printedBy(createTeam({ surroundings: [app] }).app),
      /^note: .*invalid objects.*edge\/broken \[surroundings\]\n$/,
    );
  });

  it("is told what the surroundings lack, and which route of theirs it displaces", () => {
    const platform = createPlatform();
    const { app, site } = createTeam({ surroundings: [platform.app], strict: false });
    const backends = [gw.Backend.fromServiceName("auth", { namespace: "edge", port: 80 })];
    site.addRule({ matches: [gw.Match.prefix("/auth")], backends });
    assert.match(printedBy(app), /^note: .* assumed to exist and be valid: Service edge\/auth \[surroundings\]\n$/);
    const other = chartIn(platform.app, "shop");
    new gw.HttpRoute(other, "last", {
      ...named("z"),
      parents: [platform.gateway],
      rules: [{ backends: [serve(other, "z")] }],
    });
    assert.match(
      Findings.of(app)[0]?.message ?? "",
      /affects another app's object .*shop\/last.* duplicate of the match/,
    );
  });

  for (const [match, isLost] of [
    [gw.Match.regex("/p/[0-9]+"), false],
    [gw.Match.regex("/p/[0-9]+|/open"), true],
    [gw.Match.regex("/open/[0-9]+"), true],
    [gw.Match.regex("/op.*"), true],
    [gw.Match.regex("/he[a-z]+z"), true],
    [gw.Match.regex("/health[0-9]"), false],
  ] as const)
    it(`is ${isLost ? "warned at its route" : "not warned"} of a lost exception for ${match.path?.value}`, () => {
      const platform = createPlatform([gw.Match.prefix("/open"), gw.Match.exact("/healthz")]).app;
      const { app, site, front } = createTeam({ surroundings: [platform] });
      site.addRule({ matches: [match], filters: [gw.Filter.rewritePath("/page")], backends: [front] });
      const found = Findings.of(app).map(({ path: at, message }) => [at, /exception is ignored/.test(message)]);
      assert.deepEqual(found, isLost ? [["shop/site", true]] : []);
      gw.acknowledge(site, "no-effect");
      assert.deepEqual(Findings.of(app), []);
    });

  it("is warned at the construct that breaks another app's object", () => {
    const platform = createPlatform();
    const backends = [gw.Backend.fromServiceName("front", { port: 81 })];
    const rules = [{ matches: [gw.Match.prefix("/old")], backends }];
    new gw.HttpRoute(chartIn(platform.app, "shop"), "old", { parents: [platform.gateway], rules });
    const { app } = createTeam({ surroundings: [platform.app] });
    const pathsOf = (rule: string) => Findings.of(app).flatMap((each) => (each.rule === rule ? each.path : []));
    assert.deepEqual(pathsOf("BackendNotFound"), ["shop/front"]);
  });

  it("shows in a RoutingDiff that it takes a part of another team's requests", () => {
    const platform = createPlatform();
    const rules = [{ backends: [serve(platform.edge, "pages")] }];
    new gw.HttpRoute(platform.edge, "home", { parents: [platform.gateway], rules });
    const app = strictApp({ surroundings: [platform.app] });
    const shop = chartIn(app, "shop");
    const cart = { matches: [gw.Match.prefix("/cart")], backends: [serve(shop, "carts")] };
    new gw.HttpRoute(shop, "cart", { parents: [platform.gateway], rules: [cart] });
    assert.deepEqual(Findings.of(app), []);
    assert.throws(() => RoutingDiff.between([], app).expectNone("other-namespace"), /\/cart/);
  });

  it("replaces its earlier output among the surroundings, and compares with that output", () => {
    const platform = createPlatform().app;
    const earlier = createTeam({ surroundings: [platform] }).chart.toJson();
    const { app } = createTeam({ surroundings: [platform, ...earlier] });
    assert.deepEqual(Findings.of(app), []);
    RoutingDiff.between(earlier, app).expectNone();
    Exposure.of(app).expectOnlyOpen(["http://*:8080/open"]);
  });

  it("takes a construct of another app as it takes fromName", () => {
    const app = strictApp();
    const shop = chartIn(app, "shop");
    new gw.HttpRoute(shop, "site", {
      parents: [createPlatform().gateway],
      rules: [{ backends: [serve(shop, "front")] }],
    });
    assert.equal(printedBy(app), "");
  });

  it("fails for surroundings that cannot be read", () => {
    const { outdir } = Testing.app();
    const synth = (source: string | object) => () => createTeam({ surroundings: [source] }).app.synthYaml();
    assert.throws(synth(path.join(outdir, "none")), /surroundings: .*none does not exist/);
    assert.throws(synth(outdir), /has no objects/);
    assert.throws(synth({ kind: "Gateway" }), /surroundings\[0\] is not a path/);
    writeFileSync(path.join(outdir, "bad.yaml"), "a: [1\nb: 2");
    assert.throws(synth(outdir), /surroundings: .*bad\.yaml: .*line/);
  });
});

describe("an app that names another team's namespace", () => {
  function exceptRoute(settings: gw.ClusterSettings, namespace = "shop") {
    const app = strictApp(settings);
    const edge = chartIn(app, "edge");
    const gateway = new gw.Gateway(edge, "web", {
      ...named("web"),
      listeners: { http: gw.Listener.http({ admit: ["shop"] }) },
    });
    const except = [{ routes: [{ name: "partners", namespace }] }];
    new gw.HttpFilter(edge, "login", { targets: [gateway], filter: login, except });
    return app;
  }
  const isMissed = (app: App) => Findings.of(app).some(({ message }) => /partners does not exist/.test(message));

  it("assumes that an excepted route exists there, and says so", () => {
    const app = exceptRoute({});
    assert.equal(printedBy(app), "");
    assert.match(Routing.of(app).assumptions.join(), /assumed to exist.*route shop\/partners/);
  });

  it("misses that route if it knows the namespace's routes", () => {
    const apps = [
      exceptRoute({}, "edge"),
      exceptRoute({ isComplete: true }),
      exceptRoute({ surroundings: [createTeam({}).app] }),
    ];
    assert.deepEqual(apps.map(isMissed), [true, true, true]);
  });

  it("can grant a Service or a Secret to it", () => {
    const app = strictApp();
    const catalog = chartIn(app, "catalog");
    const prices = serve(catalog, "prices");
    const grants = [prices, new gw.Secret(catalog, "tls", {})].map((to) => gw.grant({ from: "shop", to }));
    assert.deepEqual(
      grants.map((each) => each.toJson().spec.from),
      ["HTTPRoute", "Gateway"].map((kind) => [{ group: "gateway.networking.k8s.io", kind, namespace: "shop" }]),
    );
    assert.equal(printedBy(app), "");
    assert.throws(() => gw.grant({ from: "catalog", to: prices }), /needs no grant/);
  });
});

describe("an app with the routes of another controller", () => {
  function migrate(settings: gw.ClusterSettings, parentIn: (chart: Chart) => gw.Parent) {
    const app = strictApp(settings);
    const shop = chartIn(app, "shop");
    const strip = new ApiObject(shop, "strip", { apiVersion: "traefik.io/v1alpha1", kind: "Middleware" });
    const [front, old] = [serve(shop, "front"), parentIn(shop)];
    const route = new gw.HttpRoute(shop, "old-site", {
      parents: [old],
      rules: [{ filters: [strip], backends: [front] }],
    });
    const gateway = new gw.Gateway(shop, "web", { listeners: { http: gw.Listener.http() } });
    const site = new gw.HttpRoute(shop, "site", { parents: [gateway], rules: [{ backends: [front] }] });
    return { app, shop, route, site, strip, old };
  }
  const ofClass = (className: string | gw.GatewayClass) => (chart: Chart) =>
    new gw.Gateway(chart, "old", { className, listeners: { http: gw.Listener.http() } });
  const outside = () => gw.Gateway.fromGatewayName("old", { namespace: "edge", listener: "websecure" });
  const declared: Readonly<Record<string, Parameters<typeof migrate>>> = {
    "its class in the app": [
      {},
      (chart) => ofClass(new gw.GatewayClass(chart, "c", { controllerName: "traefik.io/x" }))(chart),
    ],
    otherClasses: [{ otherClasses: ["traefik"] }, ofClass("traefik")],
    otherGateways: [{ otherGateways: ["edge/old"] }, outside],
  };

  for (const [way, given] of Object.entries(declared))
    it(`has only the findings of their schemas, with ${way}`, () => {
      const { app, route, site } = migrate(...given);
      assert.match(printedBy(app), /^note: another controller serves these.*shop\/old-site \[other-controller\]\n$/);
      Routing.of(app).request("http://shop.io").expect({ route: site });
      route.addRule({ matches: [gw.Match.prefix("cart")] });
      assert.throws(() => printedBy(app), /\[shop\/old-site\] .* absolute path/);
    });

  it("has a warning that names the setting, if nothing says who serves them", () => {
    const warned = (parentIn: (chart: Chart) => gw.Parent) => printedBy(migrate({ strict: false }, parentIn).app);
    assert.match(warned(ofClass("traefik")), /Middleware.* add "traefik" to the setting `otherClasses`/);
    assert.match(warned(outside), /Middleware.* add "edge\/old" to the setting `otherGateways`/);
  });

  it("has the errors that hold for every controller, if nothing says who serves them", () => {
    const { app, route } = migrate({ strict: false }, ofClass("internal"));
    route.addRule({ matches: [gw.Match.prefix("/a")], backends: [{ name: "front", port: 81 }] });
    assert.throws(() => printedBy(app), /has no port 81/);
  });

  it("can have a policy of the Gateway API for a kind of that controller, but none of ours", () => {
    function secure(settings: gw.ClusterSettings) {
      const app = strictApp(settings);
      const shop = chartIn(app, "shop");
      const bucket = new ApiObject(shop, "bucket", { apiVersion: "gateway.envoyproxy.io/v1alpha1", kind: "Backend" });
      const targetRefs = [{ group: bucket.apiGroup, kind: "Backend", name: "plain" }];
      const validation = { hostname: "a.io", wellKnownCACertificates: "System" } as const;
      new gw.BackendTlsPolicy(shop, "plain", { spec: { targetRefs, validation } });
      new gw.BackendTlsPolicy(shop, "both", { targets: [serve(shop, "front"), bucket], hostname: "a.io" });
      return { app, shop, bucket };
    }
    const { app, shop, bucket } = secure({ otherClasses: ["eg"] });
    assert.deepEqual(Findings.of(app), []);
    new gw.ServicePolicy(shop, "ours", { targets: [bucket], connectTimeout: "1s" });
    assert.throws(() => app.synthYaml(), /shop\/ours.* needs the kind Service/);
    assert.throws(() => secure({}).app.synthYaml(), /shop\/both.* applies only to Services.*`otherClasses`/);
  });

  it("still finds what does not work on either side", () => {
    const { app, shop, site, strip, old } = migrate({ otherClasses: ["traefik"] }, ofClass("traefik"));
    site.addRule({ matches: [gw.Match.prefix("/a")], filters: [strip] });
    new gw.HttpFilter(shop, "login", { targets: [old], filter: login });
    assert.deepEqual(
      Findings.of(app).map(({ path: at, severity }) => `${at} ${severity}`),
      ["shop/login error", "shop/site error"],
    );
  });
});
