// Faults and wishes that users of other gateways have reported about standbys, credentials and InferencePools.
import assert from "node:assert/strict";
import {
  httpFilter,
  inferencePool,
  pickerService,
  pod,
  routeTo,
  toPool,
  toService,
} from "../../support/backend-objects.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { startEndpointPicker } from "../../support/endpoint-picker.ts";
import type { Answer } from "../../support/http-client.ts";
import { startHttpServer } from "../../support/http-server.ts";
import { manifest } from "../../support/manifest.ts";
import {
  type BackendGateway,
  headerCredential,
  route,
  secret,
  servicePolicy,
  startBackendGateway,
} from "../support/backend-gateway.ts";
import { service } from "../support/manifests.ts";

const to = (name: string) => ({ name, port: 80 });
const at = (path: string, backendRef: object) => ({ matches: [{ path: { value: path } }], backendRefs: [backendRef] });

const withRules = (name: string, host: string, ...rules: readonly object[]) =>
  manifest("HTTPRoute", name, {
    spec: { parentRefs: [{ name: "gw" }], hostnames: [`${host}.example.com`], rules },
  });

describe("reports about backends", function () {
  this.timeout(120_000);
  let gateway: BackendGateway;
  let one: EchoBackend;
  let two: EchoBackend;
  const closers: (() => unknown)[] = [];

  /** Waits until all these outcomes have occurred, and fails at any other after the first of them. */
  async function outcomesAre(
    name: string,
    outcomeOf: (answer: Answer) => string,
    expected: readonly string[],
    path = "/",
  ) {
    await gateway.when(name, (answer) => expected.includes(outcomeOf(answer)), path);
    const seen = new Set<string>();
    for (let count = 0; count < 10 || seen.size < expected.length; count++) {
      const outcome = outcomeOf(await gateway.ask(name, path));
      assert.ok(expected.includes(outcome), outcome);
      seen.add(outcome);
    }
  }

  const picked = ({ status, echo, headers }: Answer) =>
    echo ? `${echo.backend} by ${String(headers["x-picker"] ?? "nobody")}` : String(status);

  const pool = (name: string, { port }: EchoBackend, picker: object) => [
    inferencePool(name, [port], picker),
    pod(name, { app: name }, "127.0.0.1"),
  ];

  before(async () => {
    [one, two] = [await startEchoBackend("one"), await startEchoBackend("two")];
    const [red, blue] = [await startEndpointPicker("red"), await startEndpointPicker("blue")];
    closers.push(one.close, two.close, red.close, blue.close);
    gateway = await startBackendGateway([
      ...pickerService("red", red.port, "kubernetes.io/h2c"),
      ...pickerService("blue", blue.port, "kubernetes.io/h2c"),
      ...pickerService("down"),
      ...pool("red", one, { name: "red" }),
      ...pool("blue", two, { name: "blue" }),
    ]);
    await gateway.apply(service("one", [one]), service("two", [two]));
  });

  after(async () => {
    await gateway?.close();
    for (const close of closers) await close();
  });

  // https://github.com/envoyproxy/gateway/issues/5813
  it("fails over although the backendRef has a filter", async () => {
    const filters = [{ type: "RequestHeaderModifier", requestHeaderModifier: { set: [{ name: "x-a", value: "b" }] } }];
    const policy = servicePolicy("filtered", { failover: [to("two")] });
    await gateway.apply(service("filtered", []), policy, routeTo("filtered", { ...to("filtered"), filters }));
    assert.equal((await gateway.reaches("filtered", "two")).echo?.headers["x-a"], "b");
  });

  // https://github.com/kubernetes-sigs/gateway-api/issues/1802
  it("gives a standby only the share of its primary", async () => {
    await gateway.apply(
      service("shared", []),
      servicePolicy("shared", { failover: [to("two")] }),
      route("shared", { backendRefs: [to("shared"), to("one")] }),
    );
    await outcomesAre("shared", picked, ["one by nobody", "two by nobody"]);
  });

  // https://github.com/kgateway-dev/kgateway/issues/13507 and https://github.com/envoyproxy/gateway/issues/4564
  it("returns to a primary that passes its check again, and leaves one that Kubernetes removes while it passes", async () => {
    let status = 503;
    const server = await startHttpServer((_, response) => response.writeHead(status).end("primary"));
    closers.push(server.close);
    const healthCheck = { http: { path: "/" }, interval: "100ms", timeout: "5s" };
    const policy = servicePolicy("checked", { failover: [to("two")], healthCheck });
    await gateway.apply(service("checked", [server]), policy, route("checked"));
    await gateway.reaches("checked", "two");
    status = 200;
    await gateway.when("checked", ({ body }) => body === "primary");
    await gateway.apply(service("checked", [server]).replace("ready: true", "ready: false"));
    await outcomesAre("checked", picked, ["two by nobody"]);
  });

  // https://github.com/envoyproxy/gateway/issues/6890
  it("takes a bearer token from any key of a Secret", async () => {
    const backendCredential = { header: { prefix: "Bearer ", valueFrom: { name: "account", key: "token" } } };
    await gateway.apply(
      service("account", [one]),
      secret("account", { token: "a.b.c", namespace: "other" }),
      httpFilter("account", { targetRefs: [toService("account")], backendCredential }),
      route("account"),
    );
    assert.equal((await gateway.reaches("account", "one")).echo?.headers["authorization"], "Bearer a.b.c");
  });

  // https://github.com/envoyproxy/gateway/issues/5351
  it("gives each backend of a rule its own key", async () => {
    await gateway.apply(
      service("left", [one]),
      service("right", [two]),
      ...["left", "right"].flatMap((name) => headerCredential(toService(name), {}, name)),
      route("keys", { backendRefs: [to("left"), to("right")] }),
    );
    const keyed = ({ echo }: Answer) => `${echo?.backend} ${String(echo?.headers["authorization"])}`;
    await outcomesAre("keys", keyed, ["one left", "two right"]);
  });

  // https://github.com/istio/istio/issues/58392
  it("keeps the picker of each of several routes for one host", async () => {
    await gateway.apply(...["red", "blue"].map((name) => withRules(name, "routes", at(`/${name}`, toPool(name)))));
    await outcomesAre("routes", picked, ["one by red"], "/red");
    await outcomesAre("routes", picked, ["two by blue"], "/blue");
  });

  // https://github.com/higress-group/higress/issues/4393 and https://github.com/kgateway-dev/kgateway/issues/11981
  it("keeps the picker of each rule, and asks none for a Service beside them", async () => {
    await gateway.apply(
      withRules("rules", "rules", at("/a", toPool("red")), at("/b", toPool("blue")), at("/c", to("one"))),
    );
    await outcomesAre("rules", picked, ["one by red"], "/a");
    await outcomesAre("rules", picked, ["two by blue"], "/b");
    await outcomesAre("rules", picked, ["one by nobody"], "/c");
  });

  // https://github.com/istio/istio/issues/61594
  it("lets a pool without members fail only its own share", async () => {
    const backendRefs = [toPool("red"), toPool("vacant")];
    await gateway.apply(inferencePool("vacant", [two.port], { name: "blue" }), route("vacant", { backendRefs }));
    await outcomesAre("vacant", picked, ["one by red", "503"]);
  });

  // https://github.com/higress-group/higress/issues/4519
  it("keeps the failure mode of each pool of a rule", async () => {
    await gateway.apply(
      ...pool("open", one, { name: "down", failureMode: "FailOpen" }),
      ...pool("closed", two, { name: "down" }),
      route("modes", { backendRefs: [toPool("open"), toPool("closed")] }),
    );
    await outcomesAre("modes", picked, ["one by nobody", "503"]);
  });
});
