import assert from "node:assert/strict";
import { envoyFilter, extension, grant, greeting, root } from "../../support/extension-manifests.ts";
import { eventually, send } from "../../support/http-client.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { buildModule } from "../../support/native-module.ts";
import { pushImage } from "../../support/push-image.ts";
import { startRegistry } from "../../support/registry.ts";
import { backendRefs, type ExtendedGateway, startExtendedGateway } from "../support/extensions.ts";
import { atPath, rules } from "../support/filters.ts";
import { httpRoute } from "../support/manifests.ts";

const team = { namespace: "team-a" };
const routeWith = (filters: readonly object[]) =>
  httpRoute("shop", "app.example", rules({ name: "cart", ...atPath("/cart"), filters, backendRefs }));

describe("a TrafficExtension with a dynamic module", function () {
  this.timeout(90_000);
  let gateway: ExtendedGateway;
  let hello: object;
  let resets = 0;
  const module = (more = {}, spec = {}) => extension("module", { ...spec, dynamicModule: { ...hello, ...more } });
  before(async () => {
    gateway = await startExtendedGateway();
    hello = { ...(await gateway.ship((await buildModule()).bytes)), filterName: "hello" };
  });
  beforeEach(async () => {
    await gateway.configure({ modules: { enabled: true } });
    // A test that waits only for a status may end while the last reset still runs.
    const reset = `reset-${++resets}`;
    await gateway.apply(extension("reset", greeting(reset)));
    await gateway.stamps("x-greeting", reset);
  });
  after(() => gateway.close());

  it("gets its configuration, and runs in order with scripts", async () => {
    await gateway.apply(
      module({ filterConfig: { b: 1, a: ["x"] } }, { priority: 2 }),
      extension("before", { priority: 3, ...greeting("before ") }),
      extension("after", { priority: 1, ...greeting("overwritten") }),
    );
    const { headers } = await gateway.stamps("x-greeting", "before hello");
    assert.equal(headers["x-greeting-config"], '{"a":["x"],"b":1}');
    assert.equal(await gateway.reports("module", "ModuleCompatible=True"), "Envoy 1.40");
    await gateway.apply(module({ filterConfig: { b: 2 } }));
    await gateway.stamps("x-greeting-config", '{"b":2}');
    await gateway.apply(module({ filterConfigText: "x-auth" }));
    await gateway.stamps("x-greeting-config", "x-auth");
  });

  it("runs only while modules are enabled, and only from the root namespace", async () => {
    await gateway.apply(extension("module", { dynamicModule: hello }, "team-a"));
    assert.match(
      await gateway.reports("module", "Accepted=False NotAllowed", team),
      /must be created in root namespace "gatewright-system"/,
    );
    await gateway.stamps("x-greeting", undefined);
    await gateway.configure({ rootNamespace: "team-a", modules: { enabled: true } });
    await gateway.stamps("x-greeting", "hello");
    await gateway.configure({ rootNamespace: "team-a" });
    await gateway.stamps("x-greeting", undefined);
  });

  it("lets a team use a registered module, and follows changes of the registration", async () => {
    const register = (more: object) =>
      gateway.configure({
        modules: { enabled: true, registered: [{ name: "greeter", envoyVersion: "1.40", ...hello, ...more }] },
      });
    await gateway.apply(
      extension("ours", { dynamicModule: { name: "greeter", filterConfig: { team: "a" } } }, "team-a"),
    );
    await gateway.reports("ours", "Accepted=False RefNotFound", team);
    await register({ filterName: "reject" });
    await gateway.reports("ours", "Programmed=False Rejected", team);
    await register({});
    await gateway.stamps("x-greeting-config", '{"team":"a"}');
    await register({ namespaces: ["team-b"] });
    await gateway.stamps("x-greeting", undefined);
  });

  for (const [fault, condition] of [
    [{ sha256: "0".repeat(64) }, "Programmed=False ChecksumMismatch"],
    [{ filterName: "reject" }, "Programmed=False Rejected"],
    [{ url: "oci://registry.invalid/module:1", imagePullSecret: "absent" }, "Accepted=False RefNotFound"],
  ] as const)
    it(`applies its fail strategy with ${condition}`, async () => {
      await gateway.apply(module(fault));
      await gateway.reports("module", condition);
      await gateway.answers(403);
      await gateway.apply(module({ ...fault, failStrategy: "FAIL_OPEN" }), extension("other", greeting("other")));
      await gateway.stamps("x-greeting", "other");
      await gateway.apply(module());
      await gateway.stamps("x-greeting", "hello");
    });

  it("comes from a registry without TLS only when insecureHosts has it", async () => {
    const registry = await startRegistry();
    try {
      const { bytes, sha256 } = await buildModule("http", { GREETING: gateway.folder });
      await pushImage(registry, "team/hello", "1", { layers: [{ files: { "libhello.so": bytes } }] });
      // This address leads to loopback without being named so.
      const host = `0.0.0.0:${await registry.serveOpenly({})}`;
      const fetch = { allowedCIDRs: ["0.0.0.0"] };
      await gateway.configure({ modules: { enabled: true, fetch } });
      await gateway.apply(module({ url: `oci://${host}/team/hello:1`, sha256 }));
      await gateway.product.outputWhen((text) => text.includes(`add ${host} to spec.modules.fetch.insecureHosts`));
      await gateway.reports("module", "Programmed=False Forbidden");
      await gateway.configure({ modules: { enabled: true, fetch: { ...fetch, insecureHosts: [host] } } });
      await gateway.stamps("x-greeting", gateway.folder);
    } finally {
      await registry.remove();
    }
  });

  it("is fetched again after an edit, if its image was missing or had the wrong label", async () => {
    const registry = await startRegistry();
    try {
      const { bytes, sha256 } = await buildModule("http", { GREETING: "corrected" });
      const host = `127.0.0.1:${await registry.serveOpenly({})}`;
      const push = (version: string) =>
        pushImage(registry, "hello", "1", {
          layers: [{ files: { "libhello.so": bytes } }],
          labels: { "io.envoyproxy.envoy.version": version },
        });
      const edit = (count: number) =>
        gateway.apply(module({ url: `oci://${host}/hello:1`, sha256, filterConfig: { count } }));
      await gateway.configure({ modules: { enabled: true, fetch: { insecureHosts: [host] } } });
      await edit(1);
      await gateway.reports("module", "Programmed=False NotFound");
      await push("1.38");
      await edit(2);
      await gateway.reports("module", "Programmed=False IncompatibleVersion");
      await push("1.40");
      await edit(3);
      await gateway.stamps("x-greeting", "corrected");
    } finally {
      await registry.remove();
    }
  });

  it("names the proxies that cannot load it", async () => {
    await gateway.apply(extension("module", { dynamicModule: hello }, root, "1.38"));
    assert.match(
      await gateway.reports("module", "ModuleCompatible=False IncompatibleVersion"),
      /team-a\/gw \(Envoy 1\.40\).*1\.38/,
    );
    await gateway.answers(403);
  });

  it("handles the connections of its ports with type NETWORK", async () => {
    const file = await gateway.ship((await buildModule("network", { REPLY: "closed by the module" })).bytes);
    await gateway.apply(
      module({ ...file, type: "NETWORK" }, { match: [{ ports: [{ number: gateway.second.port }] }] }),
    );
    await eventually(gateway.second, "/", ({ headers }) => headers["x-network"] === "closed by the module");
    assert.equal((await send(gateway.target, "/")).status, 200);
  });

  for (const delivery of ["Agent", "Mirror"])
    it(`takes a route's configuration from an EnvoyFilter, with delivery ${delivery}`, async () => {
      await gateway.configure({ modules: { enabled: true, delivery } });
      for (const name of ["cart", "team-a/shop", "team-a/shop/cart"]) {
        await gateway.apply(module({ filterConfig: {} }), routeWith([]), envoyFilter(name, { name }));
        await gateway.stamps("x-greeting-config", JSON.stringify({ name }), "/cart");
        await gateway.stamps("x-greeting-config", "{}");
      }
      await gateway.reports("override", "Accepted=True", { kind: "EnvoyFilter" });
    });

  it("reports an override that the module cannot take, and serves the other routes", async () => {
    const file = await gateway.ship((await buildModule("http", { NO_ROUTE_CONFIG: "" })).bytes);
    await gateway.apply(module(file, { phase: "AUTHZ" }), routeWith([]), envoyFilter("cart", {}));
    assert.match(await gateway.reports("override", "Accepted=False", { kind: "EnvoyFilter" }), /per_route_config_new/);
    await gateway.answers(500, "/cart");
    await gateway.stamps("x-greeting", "hello");
  });

  it("takes a rule's configuration from an HTTPFilter that has a grant", async () => {
    const filter = manifestText(
      "HTTPFilter",
      { name: "mine", ...team },
      {
        spec: {
          moduleOverride: { namespace: root, name: "module", filterConfig: { rule: 1 } },
          except: [{ path: { value: "/cart/usual" } }],
        },
      },
    );
    const objects = [module({ filterConfig: {} }), routeWith([filterRef("mine")]), filter];
    await gateway.apply(...objects);
    await gateway.reports("mine", "Accepted=False RefNotPermitted", { kind: "HTTPFilter", ...team });
    await gateway.answers(500, "/cart");
    const from = { group: "config.aether.io", kind: "HTTPFilter", ...team };
    await gateway.apply(...objects, grant(root, from, { group: "extensions.istio.io", kind: "TrafficExtension" }));
    await gateway.stamps("x-greeting-config", '{"rule":1}', "/cart");
    await gateway.stamps("x-greeting-config", "{}", "/cart/usual");
    await gateway.answers(400, "/cart;x");
    await gateway.stamps("x-greeting-config", "{}");
    const asText = objects.map((each) => each.replace('"filterConfig":{"rule":1}', '"filterConfigText":"rule 2"'));
    await gateway.apply(...asText, grant(root, from, { group: "extensions.istio.io", kind: "TrafficExtension" }));
    await gateway.stamps("x-greeting-config", "rule 2", "/cart");
  });
});
