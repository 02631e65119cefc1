// A new build or configuration reaches one of two real Envoys first, by the mirror and by the agent.
import assert from "node:assert/strict";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { readResponseCounts } from "../../../operator/src/operator/envoy-pods.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { until } from "../../support/wait.ts";
import { startEchoBackend } from "../../support/echo-backend.ts";
import { envoyFilter } from "../../support/extension-manifests.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send, startLoad, type Target } from "../../support/http-client.ts";
import { classWithModules, moduleExtension } from "../../support/module-manifests.ts";
import { type ModuleProxy, startModuleProxy } from "../../support/module-proxy.ts";
import { buildModule } from "../../support/native-module.ts";
import { httpGateway, httpRoute, service } from "../support/manifests.ts";
import { type ModuleOperator, startModuleOperator } from "../support/module-operator.ts";

const withinMs = 60_000;
const cluster = "team-a/gw";
const rules = `  rules:
  - {backendRefs: [{name: echo, port: 80}]}`;

for (const delivery of ["Mirror", "Agent"] as const)
  describe(`One Envoy first, with delivery ${delivery}`, function () {
    this.timeout(180_000);
    this.bail(true);
    const closing = new AsyncDisposableStack();
    const envoys = new Map<string, { readonly probePort: number; readonly proxy: ModuleProxy }>();
    const folder = temporaryFolder("first");
    let operator: ModuleOperator;
    let target: Target;
    let aheadMs = 0;

    const runtime = { image: "envoy", env: {} };
    const podsOf = () =>
      [...envoys].map(([envoy, { probePort }]) => ({
        envoy,
        isReady: true,
        runtime,
        answers: () => readResponseCounts("127.0.0.1", probePort),
      }));

    async function start(name: string): Promise<void> {
      const [probePort, identity] = [await freePort(), await operator.identityOf(cluster)];
      const hasAgent = delivery === "Agent";
      const options = { folder: join(folder, name), cluster, adsPort: operator.port, identity, hasAgent, probePort };
      envoys.set(name, { probePort, proxy: await startModuleProxy({ ...options, nodeId: name }) });
    }

    before(async () => {
      closing.defer(() => rm(folder, { recursive: true }));
      operator = await startModuleOperator(folder, {
        nowMs: () => Date.now() + aheadMs,
        cluster: { defaultImage: "envoy", isLeader: () => true, podsOf },
      });
      closing.defer(operator.close);
      const backend = await startEchoBackend("echo");
      closing.defer(backend.close);
      target = { port: await freePort(), host: "any.example" };
      await operator.apply(
        ...classWithModules({ delivery, firstEnvoyDuration: "1h" }),
        httpGateway(target.port),
        httpRoute("all", target.host, rules),
        httpRoute("own", "own.example", rules),
        service("echo", [backend]),
      );
      closing.defer(async () => {
        for (const { proxy } of envoys.values()) await proxy.stop();
      });
      await Promise.all([start("a"), start("b")]);
    });
    afterEach(function () {
      if (this.currentTest?.state !== "failed") return;
      const logs = [operator.log(), ...envoys.values().map(({ proxy }) => proxy.log())];
      process.stderr.write([operator.status(), ...logs.map((log) => log.slice(-2000))].join("\n"));
    });
    after(() => closing.disposeAsync());

    async function build(macros: Record<string, string>) {
      const { bytes, sha256 } = await buildModule("faulty", macros);
      await writeFile(join(folder, `${sha256}.so`), bytes);
      return { url: `file://${folder}/${sha256}.so`, sha256, imagePullSecret: undefined, filterConfig: { v: 1 } };
    }

    const use = (module: object, annotations = {}) => {
      const object = moduleExtension(module);
      return operator.apply({ ...object, metadata: { ...object.metadata, annotations } });
    };
    const reports = (pattern: RegExp) => until(() => pattern.test(operator.status()), withinMs);

    /** Both Envoys listen on one port, and the kernel gives each connection to one of them. Their own counters tell them apart. */
    async function ask(host: string): Promise<Record<string, string>> {
      const counts = () => Promise.all(podsOf().map(async ({ answers }) => (await answers())?.all));
      const seen: Record<string, string> = {};
      while (Object.keys(seen).length < envoys.size) {
        const before = await counts();
        const { status, headers } = await send({ ...target, host }, "/", { headers: { connection: "close" } });
        const now = await counts();
        const [name, ...others] = [...envoys.keys()].filter((_, at) => now[at] !== before[at]);
        if (name && others.length === 0)
          seen[name] = [status, headers["x-greeting"] ?? "-", headers["x-greeting-config"] ?? "-"].join(" ");
      }
      return seen;
    }

    async function serve(a: string, b: string, host = "any.example"): Promise<void> {
      const endMs = performance.now() + withinMs;
      let seen = await ask(host);
      while ((seen["a"] !== a || seen["b"] !== b) && performance.now() < endMs) seen = await ask(host);
      assert.deepEqual(seen, { a, b });
    }

    async function endWait(): Promise<void> {
      const load = startLoad(target, "/", { connections: 8, pauseMs: 20 });
      aheadMs += 3_600_000;
      await reports(/Programmed=True/).finally(load.stop);
      assert.deepEqual([...(await load.stop()).keys()], ["200"]);
    }

    it("leaves a new module that fails open to the first Envoy, and gives one that fails closed to all at once", async () => {
      await eventually(target, "/", ({ status }) => status === 200, { withinMs });
      const module = await build({ GREETING: "one" });
      await use({ ...module, failStrategy: "FAIL_OPEN" });
      await reports(/OnFirstEnvoy: it runs on a first; the other Envoys get it after 3600 s/);
      await serve('200 one {"v":1}', "200 - -");
      assert.match(
        await operator.metrics(),
        /^gatewright_module_on_first_envoy\{extension="gatewright-system\/hello"\} 1$/m,
      );
      await use(module);
      await serve('200 one {"v":1}', '200 one {"v":1}');
      await reports(/Programmed=True/);
      await operator.apply(envoyFilter("team-a/own", { of: "route" }).replace(".module:", ".hello:"));
      await serve('200 one {"of":"route"}', '200 one {"of":"route"}', "own.example");
    });

    it("keeps the other Envoy on the earlier build with its overrides, also after its restart, until the time is over", async () => {
      await use(await build({ GREETING: "two" }));
      await serve('200 two {"v":1}', '200 one {"v":1}');
      await envoys.get("b")?.proxy.stop();
      await start("b");
      await serve('200 two {"of":"route"}', '200 one {"of":"route"}', "own.example");
      await endWait();
      await serve('200 two {"of":"route"}', '200 two {"of":"route"}', "own.example");
    });

    it("does the same for a new configuration", async () => {
      await use({ ...(await build({ GREETING: "two" })), filterConfig: { v: 2 } });
      await serve('200 two {"v":2}', '200 two {"v":1}');
      await serve('200 two {"of":"route"}', '200 two {"of":"route"}', "own.example");
      await endWait();
      await serve('200 two {"v":2}', '200 two {"v":2}');
    });

    for (const what of ["build", "configuration"])
      it(`withdraws a ${what} that returns 500, which the other Envoy never does`, async () => {
        const [macros, v] = what === "build" ? [{ ANSWER_500: "" }, 2] : [{ GREETING: "two" }, "500"];
        await use({ ...(await build(macros)), filterConfig: { v } });
        await reports(/OnFirstEnvoy/);
        const load = startLoad(target, "/", { connections: 8, pauseMs: 20, headers: { connection: "close" } });
        await reports(
          /FailedInTraffic: .*the Envoy a answered \d+ of \d+ requests with 5xx.*the previous code keeps running/,
        ).finally(load.stop);
        await serve('200 two {"v":2}', '200 two {"v":2}');
        assert.equal(
          (
            await podsOf()
              .find(({ envoy }) => envoy === "b")
              ?.answers()
          )?.errors,
          0,
        );
      });

    it("gives an urgent fix to all at once", async () => {
      await use(await build({ GREETING: "fix" }), { "gatewright.dev/skip-first-envoy": "true" });
      await serve('200 fix {"v":1}', '200 fix {"v":1}');
    });

    it("names a crash that withdraws nothing, because a webhook has changed the pod and another Gateway has the module", async () => {
      await operator.apply(httpGateway(await freePort(), "second"));
      await reports(/Programmed=True.*team-a\/second/);
      const pod = { envoy: "a", startedMs: 0, runtime: undefined };
      operator.modules.trials.crashed({ proxy: cluster, atMs: Date.now() + aheadMs + 10_000, message: "SIGSEGV", pod });
      await reports(
        /Programmed=True.*an Envoy of team-a\/gw has crashed while running the module, but the module is not withdrawn/,
      );
    });
  });
