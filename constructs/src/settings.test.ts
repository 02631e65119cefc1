import assert from "node:assert/strict";
import { ApiObject, Chart, Testing } from "cdk8s";
import { Exposure, Findings, Routing, RoutingDiff } from "./assertions.ts";
import * as gw from "./index.ts";
import { chartIn, login, named, printedBy, serve, strictApp } from "./testing/apps.ts";

function fillStage(chart: Chart, isGuarded = false) {
  new ApiObject(chart, "pods", { apiVersion: "apps/v1", kind: "Deployment", ...named("front") });
  const gateway = new gw.Gateway(chart, "web", { ...named("web"), listeners: { http: gw.Listener.http() } });
  const front = serve(chart, "front");
  const site = new gw.HttpRoute(chart, "site", {
    ...named("site"),
    parents: [gateway],
    rules: [{ backends: [front] }],
  });
  if (isGuarded) new gw.HttpFilter(chart, "login", { targets: [site], filter: login });
  return { chart, front, site };
}

function createStages() {
  const app = strictApp();
  const staging = chartIn(app, "shop", "staging");
  staging.node.setContext("gatewright.dev/cluster", "staging");
  const stages = { staging: fillStage(staging, true), production: fillStage(chartIn(app, "shop", "production")) };
  gw.setCluster(stages.production.chart, "production");
  return { app, ...stages };
}

describe("the option `defaults`", () => {
  const defaults: object = { defaults: "0.8" };
  const spec = { controllerName: "gatewright.dev/gateway-controller" };
  const synth = (settings: object, ofClass: object) => {
    const app = strictApp(settings);
    new gw.GatewayClass(chartIn(app, "shop"), "class", { ...named("edge"), ...ofClass });
    return app.synthYaml();
  };

  it("is refused as a setting and by a class, also beside a plain spec", () => {
    assert.throws(() => synth(defaults, {}), /gatewright.dev\/check: unknown option defaults/);
    assert.throws(() => synth({}, defaults), /shop\/class: unknown option defaults/);
    assert.throws(() => synth({ strict: false }, { ...defaults, spec }), /defaults/);
  });
});

describe("an app for several clusters", () => {
  it("fails with the way to name them, if it names none", () => {
    const app = Testing.app();
    for (const id of ["staging", "production"]) fillStage(chartIn(app, "shop", id));
    assert.throws(
      () => app.synthYaml(),
      /\[production\/pods\] duplicate of the object in staging\/pods \(.*setCluster/,
    );
  });

  it("synthesizes, and still finds a duplicate within one cluster", () => {
    const { app } = createStages();
    assert.equal(printedBy(app), "");
    serve(gw.setCluster(chartIn(app, "shop", "more"), "staging"), "front");
    assert.deepEqual(
      Findings.of(app).map(({ path, rule }) => [path, rule]),
      [["more/front", "duplicate-object"]],
    );
  });

  it("has the assertions for each cluster, and compares two", () => {
    const { app, staging, production } = createStages();
    Routing.of(staging.chart).request("http://shop.io").expect({ route: staging.site, status: 401 });
    const request = Routing.of(production.site)
      .request("http://shop.io")
      .expect({ backends: [production.front] });
    assert.throws(() => request.expect({ backends: [staging.front] }), /of another cluster/);
    Exposure.of(staging.chart).expectOnlyOpen([]);
    assert.deepEqual(RoutingDiff.between(staging.chart, production.chart).kinds.slice(0, 1), ["lost-guard"]);
    assert.throws(() => Routing.of(app), /has the clusters staging, production; pass a chart/);
  });

  it("gives each cluster the objects that name none, and says where they fail", () => {
    const { app, staging } = createStages();
    const common = chartIn(app, "shop", "common");
    const zip = new gw.HttpFilter(common, "zip", { filter: gw.FilterConfig.compression() });
    staging.site.addRule({ matches: [gw.Match.prefix("/big")], filters: [zip], backends: [staging.front] });
    const rules = [{ backends: [serve(staging.chart, "debug")] }];
    new gw.HttpRoute(common, "debug", { parents: [gw.Gateway.fromName("web")], hostnames: ["debug.io"], rules });
    assert.deepEqual(
      Findings.of(app).map(({ message }) => message),
      ["in the cluster production: Service shop/debug does not exist (staging/debug goes only to the cluster staging)"],
    );
  });

  it("has settings for each cluster", () => {
    const app = Testing.app();
    const [lax, strict, off] = ["lax", "strict", "off"].map((id) => chartIn(app, "shop", id)) as [Chart, Chart, Chart];
    gw.setCluster(lax, "lax");
    gw.setCluster(strict, "strict", { strict: true });
    gw.setCluster(off, "off").node.setContext("gatewright.dev/check", false);
    for (const chart of [lax, off]) new gw.HttpFilter(chart, "unused", { filter: login });
    assert.match(printedBy(app), /^warning: \[lax\/unused\] [^\n]*\n$/);
    new gw.HttpFilter(strict, "unused", { filter: login });
    assert.throws(() => printedBy(app), /errors:\n {2}\[strict\/unused\] [^\n]*$/);
    assert.throws(() => gw.setCluster(lax, ""), /the name of a cluster/);
    assert.throws(() => gw.setCluster(lax, "lax", { strikt: true } as never), /unknown option strikt/);
  });
});

describe("a chart without a namespace", () => {
  function createTeam(settings: gw.ClusterSettings) {
    const app = strictApp(settings);
    const edge = chartIn(app, "edge");
    const gateway = new gw.Gateway(edge, "web", { listeners: { http: gw.Listener.http({ admit: ["shop"] }) } });
    const team = new Chart(app, "team");
    const front = serve(team, "front");
    new gw.HttpRoute(team, "site", { parents: [gateway], rules: [{ backends: [front] }] });
    new gw.HttpFilter(team, "login", { filter: login, targets: [gw.Service.fromName("back", { namespace: "shop" })] });
    return { app, team, front };
  }
  const found = (scope: Chart) => Findings.of(scope).map(({ severity, rule }) => `${severity} ${rule}`);

  it("gets no error that depends on its namespace", () => {
    const { team, front } = createTeam({});
    assert.deepEqual(found(team), ["warning no-namespace", "warning NotAllowedByListeners"]);
    const rules = [{ backends: [{ name: front, port: 81 }] }];
    new gw.HttpRoute(team, "wrong", { parents: [gw.Gateway.fromName("own")], rules });
    assert.ok(found(team).includes("error BackendNotFound"));
  });

  it("is checked in the namespace that the settings name", () => {
    const { app, front } = createTeam({ defaultNamespace: "shop" });
    assert.equal(printedBy(app), "");
    Routing.of(app)
      .request("http://shop.io")
      .expect({ backends: [front] });
    assert.deepEqual(found(createTeam({ defaultNamespace: "blog" }).team), [
      "error no-namespace",
      "error NotAllowedByListeners",
    ]);
  });
});
