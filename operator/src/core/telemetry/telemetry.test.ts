import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { createMetrics, type HttpEndpoints, serveHealth, serveMetrics } from "./index.ts";

describe("telemetry", () => {
  const open: HttpEndpoints[] = [];
  afterEach(async () => {
    for (const endpoints of open.splice(0)) await endpoints.close();
  });

  async function get({ port }: HttpEndpoints, path: string, method = "GET") {
    const response = await fetch(`http://127.0.0.1:${port}${path}`, { method });
    return { status: response.status, body: await response.text(), type: response.headers.get("content-type") };
  }

  it("is healthy while it responds, and ready when all checks pass", async () => {
    let problem: string | undefined = "HTTPRoutes are not listed yet";
    const health = await serveHealth(0, [
      { name: "objects", problem: () => problem },
      { name: "xds", problem: () => undefined },
    ]);
    open.push(health);
    assert.deepEqual(await get(health, "/healthz"), { status: 200, body: "ok\n", type: "text/plain; charset=utf-8" });
    const notReady = await get(health, "/readyz");
    assert.deepEqual(
      [notReady.status, notReady.body],
      [503, "[-] objects: HTTPRoutes are not listed yet\n[+] xds\nnot ok\n"],
    );
    problem = undefined;
    assert.deepEqual((await get(health, "/readyz?verbose")).status, 200);
    assert.equal((await get(health, "/")).status, 404);
    assert.equal((await get(health, "/constructor")).status, 404);
    assert.equal((await get(health, "/healthz", "POST")).status, 405);
  });

  it("reads metrics on each scrape and drops samples that no longer exist", async () => {
    const metrics = createMetrics();
    let proxies = ["a", "b"];
    let pushes = 1;
    metrics.define({
      name: "gatewright_proxies",
      help: "Proxies.",
      kind: "gauge",
      labels: ["proxy"],
      read: () => proxies.map((proxy) => ({ labels: { proxy }, value: 1 })),
    });
    metrics.define({
      name: "gatewright_pushes_total",
      help: "Pushes.",
      kind: "counter",
      read: () => [{ value: pushes }],
    });
    const observe = metrics.histogram("gatewright_round_seconds", "Rounds.", [0.01, 0.1]);
    observe(0.05);
    const server = await serveMetrics(0, metrics);
    open.push(server);
    const first = await get(server, "/metrics");
    assert.match(first.type ?? "", /^text\/plain; version=0\.0\.4/);
    assert.match(first.body, /^gatewright_proxies\{proxy="b"\} 1$/m);
    assert.match(first.body, /^gatewright_round_seconds_bucket\{le="0\.01"\} 0$/m);
    assert.match(first.body, /^gatewright_round_seconds_bucket\{le="0\.1"\} 1$/m);
    assert.match(first.body, /^process_cpu_seconds_total /m);
    proxies = ["a"];
    pushes = 5;
    const second = (await get(server, "/metrics")).body;
    assert.doesNotMatch(second, /proxy="b"/);
    assert.match(second, /^gatewright_pushes_total 5$/m);
    assert.match((await get(server, "/metrics")).body, /^gatewright_pushes_total 5$/m);
  });

  it("reports a port in use and a metric that cannot be read", async () => {
    const metrics = createMetrics();
    metrics.define({
      name: "gatewright_broken",
      help: "Breaks.",
      kind: "gauge",
      read: () => {
        throw new Error("cannot be read");
      },
    });
    const server = await serveMetrics(0, metrics);
    open.push(server);
    await assert.rejects(serveHealth(server.port, []), /EADDRINUSE/);
    const answer = await get(server, "/metrics");
    assert.deepEqual([answer.status, answer.body], [500, "Error: cannot be read\n"]);
  });

  it("measures the event loop without waking it", async () => {
    // In a process of its own, because other tests turn the loop of this one.
    const program = `
      const { createMetrics } = await import(${JSON.stringify(import.meta.resolve("./index.ts"))});
      const metrics = createMetrics();
      const turns = () => performance.nodeTiming.uvMetricsInfo.loopCount;
      const before = turns();
      await new Promise((resolve) => setTimeout(resolve, 300));
      console.log(turns() - before);
      console.log(await metrics.text());`;
    const args = ["--conditions=source", "--input-type=module", "--eval", program];
    const { stdout: text } = await promisify(execFile)(process.execPath, args);
    // A timer of 10 ms would cause thirty turns.
    const turns = Number.parseInt(text, 10);
    assert.ok(turns < 15, `${turns} turns of an idle event loop`);
    assert.match(text, /^nodejs_eventloop_turns_total [1-9]/m);
    assert.match(text, /^nodejs_eventloop_busy_seconds_total 0*[1-9.]/m);
    assert.doesNotMatch(text, /nodejs_eventloop_lag/);
  });
});
