// Prints the calls of each function in a synthesis and in the assertions after it, for apps with so many teams. V8's
// coverage counts them. It needs a process of its own, because it misses calls of functions that have run before.
import assert from "node:assert/strict";
import { Session } from "node:inspector/promises";
import { Exposure, Findings, Routing } from "../../../constructs/src/assertions.ts";
import * as gw from "../../../constructs/src/index.ts";
import { chartIn, login, named, serve, strictApp } from "../../../constructs/src/testing/apps.ts";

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
    const guard = new gw.HttpFilter(chart, `login-${index}`, { filter: login, targets: [routeFor("admin")] });
    return { host, service, guard, open: routeFor("open") };
  });
  return { app, routes };
}

/** The functions that were called, by their file and offset. */
export type Calls = Readonly<Record<string, { readonly name: string; readonly count: number }>>;

export type AppCalls = { readonly synthesis: Calls; readonly assertions: Calls };

/** Returns the calls since the last time. */
async function takeCalls(session: Session): Promise<Calls> {
  const { result } = await session.post("Profiler.takePreciseCoverage");
  return Object.fromEntries(
    result.flatMap(({ url, functions }) =>
      functions.map(({ functionName: name, ranges: [range] }) => [
        `${url}, offset ${range?.startOffset}`,
        { name, count: range?.count ?? 0 },
      ]),
    ),
  );
}

async function countFor(teams: number, session: Session): Promise<AppCalls> {
  const { app, routes } = createApp(teams);
  await takeCalls(session);
  app.synthYaml();
  const synthesis = await takeCalls(session);
  assert.deepEqual(Findings.of(app), []);
  const routing = Routing.of(app);
  for (const { host, service, guard } of routes) {
    routing.request(`http://${host}/open`).expect({ backends: [service] });
    routing.request(`http://${host}/admin`).expect({ filters: [guard], status: 401 });
  }
  Exposure.of(app).expectOnlyOpen(routes.map(({ open }) => open));
  return { synthesis, assertions: await takeCalls(session) };
}

// The checks run again in each new hour.
const nowMs = Date.now();
Date.now = () => nowMs;
const session = new Session();
session.connect();
await session.post("Profiler.enable");
await session.post("Profiler.startPreciseCoverage", { callCount: true });
const counts = [];
for (const teams of process.argv.slice(2)) counts.push(await countFor(Number(teams), session));
console.log(JSON.stringify(counts));
