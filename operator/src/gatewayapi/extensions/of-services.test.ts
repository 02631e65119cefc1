import assert from "node:assert/strict";
import { extension, extensionClass, grant, greeting } from "../../../../test/support/extension-manifests.ts";
import { manifestText } from "../../../../test/support/manifest.ts";
import { createWorld } from "../../../../test/support/translation.ts";
import { createTranslation } from "../translate.ts";

const group = "gateway.networking.k8s.io";
const inNamespace = (namespace: string, apiVersion: string, kind: string, name: string, spec: object) =>
  manifestText(kind, name, { apiVersion, spec }, { namespace });
const to = (name: string, port = 80) => ({ name, namespace: "shop", port });
const route = (rule: object, namespace = "shop", kind = "HTTPRoute") =>
  inNamespace(namespace, `${group}/v1`, kind, "r", { parentRefs: [{ name: "gw", namespace: "edge" }], rules: [rule] });
const guard = (spec: object = { atGateways: true }, ...names: readonly string[]) =>
  extension(
    "x",
    {
      targetRefs: ["app", ...names].map((name) => ({ kind: "Service", name })),
      phase: "AUTHZ",
      ...greeting(""),
      ...spec,
    },
    "shop",
  );

function openWorld(settings: object = {}) {
  const world = createWorld(createTranslation);
  world.apply(
    extensionClass({ trafficExtensions: { luaNamespaces: ["shop"], wasmNamespaces: ["shop"], ...settings } }),
  );
  const allowedRoutes = { namespaces: { from: "All" } };
  const listeners = [
    { name: "web", port: 80, protocol: "HTTP", allowedRoutes },
    { name: "raw", port: 81, protocol: "TCP", allowedRoutes },
  ];
  world.apply(inNamespace("edge", `${group}/v1`, "Gateway", "gw", { gatewayClassName: "gatewright", listeners }));
  world.place("edge/gw");
  const ports = [80, 90].map((port) => ({ name: `http-${port}`, port }));
  for (const name of ["app", "other"]) world.apply(inNamespace("shop", "v1", "Service", name, { ports }));
  world.apply(route({ backendRefs: [to("app")] }));
  return {
    ...world,
    running: () => (world.ir.listeners.get("edge/gw|80")?.extensions ?? []).map(({ ofService }) => ofService?.key),
    said: (key = "TrafficExtension shop/x") => JSON.stringify(world.statuses.get(key)?.status),
  };
}

describe("a TrafficExtension of a Service", () => {
  for (const [atGateways, byDefault, runs, warns] of [
    [undefined, undefined, true, false],
    [undefined, false, false, true],
    [undefined, true, true, false],
    [true, false, true, false],
    [false, true, false, false],
  ] as const)
    it(`with atGateways ${atGateways} in a class with ${byDefault} ${runs ? "runs" : "does not run"} at Gateways`, () => {
      const { apply, running, said } = openWorld({ atGateways: byDefault });
      apply(guard({ atGateways }));
      assert.deepEqual(running(), runs ? ["shop/x"] : []);
      assert.equal(said().includes("Service shop/app is reached without this extension by Gateway edge/gw"), warns);
      assert.equal(said().includes("runs at Gateway edge/gw"), runs);
    });

  it("follows the routes, the ports of its match, and the class's permission", () => {
    const { apply, running, said } = openWorld();
    apply(guard({ atGateways: true, match: [{ mode: "SERVER", ports: [{ number: 90 }] }] }));
    assert.deepEqual(running(), []);
    assert.match(said(), /gets requests from no Gateway/);
    apply(route({ backendRefs: [to("app", 90)] }));
    assert.deepEqual(running(), ["shop/x"]);
    apply(extensionClass({}));
    assert.deepEqual(running(), []);
    assert.match(said(), /NotAllowed/);
  });

  it("comes to no Gateway by a route without a grant", () => {
    const { apply, remove, running } = openWorld();
    remove("HTTPRoute shop/r");
    apply(guard());
    apply(route({ backendRefs: [to("app")] }, "edge"));
    assert.deepEqual(running(), []);
    apply(grant("shop", { group, kind: "HTTPRoute", namespace: "edge" }, { group: "", kind: "Service" }));
    assert.deepEqual(running(), ["shop/x"]);
  });

  it("names the Gateways at which it cannot run", () => {
    const { apply, said } = openWorld();
    apply(guard({ atGateways: true, lua: undefined, wasm: { url: "example.com/a", type: "NETWORK" } }));
    assert.match(said(), /by Gateway edge\/gw; a Gateway cannot run a Service's extension of type NETWORK/);
    apply(guard());
    apply(route({ backendRefs: [to("app")] }, "shop", "TCPRoute"));
    assert.match(said(), /by Gateway edge\/gw; it cannot run on the connections of a TCPRoute/);
  });

  it("is not passed by a mirror, a standby or a shared session", () => {
    const { apply, said } = openWorld();
    apply(guard());
    apply(
      route({
        filters: [{ type: "RequestMirror", requestMirror: { backendRef: to("app") } }],
        backendRefs: [to("other")],
      }),
    );
    assert.match(said("HTTPRoute shop/r"), /TrafficExtension shop\/x guards Service shop\/app, and mirrored requests/);
    const policy = {
      targetRefs: [{ group: "", kind: "Service", name: "other" }],
      failover: [{ name: "app", port: 80 }],
    };
    apply(inNamespace("shop", "config.aether.io/v1", "ServicePolicy", "p", policy));
    apply(route({ sessionPersistence: {}, backendRefs: [to("app"), to("other")] }));
    const all = () => said("ServicePolicy shop/p") + said("HTTPRoute shop/r");
    assert.match(all(), /without its TrafficExtension shop\/x.*their filters differ/);
    apply(guard({ atGateways: true }, "other"));
    assert.doesNotMatch(all(), /TrafficExtension|differ/);
  });
});
