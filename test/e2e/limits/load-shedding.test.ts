// `loadShedding` and `healthCheck.port` of a ServicePolicy on a real Envoy.
import assert from "node:assert/strict";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { type BackendGateway, route, servicePolicy, startBackendGateway } from "../support/backend-gateway.ts";
import { service } from "../support/manifests.ts";

describe("load shedding", function () {
  this.timeout(120_000);
  const lasting = { window: "10m", minRequestsPerSecond: 0 };
  let gateway: BackendGateway;
  let app: EchoBackend;

  async function serve(name: string, spec: object): Promise<void> {
    await gateway.apply(service(name, [app]), servicePolicy(name, spec), route(name));
    await gateway.says(name, 200);
  }

  async function statuses(name: string, path: string, count = 60): Promise<readonly number[]> {
    const seen = new Set<number>();
    for (let sent = 0; sent < count; sent++) seen.add((await gateway.ask(name, path)).status);
    return [...seen].toSorted((left, right) => left - right);
  }

  before(async () => {
    app = await startEchoBackend("app");
    gateway = await startBackendGateway();
  });

  after(async () => {
    await gateway?.close();
    await app?.close();
  });

  it("sheds after errors of the backend, not of clients, and keeps its counts through an edit of the route", async () => {
    await serve("errors", { loadShedding: { successRate: {}, ...lasting } });
    assert.deepEqual(await statuses("errors", "/?status=404", 10), [404]);
    assert.deepEqual(await statuses("errors", "/?status=500", 200), [500, 503]);
    const responseHeaderModifier = { set: [{ name: "x-edited", value: "1" }] };
    await gateway.apply(route("errors", { filters: [{ type: "ResponseHeaderModifier", responseHeaderModifier }] }));
    await gateway.when("errors", ({ headers }) => headers["x-edited"] === "1");
    assert.deepEqual(await statuses("errors", "/", 150), [200, 503]);
  });

  it("sheds after slow responses, whose statuses stay as they are", async () => {
    await serve("slow", { loadShedding: { latency: { threshold: "1ms", percent: 100 }, ...lasting } });
    const slow = await gateway.says("slow", 201, "/?delay=10&status=201");
    assert.equal(slow.headers["x-gatewright-status"], undefined);
    assert.deepEqual(await statuses("slow", "/?delay=10", 150), [200, 503]);
  });

  it("does not take errors for slowness, nor a backend's header for its own", async () => {
    await serve("fast", { loadShedding: { latency: { threshold: "1h" }, ...lasting } });
    assert.deepEqual(await statuses("fast", "/?status=599&header=x-gatewright-status:200"), [599]);
    assert.equal((await gateway.ask("fast", "/", { method: "POST", body: "a".repeat(2_000_000) })).status, 200);
  });

  it("sheds nothing below the least rate", async () => {
    await serve("quiet", { loadShedding: { successRate: {}, minRequestsPerSecond: 100_000 } });
    assert.deepEqual(await statuses("quiet", "/?status=500"), [500]);
  });

  it("stops shedding after the window", async () => {
    await serve("brief", { loadShedding: { successRate: {}, window: "2s", minRequestsPerSecond: 0 } });
    await gateway.says("brief", 503, "/?status=500");
    let successes = 0;
    await gateway.when("brief", ({ status }) => (successes = status === 200 ? successes + 1 : 0) === 30);
  });

  it("checks the health of endpoints on the port that the policy names", async () => {
    const port = await freePort();
    const healthCheck = { port, interval: "100ms", timeout: "5s" };
    await gateway.apply(service("checked", [app]), servicePolicy("checked", { healthCheck }), route("checked"));
    await gateway.says("checked", 503);
    const health = await startEchoBackend("health", port);
    await gateway.reaches("checked", "app").finally(health.close);
  });
});
