// Split route tables on a real Envoy. control-plane/draining-tables.test.ts has the cases of open connections.
import assert from "node:assert/strict";
import { Agent, get, type IncomingHttpHeaders } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { partKeyOf } from "../../../operator/src/core/ir/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { extension, onRequest } from "../../support/extension-manifests.ts";
import { until } from "../../support/wait.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, type Load, send, startLoad } from "../../support/http-client.ts";
import { startHttpServer } from "../../support/http-server.ts";
import {
  changesOf,
  type ControlPlane,
  type DataPlane,
  startControlPlane,
  startDataPlane,
  writeKeyModule,
} from "../support/control-plane.ts";
import { allowingClass, badTemplate, guard, httpFilter, rules, stamp, typedFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import type { StatusFile } from "../support/standalone.ts";

const header = "x-gatewright-part";
const hosts = Array.from({ length: 40 }, (_, index) => `r${index}.example.com`);
const allowed = ["rbac", "header_mutation", "ip_tagging", "grpc_json_transcoder"].map(
  (name) => `envoy.filters.http.${name}`,
);
const backendRefs = [{ name: "app", port: 80 }];

/** A route that marks its responses with `mark`. */
function route(name: string, host: string | undefined, filters: readonly object[] = [], mark = name): string {
  const marking = {
    type: "ResponseHeaderModifier",
    responseHeaderModifier: { set: [{ name: "x-route", value: mark }] },
  };
  return httpRoute(name, host, rules({ filters: [...filters, marking], backendRefs }));
}

describe("split route tables", function () {
  this.timeout(60_000);
  const folder = temporaryFolder("split");
  let backend: EchoBackend;
  let mirror: Awaited<ReturnType<typeof startHttpServer>>;
  const mirrored: IncomingHttpHeaders[] = [];
  let control: ControlPlane;
  let envoy: DataPlane;
  let port: number;
  let load: Load | undefined;
  let generation = 0;

  const apply = (...documents: string[]) => control.apply(joinDocuments(...documents), ++generation);
  async function remove(...documents: string[]): Promise<void> {
    control.reconciler.apply(changesOf(joinDocuments(...documents)).map((each) => ({ ...each, object: undefined })));
    await control.reconciler.settled();
  }
  const setSplit = (isOn: boolean, minHosts = 10) =>
    apply(allowingClass(allowed, { proxy: { splitRouteTables: { enabled: isOn, minHosts } } }));
  const ask = (host: string, headers = {}) => send({ port, host }, "/", { headers });
  const routeOf = async (host: string, headers = {}) => (await ask(host, headers)).headers["x-route"];
  const untilRoute = (host: string, mark: string) =>
    eventually({ port, host }, "/", ({ headers }) => headers["x-route"] === mark);
  const admin = (path: string) =>
    new Promise<string>((resolve, reject) =>
      get({ socketPath: join(folder, "admin.sock"), path }, (response) => resolve(text(response))).on("error", reject),
    );
  function condition(): string {
    const status = control.reconciler.statuses.get("Gateway team-a/gw")?.status as StatusFile["status"] | undefined;
    const found = status?.listeners?.[0]?.conditions.find(({ type }) => type === "SplitRouteTable");
    return `${found?.status} ${found?.reason} ${found?.message}`.trim();
  }
  /** Only parts remove the header. */
  const untilSplit = (isSplit = true) =>
    eventually(
      { port, host: "r2.example.com" },
      "/",
      ({ echo }) => echo !== undefined && header in echo.headers !== isSplit,
      {
        headers: { [header]: "aa" },
        withinMs: 30_000,
      },
    );

  before(async () => {
    [backend, port] = [await startEchoBackend("app"), await freePort()];
    mirror = await startHttpServer(({ headers }, response) => response.end(String(mirrored.push(headers))));
    control = await startControlPlane(folder);
    await apply(
      httpGateway(port),
      service("app", [backend]),
      service("mirror", [mirror]),
      httpFilter("guard", guard("x-key")),
      route("wide", "*.example.com", [filterRef("guard")]),
      route("rest", undefined),
      ...hosts.map((host, index) => route(`r${index}`, host)),
    );
    await setSplit(true);
    envoy = await startDataPlane(folder);
  });

  afterEach(() => load?.stop());

  after(async () => {
    await envoy?.kill();
    await control?.close();
    await backend.close();
    mirror.close();
  });

  it("have a false condition for as long as an Envoy without the module is connected", async () => {
    await untilSplit(false);
    await until(() => condition().startsWith("False"));
    assert.match(condition(), /^False Pending an Envoy has the whole route table.*noexec.*gatewright-part-key/);
    await envoy.kill();
    await until(() => condition() === "True Programmed");
    envoy = await startDataPlane(folder);
  });

  it("are whole for an Envoy that lacks the module, which follows edits, and changes over when the file arrives", async () => {
    await untilSplit(false);
    await until(() => condition().startsWith("False"));
    const conditions = new Set<string>();
    const stopWatching = control.reconciler.onRound(() => conditions.add(condition()));
    const listeners = control.ads.counters.types.listener;
    const { acks } = listeners;
    await apply(httpGateway(port), route("r1", "r1.example.com", [], "early"));
    await untilRoute("r1.example.com", "early");
    assert.deepEqual(control.ads.clients()[0]?.rejected, []);
    // After each failed try, Envoy accepts the listener with the whole table again.
    await until(() => listeners.acks > acks);
    await control.reconciler.settled();
    stopWatching();
    assert.deepEqual([...conditions], [condition()]);
    load = startLoad({ port, host: "r2.example.com" }, "/");
    await writeKeyModule(folder);
    await untilSplit();
    await until(() => condition() === "True Programmed");
    assert.deepEqual([...(await load.stop()).keys()], ["200"]);
    await apply(route("r1", "r1.example.com"));
    await untilRoute("r1.example.com", "r1");
  });

  it("find each host, however it is spelled, and whatever key the client sends", async () => {
    for (const [index, host] of hosts.entries())
      for (const spelled of [host, host.toUpperCase(), `${host}:8443`, `${host}.`, `${host}.:81`])
        assert.equal(await routeOf(spelled, { [header]: ["pp", "zz"] }), `r${index}`, spelled);
  });

  it("have the wildcard hosts with their guards in every part", async () => {
    for (const host of hosts.map((each) => `other-${each}`)) {
      assert.equal((await ask(host)).status, 403);
      assert.equal(await routeOf(host, { "x-key": "1" }), "wide");
    }
    for (const host of ["other.test", "127.0.0.1", "[::1]:80"]) assert.equal(await routeOf(host), "rest");
  });

  it("show the key neither to a backend with another host name, nor to a mirror", async () => {
    const rewrite = { type: "URLRewrite", urlRewrite: { hostname: "r5.example.com" } };
    const mirroring = { type: "RequestMirror", requestMirror: { backendRef: { name: "mirror", port: 80 } } };
    await apply(route("copied", "copied.example.com", [rewrite, mirroring]));
    const { echo } = await untilRoute("copied.example.com", "copied");
    await until(() => mirrored.length > 0);
    assert.equal(echo?.headers["host"], "r5.example.com");
    for (const seen of [echo?.headers, ...mirrored]) assert.equal(seen?.[header], undefined);
  });

  it("make Envoy load one part for an edit", async () => {
    const loads = async () =>
      [...(await admin("/stats?filter=part-.*config_reload$")).matchAll(/: (\d+)$/gm)].reduce(
        (sum, [, count]) => sum + Number(count),
        0,
      );
    const earlier = await loads();
    await apply(route("new", "new.example.com"));
    await untilRoute("new.example.com", "new");
    assert.equal((await loads()) - earlier, 1);
  });

  it("have two statistics for each part", async () => {
    const names = (await admin("/stats?filter=part-a")).match(/(?<=part-a\.)\w+/g);
    assert.deepEqual(names, ["config_reload", "update_rejected"]);
  });

  it("deny a request whose key a filter changes before Envoy selects the route again", async () => {
    const ipTags = [{ ipTagName: "local", ipList: [{ addressPrefix: "127.0.0.0", prefixLen: 8 }] }];
    const filters = (key: string) => [httpFilter("key", stamp(header, key))];
    await apply(
      httpFilter("tag", ["ip_tagging", "IPTagging", { ipTags }]),
      ...filters(partKeyOf("moved.example.com")),
      route("moved", "moved.example.com", [filterRef("key"), filterRef("tag")]),
    );
    assert.equal((await untilRoute("moved.example.com", "moved")).status, 200);
    await apply(...filters(partKeyOf("moved.example.com").startsWith("a") ? "bb" : "aa"));
    await eventually({ port, host: "moved.example.com" }, "/", ({ status }) => status === 403);
    assert.match(await admin("/stats?filter=host_check.*denied"), /: [1-9]/);
  });

  it("refuse a request that waits at a wildcard host while its own host is added, and no other", async () => {
    const held: (() => void)[] = [];
    const server = await startHttpServer(({ headers }, response) =>
      headers["x-forwarded-uri"] === "/hold" ? void held.push(() => response.end()) : void response.end(),
    );
    const forwardAuth = { backendRef: { name: "auth", port: 80 }, timeout: "1m" };
    const targetRefs = [{ kind: "Gateway", name: "gw" }];
    try {
      // The server could set this header, so Envoy selects the route again after it.
      const byHeader = rules({ matches: [{ headers: [{ name: "x-beta", value: "1" }] }], backendRefs });
      await apply(
        service("auth", [server]),
        typedFilter("auth", { targetRefs, forwardAuth }),
        httpRoute("beta", undefined, byHeader),
      );
      await until(() => control.ads.clients().every(({ isCurrent }) => isCurrent));
      await untilRoute("admin.test", "rest");
      const waiting = ["admin.test", "other.test", "r2.example.com"].map((host) => send({ port, host }, "/hold"));
      await until(() => held.length === waiting.length);
      await apply(route("admin", "admin.test", [filterRef("guard")]));
      await eventually({ port, host: "admin.test" }, "/", ({ status }) => status === 403);
      for (const release of held) release();
      assert.deepEqual(
        (await Promise.all(waiting)).map(({ status }) => status),
        [503, 200, 200],
      );
    } finally {
      await apply(typedFilter("auth", { forwardAuth }));
      await until(() => control.ads.clients().every(({ isCurrent }) => isCurrent));
      server.close();
    }
  });

  it("leave out only the filter that Envoy rejects", async () => {
    await apply(httpFilter("bad", badTemplate), route("r3", "r3.example.com", [filterRef("bad")]));
    await eventually({ port, host: "r3.example.com" }, "/", ({ status }) => status === 500);
    assert.deepEqual([...control.reconciler.quarantined.keys()], ["HTTPFilter team-a/bad"]);
  });

  it("count a limit once, for one host and for all names of a wildcard", async () => {
    const limited = (name: string, host: string) => route(name, host, [filterRef("limit")]);
    const statusesAt = async (names: readonly string[]) => {
      const statuses = [];
      for (const name of names) statuses.push((await ask(name)).status);
      return statuses;
    };
    await apply(typedFilter("limit", { localRateLimit: { requests: 3, per: "1h" } }), limited("one", "one.test"));
    await untilRoute("one.test", "one");
    assert.deepEqual(await statusesAt(["ONE.test", "one.test:80", "one.test"]), [200, 200, 429]);
    await apply(limited("many", "*.many.test"));
    await untilSplit(false);
    await untilRoute("a.many.test", "many");
    assert.deepEqual(await statusesAt(["b", "c", "d"].map((name) => `${name}.many.test`)), [200, 200, 429]);
    await apply(route("many", "*.many.test"));
    await setSplit(true, 11);
    await untilSplit();
  });

  it("lose no request, and switch once, while another namespace adds and removes an obstacle", async () => {
    const ofGuest = (...documents: string[]) =>
      joinDocuments(...documents)
        .replaceAll("team-a", "guest")
        .replace("{name: gw}", "{name: gw, namespace: team-a}");
    await apply(
      ofGuest(service("app", [backend]), typedFilter("limit", { localRateLimit: { requests: 99, per: "1s" } })),
    );
    const switches = async () => Number(/\d+/.exec(await admin("/stats?filter=listener_in_place_updated"))?.[0]);
    const earlier = await switches();
    load = startLoad({ port, host: "r2.example.com" }, "/");
    for (const round of [0, 1, 2, 3]) {
      const filters = round % 2 === 0 ? [filterRef("limit")] : [];
      await apply(ofGuest(route("flip", 'a.guest.test", "b.guest.test', filters, `round-${round}`)));
      await untilSplit(false);
      await untilRoute("b.guest.test", `round-${round}`);
      assert.equal((await ask("other.example.com")).status, 403);
    }
    assert.deepEqual([...(await load.stop()).keys()], ["200"]);
    assert.equal((await switches()) - earlier, 1);
  });

  it("refuse a request on a draining connection whose host an extension changes, and no other", async () => {
    const far = "far.test";
    assert.notEqual(partKeyOf(far, 16), partKeyOf("other.test", 16));
    await apply(route("far", far));
    await setSplit(true, 12);
    await untilSplit();
    const agents = ["moved", "left"].map(() => new Agent({ keepAlive: true }));
    const askOn = (agent: Agent | undefined, host: string) =>
      send({ port, host: "other.test" }, "/", { headers: { "x-host": host }, ...(agent && { agent }) });
    for (const agent of agents) await askOn(agent, "");
    const move = onRequest(`local host = handle:headers():get("x-host")
      if host then handle:headers():replace(":authority", host) end`);
    const moving = extension("move", { phase: "AUTHN", ...move });
    await apply(moving);
    await untilSplit(false);
    await until(() => control.ads.clients().every(({ isCurrent }) => isCurrent));
    assert.equal((await askOn(undefined, far)).headers["x-route"], "far");
    assert.equal((await askOn(agents[0], far)).status, 403);
    assert.equal((await askOn(agents[1], "other.test")).headers["x-route"], "rest");
    for (const agent of agents) agent.destroy();
    await remove(moving);
  });

  it("lose no request if Envoy rejects a filter in the very edit that changes their form", async function () {
    this.timeout(180_000);
    const manyHosts = Array.from({ length: 2_000 }, (_, index) => `h${index}.test`);
    // The last five take the table past 2,000 hosts.
    const many = Array.from({ length: 125 }, (_, at) =>
      route(`many-${at}`, manyHosts.slice(16 * at, 16 * at + 16).join('", "')),
    );
    const settings = (enabled: boolean) =>
      allowingClass(allowed, { proxy: { splitRouteTables: { enabled, minHosts: 13 } } });
    const isSwitched = async () =>
      control.ads.clients().every(({ isCurrent }) => isCurrent) &&
      /: 0$/m.test(await admin("/stats?filter=total_listeners_warming"));
    await setSplit(false);
    await apply(...many.slice(0, 120));
    await untilSplit(false);
    await until(isSwitched, 30_000);
    const edits = [
      [16, settings(true)],
      [256, ...many.slice(120)],
      [0, settings(false)],
    ] as const;
    for (const [round, [parts, ...edit]] of edits.entries()) {
      const [bad, host] = [`bad-${round}`, `bad-${round}.test`];
      const neighbour = manyHosts.find((each) => partKeyOf(each) === partKeyOf(host)) ?? assert.fail("no neighbour");
      load = startLoad({ port, host: neighbour }, "/");
      await apply(...edit, httpFilter(bad, badTemplate), route(bad, host, [filterRef(bad)]));
      await eventually({ port, host }, "/", ({ status }) => status === 500, { withinMs: 30_000 });
      assert.ok(control.reconciler.quarantined.get(`HTTPFilter team-a/${bad}`));
      assert.equal(control.reconciler.ir.routeTables.get(`team-a/gw|${port}`)?.split?.parts ?? 0, parts);
      await until(isSwitched, 30_000);
      await untilSplit(parts > 0);
      assert.deepEqual([...(await load.stop()).keys()], ["200"], `edit ${round}`);
    }
    await remove(...many);
  });

  it("lose no request while the setting changes, or the operator restarts", async () => {
    load = startLoad({ port, host: "r2.example.com" }, "/");
    for (const isOn of [false, true, false, true]) {
      await setSplit(isOn);
      await untilSplit(isOn);
    }
    // Each new operator finds Envoy with the form that it wants, or with the other.
    for (const [round, minHosts] of [0, 0, 100, 0].entries()) {
      await control.close();
      control = await startControlPlane(folder);
      await control.apply(
        joinDocuments(
          allowingClass([], { proxy: { splitRouteTables: { minHosts } } }),
          httpGateway(port),
          service("app", [backend]),
          typedFilter("limit", { localRateLimit: { requests: 3, per: "1h" } }),
          route("one", "one.test", [filterRef("limit")]),
          route("r2", "r2.example.com", [], `again-${round}`),
        ),
      );
      await untilRoute("r2.example.com", `again-${round}`);
      await untilSplit(minHosts === 0);
    }
    assert.deepEqual([...(await load.stop()).keys()], ["200"]);
  });
});
