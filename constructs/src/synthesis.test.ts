import assert from "node:assert/strict";
import { ApiObject, Chart, Lazy, Testing, Yaml } from "cdk8s";
import * as gw from "./index.ts";
import { checkOnce } from "./last-check.ts";
import { chartIn, login, printedBy, serve } from "./testing/apps.ts";

/** How often a synthesis of so many charts reads the spec of one route. */
function readsWith(charts: number, settings: gw.ClusterSettings | false): number {
  const app = Testing.app();
  app.node.setContext("gatewright.dev/check", settings);
  let reads = 0;
  for (let index = 0; index < charts; index++) {
    const spec = {
      parentRefs: [gw.Gateway.fromGatewayName("web")],
      rules: [{ filters: [gw.Filter.redirect({ port: 81 })] }],
    };
    new gw.HttpRoute(chartIn(app, `team${index}`), "site", { spec: Lazy.any({ produce: () => (reads++, spec) }) });
  }
  app.synthYaml();
  return reads / charts;
}

describe("synthesis", () => {
  it("reads each spec equally often, however many charts the app has", () => {
    for (const settings of [false, {}] as const) assert.equal(readsWith(12, settings), readsWith(2, settings));
  });

  it("reads each spec once for all checks", () => assert.equal(readsWith(2, {}), readsWith(2, false) + 1));

  it("writes each chart as cdk8s writes it by itself", () => {
    const create = () => {
      const app = Testing.app();
      const charts = ["a", "b", "c"].map((name) => chartIn(app, name));
      for (const [index, chart] of charts.entries()) {
        const [service, nested] = [serve(chart, "app"), new Chart(chart, "nested")];
        new gw.HttpFilter(chart, "login", { filter: login, targets: [service] });
        new ApiObject(nested, "data", { apiVersion: "v1", kind: "ConfigMap" });
        if (index > 0) charts[0]?.addDependency(service);
      }
      return app;
    };
    const [whole, apart] = [create(), create()];
    printedBy(apart);
    assert.equal(whole.synthYaml(), Yaml.stringify(...apart.charts.flatMap((chart) => chart.toJson())));
  });

  it("checks the same objects once, and changed ones again", () => {
    const named = (name: string) => [{ name: "a", object: { apiVersion: "v1", kind: "Secret", metadata: { name } } }];
    const first = checkOnce(named("Wrong"));
    assert.equal(checkOnce(named("Wrong")), first);
    assert.deepEqual([first.length, checkOnce(named("right")).length], [1, 0]);
    assert.notEqual(checkOnce(named("Wrong"), { isComplete: true }), first);
  });
});
