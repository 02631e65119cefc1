// A real Envoy learns its zone from the EndpointSlice of its Gateway's Service.
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { manifestText } from "../../support/manifest.ts";
import { type ControlPlane, type DataPlane, startControlPlane, startDataPlane } from "../support/control-plane.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";

const slice = (name: string, labels: object, rest: object) =>
  manifestText("EndpointSlice", { name, namespace: "team-a", labels }, { addressType: "IPv4", ...rest });

const envoyAt = (zone: string, nodeName: string) =>
  slice(
    "gw",
    { "app.kubernetes.io/name": "gatewright-proxy" },
    {
      endpoints: [{ addresses: ["192.0.2.1"], zone, nodeName, targetRef: { kind: "Pod", name: "envoy" } }],
    },
  );

describe("topology hints", function () {
  this.timeout(120_000);
  let [folder, port] = ["", 0];
  let backends: readonly EchoBackend[] = [];
  let control: ControlPlane;
  let envoy: DataPlane;

  /** The backend `a1` is on the node `a1` in the zone `a`. */
  const endpoints = (more: (name: string) => object = () => ({})) =>
    backends.map(({ name, port: own }) =>
      slice(
        name,
        { "kubernetes.io/service-name": "app" },
        {
          ports: [{ name: "http", port: own }],
          endpoints: [
            { addresses: ["127.0.0.1"], zone: name[0], hints: { forZones: [{ name: name[0] }] }, ...more(name) },
          ],
        },
      ),
    );

  async function reaches(expected: string, ...documents: readonly string[]): Promise<void> {
    await control.apply(joinDocuments(...documents));
    const target = { port, host: "app.test" };
    await eventually(target, "/", ({ status }) => status === 200, { withinMs: 60_000 });
    let seen = "";
    for (const deadline = Date.now() + 20_000; seen !== expected && Date.now() < deadline;) {
      const answers = await Promise.all(Array.from({ length: 40 }, () => send(target, "/")));
      seen = [...new Set(answers.map(({ echo }) => echo?.backend ?? "none"))].toSorted().join(" ");
    }
    assert.equal(seen, expected);
  }

  before(async () => {
    [folder, port] = await Promise.all([mkdtemp(join(tmpdir(), "gatewright-zones-")), freePort()]);
    backends = await Promise.all(["a1", "a2", "b1"].map((name) => startEchoBackend(name)));
    control = await startControlPlane(folder);
    const node = { id: "team-a/envoy", cluster: "team-a/gw" };
    envoy = await startDataPlane(folder, { alter: (bootstrap) => ({ ...bootstrap, node }) });
    const route = httpRoute("app", undefined, "  rules: [{backendRefs: [{name: app, port: 80}]}]");
    await reaches("a1 a2 b1", gatewayClass, httpGateway(port), route, service("app", []), ...endpoints());
  });

  after(async () => {
    await Promise.all([envoy?.kill(), control?.close(), ...backends.map((each) => each.close())]);
    await rm(folder, { recursive: true, force: true });
  });

  it("keep requests in the Envoy's zone", async () => {
    await reaches("b1", envoyAt("b", "b1"));
    await reaches("a1 a2", envoyAt("a", "a2"));
  });

  it("fall back while the zone has no ready endpoint", async () => {
    await reaches("b1", ...endpoints((name) => ({ conditions: { ready: name === "b1" } })));
    await reaches("a1 a2", ...endpoints());
  });

  it("are ignored if an endpoint has none", () =>
    reaches("a1 a2 b1", ...endpoints((name) => (name === "a1" ? { hints: {} } : {}))));

  it("prefer the Envoy's node, and then its zone", async () => {
    await reaches("a2", ...endpoints((name) => ({ hints: { forZones: [{ name: name[0] }], forNodes: [{ name }] } })));
    await reaches("a1 a2", envoyAt("a", "a3"));
  });
});
