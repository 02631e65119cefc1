import assert from "node:assert/strict";
import { type App, Testing } from "cdk8s";
import { Routing } from "./assertions.ts";
import * as gw from "./index.ts";
import { chartIn, named, printedBy, serve } from "./testing/apps.ts";

function siteWith(settings: gw.ClusterSettings, more: Partial<gw.GatewayOptions> = {}) {
  const app = Testing.app();
  app.node.setContext("gatewright.dev/check", settings);
  const chart = chartIn(app, "shop");
  const gateway = new gw.Gateway(chart, "web", { ...named("web"), listeners: { http: gw.Listener.http() }, ...more });
  new gw.HttpRoute(chart, "site", { parents: [gateway], rules: [{ backends: [serve(chart, "front")] }] });
  return { app, chart };
}

const statusIn = (app: App) => Routing.of(app).request("http://shop.example.com/a%2Fb").status;

describe("named defaults in an app", () => {
  it("come from the setting, or from the app's class", () => {
    const { app, chart } = siteWith({});
    assert.equal(statusIn(app), 307);
    assert.notEqual(statusIn(siteWith({ defaults: "0.7" }).app), 307);
    const own = new gw.GatewayClass(chart, "class", { ...named("gatewright"), defaults: "0.7" });
    assert.deepEqual(own.toJson().metadata.annotations, { "gatewright.dev/defaults": "0.7" });
    assert.notEqual(statusIn(app), 307);
  });

  it("are named in a note if they are assumed and change the warnings", () => {
    const notes = (...args: Parameters<typeof siteWith>) => /\[defaults\]/.test(printedBy(siteWith(...args).app));
    const more = { defaultScope: "All" } as const;
    assert.deepEqual([notes({}, more), notes({ defaults: "none" }, more), notes({})], [true, false, false]);
  });

  it("are named in a note if they let a Gateway run a Service's extension", () => {
    const { app, chart } = siteWith({});
    const lua = { inlineCode: "function envoy_on_request(handle) end" };
    new gw.TrafficExtension(chart, "script", { targets: [gw.Service.fromName("front")], lua });
    assert.match(printedBy(app), /\[defaults\]/);
  });

  it("must have a known name", () =>
    assert.throws(
      () => statusIn(siteWith({ defaults: 0.7 as never }).app),
      /defaults must be one of \["none","0.7","0.8"\]/,
    ));
});
