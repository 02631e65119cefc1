import assert from "node:assert/strict";
import { root } from "../../support/extension-manifests.ts";
import { type GuardedGateway, startGuardedGateway } from "../support/guard-edits.ts";
import { extensionForms, type Guard, type Setup } from "../support/guard-setup.ts";

const usual: Guard = {
  form: "lua",
  mark: "x-red",
  alias: "a",
  phase: "AUTHN",
  priority: 0,
  target: "all",
  ports: "all",
  failStrategy: "FAIL_CLOSE",
  build: 0,
  isBroken: false,
};

const setupOf = (...guards: readonly Partial<Guard>[]): Setup => ({
  guards: guards.map((guard) => ({ ...usual, ...guard })),
  hasSecondListener: false,
  listenerHasHostname: false,
  routes: "one",
});

const none = { served: new Set(), refused: new Set() };

describe("an edit of an extension that guards", function () {
  this.timeout(90_000);
  let gateway: GuardedGateway;
  before(async () => {
    gateway = await startGuardedGateway();
  });
  after(() => gateway.close());

  for (const [at, form] of extensionForms.entries())
    it(`changes no answer if it changes the phase, name, selection, build or kind of a ${form} guard`, async () => {
      const changes: readonly Partial<Guard>[] = [
        { phase: "AUTHZ" },
        { phase: "STATS" },
        { phase: "AUTHN", alias: "b" },
        { alias: "a" },
        { priority: 1, target: "class", ports: "first" },
        { failStrategy: "FAIL_OPEN", build: 1 },
        { form: extensionForms.at(at - 1) ?? form, phase: "AUTHZ" },
      ];
      let guard: Partial<Guard> = { form };
      await gateway.edit(setupOf(guard));
      for (const change of changes) {
        guard = { ...guard, ...change };
        assert.deepEqual(await gateway.edit(setupOf(guard)), none, JSON.stringify(change));
      }
    });

  it("changes no answer if a script and a filter swap what they refuse", async () => {
    await gateway.edit(setupOf({ mark: "x-red" }, { form: "listener", mark: "x-blue" }));
    assert.deepEqual(await gateway.edit(setupOf({ mark: "x-blue" }, { form: "listener", mark: "x-red" })), none);
  });

  it("changes no answer if a module with an override takes the place of a filter, or of its own configuration", async () => {
    for (const form of ["rule", "module"] as const) {
      await gateway.edit(setupOf({ form }));
      assert.deepEqual(await gateway.edit(setupOf({ form: "override" })), none, form);
    }
  });

  it("serves no guarded request if a module's default changes together with its overrides, or its routes", async () => {
    const exemption = { form: "exemption" } as const;
    const others: readonly Setup[] = [
      setupOf({ form: "override" }),
      setupOf({ form: "EnvoyFilter" }),
      setupOf({ form: "override", phase: "AUTHZ" }),
      setupOf({ ...exemption, mark: "x-blue" }, { form: "rule" }),
    ];
    await gateway.edit(setupOf(exemption));
    for (const setup of others.flatMap((other) => [other, setupOf(exemption)]))
      assert.deepEqual((await gateway.edit(setup)).served, new Set(), JSON.stringify(setup.guards));
  });

  it("serves no guarded request if the module's build changes in that edit too", async () => {
    const [strict, loose] = [setupOf({ form: "exemption" }), setupOf({ form: "override", build: 1 })];
    await gateway.edit(strict);
    for (const setup of [loose, strict, loose, strict])
      assert.deepEqual((await gateway.edit(setup)).served, new Set(), JSON.stringify(setup.guards));
  });

  it("changes no answer if a plugin is renamed together with a change of routes", async () => {
    await gateway.edit(setupOf({ form: "wasm" }));
    assert.deepEqual(await gateway.edit({ ...setupOf({ form: "wasm", alias: "b" }), routes: "two" }), none);
  });

  it("applies to a listener that was removed before the edit, and returns", async () => {
    const guards: readonly Partial<Guard>[] = [
      {},
      { form: "module", phase: "STATS", mark: "x-blue" },
      { form: "override", phase: "AUTHZ", mark: "x-green" },
    ];
    const earlier = setupOf({ form: "none" }, { form: "none" }, { ...guards[2], build: 1 });
    await gateway.edit({ ...earlier, hasSecondListener: true });
    await gateway.edit(setupOf());
    await gateway.edit(setupOf(...guards));
    assert.deepEqual(await gateway.edit({ ...setupOf(...guards), hasSecondListener: true }), none);
  });

  it("keeps the filter that it replaces while its code is fetched, and then fails closed", async () => {
    await gateway.edit(setupOf({ form: "listener", mark: "x-green" }));
    const isClosed = async () => {
      while (await gateway.isServed({ port: 0, path: "/a", mark: "x-plain" }));
      const { status } = await gateway.product.statusWhen("TrafficExtension", root, "guard-0a", () => true);
      assert.equal(status.conditions?.[1]?.reason, "Pending");
    };
    gateway.holdDownloadsUntil(isClosed());
    assert.deepEqual((await gateway.edit(setupOf({ form: "wasm", mark: "x-green" }))).served, new Set());
  });

  it("is Programmed only when Envoy has applied it", async () => {
    await gateway.edit(setupOf({ form: "none" }));
    const pid = Number(/envoyPid=(\d+)/.exec(gateway.product.output())?.[1]);
    process.kill(pid, "SIGSTOP");
    const edited = gateway.edit(setupOf({}));
    try {
      const { status } = await gateway.product.statusWhen("TrafficExtension", root, "guard-0a", () => true);
      assert.partialDeepStrictEqual(status.conditions?.[1], { status: "False", message: "Envoy is loading it" });
    } finally {
      process.kill(pid, "SIGCONT");
      await edited;
    }
  });
});
