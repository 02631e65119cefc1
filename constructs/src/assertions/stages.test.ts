import assert from "node:assert/strict";
import { type App, type Chart, Lazy } from "cdk8s";
import * as kplus from "cdk8s-plus-28";
import { Exposure, Routing, RoutingDiff } from "../assertions.ts";
import * as gw from "../index.ts";
import { chartIn, strictApp } from "../testing/apps.ts";

const parents = [gw.Gateway.fromName("web", { namespace: "edge" })];
const stageIn = (app: App, name: string): Chart => gw.setCluster(chartIn(app, "shop", name), name);

describe("two stages", () => {
  function withPlaceholders(chart: Chart, hostname: string, labels = {}) {
    const backends = [gw.Backend.fromServiceName("front", { port: Lazy.any({ produce: () => "${PORT}" }) })];
    return new gw.HttpRoute(chart, "site", {
      metadata: { labels },
      parents,
      hostnames: [hostname],
      rules: [{ backends }],
    });
  }

  it("have the same sample for one placeholder, and different samples for two", () => {
    const app = strictApp();
    gw.acknowledge(app, "late-value");
    const production = withPlaceholders(stageIn(app, "production"), "shop.${DOMAIN}");
    const staging = withPlaceholders(stageIn(app, "staging"), "shop.${DOMAIN}", { build: "${BUILD}" });
    RoutingDiff.between(staging, production).expectNone();
    RoutingDiff.between(staging.chart.toJson(), production).expectNone();
    const preview = withPlaceholders(stageIn(app, "preview"), "shop.${PREVIEW}");
    assert.throws(() => RoutingDiff.between(preview, production).expectNone("removed"), /\$\{PREVIEW\} in preview/);
  });

  it("say in a failure which placeholder a sample stands for, and name no invented object", () => {
    const site = withPlaceholders(stageIn(strictApp(), "production"), "shop.${DOMAIN}");
    const meaning = /\$\{DOMAIN\} in production\/site \(as late-1\)/;
    assert.throws(() => Routing.of(site).request("http://shop.example.com").expect({ route: site }), meaning);
    assert.throws(() => Exposure.of(site).expectOnlyOpen([]), meaning);
    for (const { text } of [Exposure.of(site), RoutingDiff.between([], site)]) assert.doesNotMatch(text, /Secret/);
  });

  function withGeneratedNames(chart: Chart, selected: "front" | "admin") {
    const deploy = (id: string) => new kplus.Deployment(chart, id, { containers: [{ image: id }] });
    const selector = { front: deploy("front"), admin: deploy("admin") }[selected];
    const backends = [new kplus.Service(chart, "service", { selector, ports: [{ port: 80 }] })];
    return new gw.HttpRoute(chart, "site", { parents, rules: [{ backends }] });
  }

  it("do not differ by the names and labels that cdk8s generates, but by the pods that these select", () => {
    const app = strictApp();
    const production = withGeneratedNames(stageIn(app, "production"), "front");
    RoutingDiff.between(withGeneratedNames(stageIn(app, "staging"), "front"), production).expectNone();
    const preview = withGeneratedNames(stageIn(app, "preview"), "admin");
    assert.deepEqual(RoutingDiff.between(preview, production).kinds, ["backends"]);
  });
});
