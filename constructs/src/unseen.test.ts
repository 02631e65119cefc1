import assert from "node:assert/strict";
import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import { mock } from "node:test";
import { ApiObject, Chart } from "cdk8s";
import { Exposure, Findings, Routing, RoutingDiff } from "./assertions.ts";
import * as gw from "./index.ts";
import { chartIn, login, named, printedBy, serve, strictApp } from "./testing/apps.ts";

function createShop(host: string, settings: gw.ClusterSettings = {}, Kind = Chart) {
  const app = strictApp(settings);
  const chart = new Kind(app, "shop", { namespace: "shop" });
  const parents = [new gw.Gateway(chart, "web", { listeners: { http: gw.Listener.http({ hostname: "*.shop.io" }) } })];
  const route = new gw.HttpRoute(chart, "site", {
    parents,
    hostnames: [host],
    rules: [{ backends: [serve(chart, "front")] }],
  });
  const guard = () => new gw.HttpFilter(chart, "login", { targets: [route], filter: login });
  return { app, chart, route, guard };
}

describe("assertions", () => {
  it("cannot say what happens to a route that a sample has detached", () => {
    const [before, { app }] = [createShop("a.${DOMAIN}").guard(), createShop("a.${DOMAIN}")];
    assert.throws(() => Exposure.of(app).expectOnlyOpen([]), /may depend on \$\{DOMAIN\}/);
    assert.deepEqual(RoutingDiff.between(before, app).kinds, ["cannot-say"]);
    assert.throws(() => Routing.of(app).request("http://a.shop.io"), /were not seen: \$\{DOMAIN\}/);
  });

  it("cannot say what a release serves, until the app accepts it", () => {
    const create = (accept: readonly string[]) => {
      const { chart, guard } = createShop("a.shop.io", { accept });
      new ApiObject(chart, "db", { apiVersion: "helm.toolkit.fluxcd.io/v2", kind: "HelmRelease", ...named("db") });
      return guard();
    };
    assert.throws(() => Exposure.of(create([])).expectOnlyOpen([]), /HelmRelease shop\/db/);
    assert.throws(() => Routing.of(create([])).request("http://b.shop.io"), /were not seen: HelmRelease shop\/db/);
    Exposure.of(create(["HelmRelease shop/db"])).expectOnlyOpen([]);
  });
});

describe("a strict app and its assertions", () => {
  it("fail for surroundings that contradict each other", () => {
    const edge = (port: number) => ({
      apiVersion: "gateway.networking.k8s.io/v1",
      kind: "Gateway",
      metadata: { namespace: "edge", name: "web" },
      spec: { gatewayClassName: "gatewright", listeners: [{ name: "http", protocol: "HTTP", port }] },
    });
    assert.deepEqual(Findings.of(createShop("a.shop.io", { surroundings: [edge(80), edge(80)] }).app), []);
    const { app } = createShop("a.shop.io", { surroundings: [edge(80), edge(81)] });
    for (const use of [() => app.synthYaml(), () => Routing.of(app)])
      assert.throws(use, /Gateway edge\/web is in the surroundings twice, .*surroundings\[0\] and surroundings\[1\]/);
  });

  it("fail if a step of the checks crashes", () => {
    // No other test has checked these objects.
    const { app } = createShop("crash.shop.io");
    // Translation hashes each resource for Envoy.
    const hash = mock.method(crypto, "hash", () => assert.fail("broken"));
    syncBuiltinESMExports();
    try {
      for (const use of [() => app.synthYaml(), () => Routing.of(app)])
        assert.throws(use, /not fully checked: .*broken/);
    } finally {
      hash.mock.restore();
      syncBuiltinESMExports();
    }
    assert.deepEqual(Findings.of(app), []);
  });
});

describe("the checks of a chart", () => {
  const writing = (change: (objects: ReturnType<Chart["toJson"]>) => unknown[]) =>
    class extends Chart {
      override toJson() {
        return change(super.toJson());
      }
    };

  it("read what its toJson changes, drops and adds", () => {
    const Changing = writing((objects) => JSON.parse(JSON.stringify(objects).replace("a.shop.io", "A_.shop.io")));
    assert.throws(() => createShop("a.shop.io", {}, Changing).app.synthYaml(), /\[shop\/site\] spec\.hostnames\[0\]/);
    const Dropping = writing((objects) => objects.filter(({ kind }) => kind !== "HTTPFilter"));
    assert.throws(() => Exposure.of(createShop("a.shop.io", {}, Dropping).guard()).expectOnlyOpen([]), /more is open/);
    const Adding = writing((objects) => [...objects, { apiVersion: "v1", kind: "ConfigMap", ...named("No") }]);
    assert.throws(() => createShop("a.shop.io", {}, Adding).app.synthYaml(), /\[shop\] metadata\.name/);
  });

  it("take an action of Helm as a late value", () => {
    assert.match(printedBy(createShop("{{ .Values.host }}").app), /^note: .* \{\{ \.Values\.host \}\} in shop\/site/);
    assert.equal(printedBy(createShop("{{ .Values.host }}", { values: { ".Values.host": "a.shop.io" } }).app), "");
  });

  it("refuse a grant in another chart that is already written, until that is written again", () => {
    const { app, chart, route } = createShop("a.shop.io");
    const search = serve(chartIn(app, "catalog"), "search");
    search.chart.toJson();
    gw.grant({ from: chart, to: search });
    route.addRule({ matches: [gw.Match.prefix("/search")], backends: [search] });
    assert.throws(() => chart.toJson(), /after the chart catalog was written.*\[already-written\]/);
    assert.deepEqual([search.chart.toJson().length, chart.toJson().length], [2, 3]);
  });

  it("run again only if the app has changed", () => {
    const { chart, route } = createShop("a.shop.io");
    chart.toJson();
    // Each run asks for the time, to judge certificates.
    const now = mock.method(Date, "now");
    try {
      chart.toJson();
      assert.equal(now.mock.callCount(), 0);
      route.addRule({ matches: [gw.Match.regex("/a(")] });
      assert.throws(() => chart.toJson(), /RE2 rejects it/);
      assert.notEqual(now.mock.callCount(), 0);
    } finally {
      now.mock.restore();
    }
  });
});
