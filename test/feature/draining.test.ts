// The end of a proxy as a kubelet brings it about, tried on a real Envoy: first its hook, then SIGTERM.
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { Agent, request } from "node:http";
import { connect as connectHttp2 } from "node:http2";
import { connect } from "node:net";
import { join } from "node:path";
import { type AdsServer, createAdsServer } from "../../operator/src/serve/ads/index.ts";
import { silentLogger } from "../../operator/src/core/lib/index.ts";
import { createReconciler, type Reconciler } from "../../operator/src/serve/reconcile/index.ts";
import { buildBootstrap, checkExtension } from "../../operator/src/xds/index.ts";
import { changesOf, type DataPlaneOptions } from "../e2e/support/control-plane.ts";
import { allowingClass, atPath, httpFilter, rules } from "../e2e/support/filters.ts";
import { filterRef } from "../support/manifest.ts";
import { httpGateway, httpRoute, joinDocuments } from "../e2e/support/manifests.ts";
import { startCgroupStandIn } from "../e2e/support/measured-gateway.ts";
import { envoyBinary } from "../support/envoy.ts";
import { freePort } from "../support/free-port.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { placed } from "../support/translation.ts";
import { until } from "../support/wait.ts";

const redirect = { type: "RequestRedirect", requestRedirect: { hostname: "unused.example" } };
const gateway = joinDocuments(
  allowingClass(["envoy.filters.http.health_check"]),
  httpGateway(80),
  httpRoute("health", undefined, rules({ ...atPath("/healthz"), filters: [filterRef("health"), redirect] })),
  httpFilter("health", ["health_check", "HealthCheck", { passThroughMode: false }]),
);

const drain = { path: "/drain-7b0c", seconds: 2 };

type Answer = { readonly status: number; readonly closes: boolean };

/** A port of this host, or the path of a socket. */
const ask = (at: number | string, path: string, agent: Agent | false = false, method = "GET"): Promise<Answer> =>
  new Promise((resolve, reject) => {
    const place = typeof at === "number" ? { host: "127.0.0.1", port: at } : { socketPath: at };
    const asked = request({ ...place, path, agent, method }, (response) => {
      response.resume();
      response.on("end", () =>
        resolve({ status: response.statusCode ?? 0, closes: response.headers.connection === "close" }),
      );
    });
    asked.on("error", reject);
    asked.end();
  });

describe("the shutdown of a proxy", function () {
  this.timeout(60_000);
  let folder: string;
  let ads: AdsServer;
  let reconciler: Reconciler;
  let envoy: ChildProcess;
  let port: number;
  let probePort: number;

  beforeEach(async () => {
    folder = temporaryFolder("draining");
    [port, probePort] = [await freePort(), await freePort()];
    ads = createAdsServer({ logger: silentLogger });
    await ads.listen(`unix:${folder}/ads.sock`);
    reconciler = createReconciler({
      logger: silentLogger,
      settings: { controllerName: "gatewright.dev/gateway-controller", rootNamespace: "gatewright-system" },
      checkExtension,
      publisher: ads,
    });
    reconciler.place("team-a/gw", { ...placed("127.0.0.1"), bind: () => ({ address: "127.0.0.1", port }) });
    reconciler.apply(changesOf(gateway));
    reconciler.synced();
    await reconciler.settled();
    await startEnvoy();
  });

  async function startEnvoy(alter?: DataPlaneOptions["alter"]) {
    const bootstrap = buildBootstrap({
      watchesCgroup: alter !== undefined,
      nodeId: "pod-1",
      nodeCluster: "team-a/gw",
      ads: { path: join(folder, "ads.sock") },
      admin: { path: join(folder, "admin.sock") },
      probePort,
      drain,
    });
    await writeFile(join(folder, "bootstrap.json"), JSON.stringify(alter?.(bootstrap) ?? bootstrap));
    const flags = ["--disable-hot-restart", "--concurrency", "1", "--log-level", "off"];
    envoy = spawn(await envoyBinary(), ["-c", join(folder, "bootstrap.json"), ...flags], { stdio: "ignore" });
    await until(async () => Boolean(await ask(port, "/", false).catch(() => undefined)), 30_000);
  }

  afterEach(async () => {
    if (envoy.exitCode === null && envoy.kill("SIGKILL")) await once(envoy, "exit");
    await reconciler.close();
    await ads.close(0);
  });

  it("fails no request: it drains old and new connections while it keeps serving", async () => {
    const agents = Array.from({ length: 4 }, () => new Agent({ keepAlive: true, maxSockets: 1 }));
    const end = new AbortController();
    const last = new Map<Agent, Answer>();
    const clients = agents.map(async (agent) => {
      while (!end.signal.aborted) {
        const answer = await ask(port, "/", agent);
        // Nothing is routed: what counts is that Envoy has answered.
        assert.equal(answer.status, 404);
        last.set(agent, answer);
      }
    });
    assert.ok((await ask(probePort, "/ready", false)).status === 200);
    // The kubelet waits for the answer, and then ends it: by then all that follows must be so.
    assert.equal((await ask(probePort, drain.path, false)).status, 200);
    assert.equal((await ask(port, "/", false)).status, 404, "who does not know yet is served");
    assert.equal((await ask(probePort, "/ready", false)).status, 200);
    end.abort();
    await Promise.all(clients);
    assert.deepEqual(
      [...last.values()].map(({ closes }) => closes),
      agents.map(() => true),
      "nobody has a connection left that SIGTERM could break",
    );
    envoy.kill("SIGTERM");
    const [code]: unknown[] = await once(envoy, "exit");
    assert.equal(code, 0);
  });

  it("fails the health checks of load balancers, and stays ready for kube-proxy", async () => {
    assert.equal((await ask(port, "/healthz")).status, 200);
    await ask(probePort, drain.path);
    assert.equal((await ask(port, "/healthz")).status, 503);
    assert.equal((await ask(probePort, "/ready")).status, 200);
  });

  it("closes idle connections at the end without a reset", async () => {
    const plain = connect(port, "127.0.0.1");
    const session = connectHttp2(`http://127.0.0.1:${port}`);
    const seen: string[] = [];
    for (const event of ["end", "error"]) plain.on(event, () => seen.push(`plain ${event}`));
    for (const event of ["error", "goaway"]) session.on(event, () => seen.push(`HTTP/2 ${event}`));
    plain.write("GET / HTTP/1.1\r\nhost: a.example\r\n\r\n");
    assert.match(String(await once(plain, "data")), /^HTTP\/1.1 404 /);
    const first = session.request({ ":path": "/" }).resume();
    await once(first, "end");
    await ask(probePort, drain.path, false);
    assert.deepEqual(seen, [], "until the end they could have been used");
    const ends = [once(plain, "close"), once(session, "close")];
    envoy.kill("SIGTERM");
    await Promise.all(ends);
    assert.deepEqual(seen, ["plain end"]);
  });

  it("drains long-idle connections with their next request", async () => {
    const plain = connect(port, "127.0.0.1");
    const session = connectHttp2(`http://127.0.0.1:${port}`);
    await Promise.all([once(plain, "connect"), once(session, "connect")]);
    await ask(probePort, drain.path, false);
    const ends = [once(plain, "end"), once(session, "goaway")];
    plain.write("GET / HTTP/1.1\r\nhost: a.example\r\n\r\n");
    assert.match(String(await once(plain, "data")), /^HTTP\/1.1 404 [\s\S]*\r\nconnection: close\r\n/);
    await once(session.request({ ":path": "/" }).resume(), "end");
    await Promise.all(ends);
  });

  it("cannot be triggered without the hook's path", async () => {
    assert.equal((await ask(probePort, "/drain", false)).status, 404);
    const agent = new Agent({ keepAlive: true });
    assert.equal((await ask(port, "/", agent)).closes, false);
    agent.destroy();
  });

  it("answers probes with a PROXY header, whose address opens no other path", async () => {
    for (const [path, status] of Object.entries({ "/ready": 200, "/drain": 404, "/healthcheck/fail": 404 })) {
      const socket = connect(probePort, "127.0.0.1");
      socket.write(`PROXY TCP4 127.0.0.1 127.0.0.1 1000 19001\r\nGET ${path} HTTP/1.1\r\nhost: pod\r\n\r\n`);
      const answer = String(await once(socket, "data"));
      socket.destroy();
      assert.match(answer, new RegExp(`^HTTP/1.1 ${status} `));
    }
  });

  it("can be probed, scraped and drained while Envoy sheds load", async () => {
    envoy.kill("SIGKILL");
    await once(envoy, "exit");
    await using started = new AsyncDisposableStack();
    const { alter, use } = await startCgroupStandIn(started);
    // Lowers the share of the heap at which Envoy refuses requests.
    const refusing = /(stop_accepting_requests.*?"value":)[\d.]+/;
    await startEnvoy((bootstrap) => JSON.parse(JSON.stringify(alter(bootstrap)).replace(refusing, "$1 0.00001")));
    while ((await ask(port, "/")).status !== 503);
    await use(1);
    const isPaused = /^envoy_overload_\w*stop_accepting_connections_active\S* 1$/m;
    while (!isPaused.test(await (await fetch(`http://127.0.0.1:${probePort}/stats/prometheus`)).text()));
    for (const path of ["/ready", "/stats/prometheus", drain.path])
      assert.equal((await ask(probePort, path)).status, 200, path);
  });

  it("cannot be caused through the admin interface, which answers only probes and metrics", async () => {
    const admin = join(folder, "admin.sock");
    for (const path of ["/ready", "/stats/prometheus?usedonly"]) assert.equal((await ask(admin, path)).status, 200);
    for (const path of ["/config_dump", "/certs", "/clusters", "/stats", "/ready/../config_dump"])
      assert.equal((await ask(admin, path)).status, 403, path);
    for (const path of [
      "/quitquitquit",
      "/runtime_modify?a=b",
      "/healthcheck/fail",
      "/drain_listeners?graceful&skip_exit",
      "/logging?level=trace",
    ])
      assert.equal((await ask(admin, path, false, "POST")).status, 403, path);
  });
});
