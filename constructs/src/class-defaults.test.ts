import assert from "node:assert/strict";
import { mock } from "node:test";
import { Chart, Testing } from "cdk8s";
import { Exposure, Findings, Routing, RoutingDiff } from "./assertions.ts";
import * as gw from "./index.ts";

/** Only under the defaults 0.8 does a Gateway run the extension of a Service. */
function createShop(options: gw.GatewayClassOptions, strict: boolean | "all" = true) {
  const app = Testing.app();
  app.node.setContext("gatewright.dev/check", { defaults: "0.8", strict });
  const chart = new Chart(app, "shop", { namespace: "gatewright-system" });
  const className = new gw.GatewayClass(chart, "class", options);
  const web = new gw.Gateway(chart, "web", { className, listeners: { http: gw.Listener.http() } });
  const service = new gw.Service(chart, "app", { spec: { ports: [{ port: 80 }] } });
  new gw.HttpRoute(chart, "site", { parents: [web], rules: [{ backends: [service] }] });
  const inlineCode = 'function envoy_on_request(handle) handle:respond({[":status"] = "401"}, "") end';
  const login = new gw.TrafficExtension(chart, "login", { targets: [service], phase: "AUTHN", lua: { inlineCode } });
  return { app, login, request: () => Routing.of(app).request("http://shop.example.com/") };
}

describe("an app's own GatewayClass, under the setting `defaults`", () => {
  beforeEach(() => void mock.method(process.stderr, "write", () => true));
  afterEach(() => mock.restoreAll());

  it('gets one warning if it names none, which fails only `strict: "all"`', () => {
    const { app } = createShop({});
    assert.deepEqual(
      Findings.of(app).map(({ rule }) => rule),
      ["class-defaults"],
    );
    assert.doesNotMatch(app.synthYaml(), /gatewright.dev\/defaults/);
    assert.throws(() => createShop({}, "all").app.synthYaml(), /give it the option defaults: "0.8" \[class-defaults\]/);
  });

  it("is judged by assertions as it is written", () => {
    const { app, login, request } = createShop({});
    assert.throws(() => request().expect({ filters: [login] }), /expected the filters/);
    assert.throws(() => Exposure.of(app).expectOnlyOpen([]));
    assert.notDeepEqual(RoutingDiff.between(app, createShop({ defaults: "0.8" }).app).kinds, []);
  });

  it("keeps the defaults that an earlier version has named", () =>
    void RoutingDiff.between(createShop({ defaults: "0.8" }).app, createShop({}).app).expectNone());

  for (const options of [{ defaults: "0.8" }, { metadata: { name: "gatewright" } }] as const)
    it(`has the defaults with ${JSON.stringify(options)}`, () => {
      const { app, login, request } = createShop(options, "all");
      app.synthYaml();
      request().expect({ filters: [login] });
    });
});
