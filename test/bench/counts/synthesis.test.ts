// The work of a synthesis and of the assertions after it: none is repeated, and none grows faster than the app.
import assert from "node:assert/strict";
import { mock } from "node:test";
import { Exposure, Findings, Routing } from "../../../constructs/src/assertions.ts";
import * as gw from "../../../constructs/src/index.ts";
import { chartIn, login, named, printedBy, serve, strictApp } from "../../../constructs/src/testing/apps.ts";
import { assertWithin } from "./budget.ts";
import { synthesisBudgets } from "./budgets.ts";
import { type Calls, countCalls } from "./calls.ts";

/** Each team has a chart of its own, and also a route in a chart that all share. */
function createApp(teams: number) {
  const app = strictApp();
  const edge = chartIn(app, "edge");
  const listeners = { http: gw.Listener.http({ allowedRoutes: { namespaces: { from: "All" } } }) };
  const gateway = new gw.Gateway(edge, "web", { ...named("web"), listeners });
  const sites = Array.from({ length: teams }, (_, index) => [edge, chartIn(app, `team-${index}`)]).flat();
  const routes = sites.map((chart, index) => {
    const [host, service] = [`site-${index}.example.com`, serve(chart, `app-${index}`)];
    const routeFor = (path: string) =>
      new gw.HttpRoute(chart, `${path}-${index}`, {
        parents: [gateway],
        hostnames: [host],
        rules: [{ matches: [gw.Match.prefix(`/${path}`)], backends: [service] }],
      });
    new gw.HttpFilter(chart, `login-${index}`, { filter: login, targets: [routeFor("admin")] });
    return { host, service, open: routeFor("open") };
  });
  return { app, routes };
}

async function countWork(teams: number) {
  const { app, routes } = createApp(teams);
  const ofSynthesis = await countCalls(() => printedBy(app));
  const ofAssertions = await countCalls(() => {
    assert.deepEqual(Findings.of(app), []);
    const routing = Routing.of(app);
    for (const { host, service } of routes) routing.request(`http://${host}/open`).expect({ backends: [service] });
    Exposure.of(app).expectOnlyOpen(routes.map(({ open }) => open));
  });
  return { synthesis: ofSynthesis, assertions: ofAssertions };
}

const callsOf = (calls: ReadonlyMap<string, Calls>, name: string): number =>
  calls.values().reduce((sum, each) => sum + (each.name === name ? each.count : 0), 0);

/** The growth of translation is counted in ../growth.test.ts. */
const counted = /^(constructs|check)\/src\/|node_modules\/(cdk8s|constructs)\/|review\/allowed\.ts|losing-routes\.ts/;

const [teams, factor] = [3, 4];

describe("the work for an app", () => {
  let small: Awaited<ReturnType<typeof countWork>>;
  let large: typeof small;
  before(async () => {
    // The checks run again in each new hour.
    const nowMs = Date.now();
    mock.method(Date, "now", () => nowMs);
    small = await countWork(teams);
    large = await countWork(factor * teams);
  });
  after(() => mock.restoreAll());

  for (const phase of ["synthesis", "assertions"] as const) {
    it(`is as recorded in ${phase}`, () => {
      for (const [name, budget] of Object.entries(synthesisBudgets[phase]))
        assertWithin(`calls of ${name} in ${phase}`, callsOf(small[phase], name), budget);
    });

    it(`grows no faster than the app in ${phase}`, () => {
      // A function that runs for each pair would be called 16 times as often.
      const tooOften = [...large[phase]]
        .map(([place, calls]) => ({ place, ...calls, earlier: small[phase].get(place)?.count ?? 0 }))
        .filter(({ file, count, earlier }) => counted.test(file) && count > 1.5 * factor * Math.max(earlier, teams))
        .map(({ place, name, earlier, count }) => `${name} (${place}): ${earlier}, then ${count}`);
      assert.deepEqual(tooOften, []);
    });
  }
});
