import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { expectEnvoyDeaths } from "../../support/envoy-watch.ts";
import { calloutGrant, envoyFilter, extension, grant, root } from "../../support/extension-manifests.ts";
import { eventually, send, startLoad } from "../../support/http-client.ts";
import { buildModule, buildUnlinkable } from "../../support/native-module.ts";
import { refusingPlugin } from "../../support/refusing-plugin.ts";
import { backendRefs, type ExtendedGateway, startExtendedGateway } from "../support/extensions.ts";
import { atPath, rules } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { httpRoute } from "../support/manifests.ts";

describe("a bad module in standalone mode", function () {
  this.timeout(90_000);
  let gateway: ExtendedGateway;
  before(async () => {
    gateway = await startExtendedGateway();
    await eventually(gateway.target, "/", ({ status }) => status === 200, { withinMs: 80_000 });
  });
  after(() => gateway.close());

  const build = async (macros: Record<string, string>) => gateway.ship((await buildModule("faulty", macros)).bytes);
  const use = (module: object, spec = {}) =>
    gateway.apply(extension("door", { dynamicModule: { filterName: "hello", ...module }, ...spec }));
  const reports = (reason: string) => gateway.reports("door", `Programmed=False ${reason}`);

  it("gets its fail strategy if nothing ran before", async () => {
    const module = await build({ CRASH_IN_INIT: "" });
    await use(module);
    assert.match(await reports("Crashed"), /Segmentation fault.*; traffic is denied/);
    await gateway.answers(403);
    await use({ ...module, failStrategy: "FAIL_OPEN" });
    await gateway.answers(200);
    assert.doesNotMatch(gateway.product.output(), /exited unexpectedly/);
  });

  it("loses no request if it fails to load, because the last good build and configuration stay", async () => {
    const good = { ...(await build({ GREETING: "good" })), filterConfig: { to: "all" } };
    await use(good);
    await gateway.stamps("x-greeting", "good");
    const load = startLoad(gateway.target, "/", { connections: 2, pauseMs: 10 });
    try {
      for (const [module, reason, words] of [
        [await build({ NO_INIT: "" }), "Rejected", /program_init returned null/],
        [{ ...good, filterConfig: { to: "crash" } }, "Crashed", /Segmentation fault/],
        [await gateway.ship(await buildUnlinkable("library")), "MissingLibrary", /needs libq\.so\.6/],
        [{ ...good, filterName: "reject" }, "Rejected", /Failed to create filter config/],
      ] as const) {
        await use(module);
        assert.match(await reports(reason), new RegExp(`${words.source}.*; the previous code keeps running$`));
        const { headers } = await send(gateway.target, "/");
        assert.partialDeepStrictEqual(headers, { "x-greeting": "good", "x-greeting-config": '{"to":"all"}' });
      }
    } finally {
      await load.stop();
    }
    assert.deepEqual([...(await load.stop()).keys()], ["200"]);
  });

  for (const [kind, namespace] of Object.entries({ EnvoyFilter: root, HTTPFilter: "team-a" }))
    it(`closes only the rules of an ${kind} that crashes it, and loses no request to a good one`, async () => {
      const module = extension("module", { dynamicModule: { filterName: "hello", ...(await build({})) } });
      const group = "config.aether.io";
      const filters = kind === "HTTPFilter" ? [filterRef("override")] : [];
      const override = (filterConfig: object) =>
        gateway.apply(
          module,
          httpRoute("own", "app.example", rules({ ...atPath("/own"), filters, backendRefs })),
          grant(
            root,
            { group, kind: "HTTPFilter", namespace },
            { group: "extensions.istio.io", kind: "TrafficExtension" },
          ),
          kind === "EnvoyFilter"
            ? envoyFilter("team-a/own", filterConfig)
            : JSON.stringify({
                apiVersion: `${group}/v1`,
                kind,
                metadata: { name: "override", namespace },
                spec: { moduleOverride: { namespace: root, name: "module", filterConfig } },
              }),
        );
      const serves = async (to: string) => {
        await override({ to });
        await gateway.stamps("x-greeting-config", JSON.stringify({ to }), "/own");
      };
      await serves(kind);
      const load = startLoad(gateway.target, "/own", { connections: 2, pauseMs: 10 });
      await serves("next").finally(load.stop);
      assert.deepEqual([...(await load.stop()).keys()], ["200"]);
      await override({ to: "crash" });
      const message = await gateway.reports("override", "Accepted=False Crashed", { kind, namespace });
      assert.match(message, /Segmentation fault/);
      await gateway.answers(500, "/own");
      assert.equal((await send(gateway.target, "/")).status, 200);
      await serves("mended");
      assert.doesNotMatch(gateway.product.output(), /exited unexpectedly/);
    });

  it("is a wasm plugin whose last good build stays, also without a hash", async () => {
    const path = `${gateway.folder}/plugin.wasm`;
    const start = async (how: Parameters<typeof refusingPlugin>[1], spec = {}) => {
      await writeFile(path, refusingPlugin(`x-${how}`, how));
      await gateway.apply(
        extension("door", { wasm: { url: `file://${path}`, pluginConfig: { how } }, ...spec }),
        calloutGrant,
      );
    };
    await start("good");
    await gateway.answers(401, "/", { headers: { "x-good": "1" } });
    for (const [how, words] of [
      ["traps", /proxy_on_configure failed.*unreachable/],
      ["rejects", /^(?!.*unreachable).*Unable to create Wasm/],
    ] as const) {
      await start(how);
      await gateway.product.statusWhen("TrafficExtension", root, "door", ({ status }) =>
        words.test(status.conditions?.[1]?.message ?? ""),
      );
      assert.match(await reports("Rejected"), /the previous code keeps running$/);
      assert.equal((await send(gateway.target, "/")).status, 200);
      assert.equal((await send(gateway.target, "/", { headers: { "x-good": "1" } })).status, 401);
    }
    await start("calls", { backendRefs: [{ namespace: "team-a", name: "helper", port: 80 }] });
    await gateway.answers(401, "/", { headers: { "x-calls": "1" } });
    assert.match(await gateway.reports("door", "Programmed=True"), /no trial: it needs a backend to start/);
  });

  it("does not bring back the code of an extension that was deleted while standalone mode was stopped", async () => {
    const good = await build({ GREETING: "good" });
    for (const restarts of [false, true]) {
      await use(good);
      await gateway.stamps("x-greeting", "good");
      await gateway.product.stop();
      await gateway.apply();
      await gateway.product.start();
      await gateway.answers(200);
      if (restarts) await gateway.product.stop();
      await use({ ...good, sha256: "a".repeat(64) });
      if (restarts) await gateway.product.start();
      assert.match(await reports("ChecksumMismatch"), /; traffic is denied$/);
      await gateway.answers(403);
    }
  });

  it("is withdrawn after a request has crashed Envoy, until the next edit", async () => {
    expectEnvoyDeaths();
    const good = await build({ GREETING: "good" });
    await use(good);
    await gateway.stamps("x-greeting", "good");
    const bad = await build({ CRASH_ON_PATH: "", GREETING: "bad" });
    await use(bad);
    await gateway.stamps("x-greeting", "bad");
    await assert.rejects(async () => {
      for (;;) await send(gateway.target, "/boom", { headers: { cookie: "id=SECRET" } });
    });
    assert.match(await reports("CrashedInTraffic"), /an Envoy of team-a\/gw crashed .*Segmentation fault/);
    await gateway.stamps("x-greeting", "good");
    assert.doesNotMatch(gateway.product.output(), /SECRET/);

    await gateway.product.stop();
    await writeFile(new URL(good.url), "a later build");
    await gateway.product.start();
    const { headers } = await gateway.answers(200);
    assert.equal(headers["x-greeting"], "good", "after a restart");
    await reports("CrashedInTraffic");
    assert.match(await gateway.reports("door", "ModuleCompatible=Unknown CrashedInTraffic"), /has failed/);
    await use(bad, { priority: 1 });
    await gateway.stamps("x-greeting", "bad");
  });
});
