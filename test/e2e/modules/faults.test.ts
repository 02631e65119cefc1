// A real Envoy that downloads modules from the mirror slowly, cannot download them, or rejects them.
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { Agent, createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import fc from "fast-check";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { until } from "../../support/wait.ts";
import { envoyFilter, extension, greeting } from "../../support/extension-manifests.ts";
import { freePort } from "../../support/free-port.ts";
import { fuzzSettings } from "../../support/fuzz.ts";
import { type Answer, eventually, send, type SendOptions, startLoad, type Target } from "../../support/http-client.ts";
import { openHttp1, openHttp2 } from "../../support/kept-connections.ts";
import { classWithModules } from "../../support/module-manifests.ts";
import { type ModuleProxy, startModuleProxy } from "../../support/module-proxy.ts";
import { buildModule } from "../../support/native-module.ts";
import { refusingPlugin } from "../../support/refusing-plugin.ts";
import { buildWasmPlugin } from "../../support/wasm-plugin.ts";
import { httpGateway, httpRoute, service } from "../support/manifests.ts";
import { type ModuleOperator, startModuleOperator } from "../support/module-operator.ts";

const tcpRoute = `
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: all, namespace: team-a}
spec: {parentRefs: [{name: gw}], rules: [{backendRefs: [{name: app, port: 80}]}]}`;

describe("an Envoy that gets modules from the mirror", function () {
  this.timeout(60_000);
  let folder: string;
  let operator: ModuleOperator;
  let proxy: ModuleProxy;
  let target: Target;
  const backend = createServer((request, response) =>
    request.url === "/held" ? backend.emit("held", response) : response.end(),
  );

  before(() => once(backend.listen(0, "127.0.0.1"), "listening"));
  after(() => backend.close().closeAllConnections());
  beforeEach(async () => {
    folder = temporaryFolder("faults");
    operator = await startModuleOperator(folder);
    target = { port: await freePort(), host: "any.example" };
    await operator.apply(...classWithModules({}), service("app", [backend.address() as AddressInfo]));
  });
  afterEach(async function () {
    if (this.currentTest?.state === "failed")
      process.stderr.write([operator.status(), operator.log().slice(-2000), proxy.log().slice(-2000)].join("\n"));
    await proxy.stop();
    await operator.close();
  });

  async function start(protocol: "HTTP" | "TCP" = "HTTP"): Promise<void> {
    await operator.apply(
      httpGateway(target.port).replace("protocol: HTTP", `protocol: ${protocol}`),
      protocol === "TCP"
        ? tcpRoute
        : httpRoute("all", target.host, "  rules: [{backendRefs: [{name: app, port: 80}]}]"),
    );
    await operator.modules.settled();
    const cluster = "team-a/gw";
    const identity = await operator.identityOf(cluster);
    proxy = await startModuleProxy({ folder, cluster, adsPort: operator.port, identity, hasAgent: false, workers: 2 });
  }

  async function build(use: "http" | "network" | "threaded", macros: Record<string, string>) {
    const { bytes, sha256 } = await buildModule(use, macros);
    await writeFile(join(folder, sha256), bytes);
    return {
      url: `file://${join(folder, sha256)}`,
      sha256,
      filterName: "hello",
      type: use === "network" ? "NETWORK" : "HTTP",
    };
  }

  async function withheld(...how: Parameters<typeof build>) {
    const module = await build(...how);
    operator.withheld.add(module.sha256);
    return module;
  }

  const use = (dynamicModule: object, name = "hello") =>
    operator.apply(extension(name, { phase: "AUTHZ", dynamicModule }));
  const misses = ({ sha256 }: { readonly sha256: string }) => operator.missed.filter((each) => each === sha256).length;
  const answers = (code: number) => eventually(target, "/", ({ status }) => status === code);
  const greets = (text: string, options?: SendOptions) =>
    eventually(target, "/", ({ status, headers }) => status === 200 && headers["x-greeting"] === text, {
      withinMs: 30_000,
      ...options,
    });
  const reports = (pattern: RegExp) => until(() => pattern.test(operator.status()), 20_000);

  for (const protocol of ["HTTP", "TCP"] as const)
    it(`serves new ${protocol} connections while it downloads a new network module`, async () => {
      operator.freeze();
      await start(protocol);
      await answers(200);
      const module = await withheld("network", { REPLY: "guarded" });
      const other = await withheld("http", {});
      await use(module);
      await until(() => misses(module) > 0, 20_000);
      // Its download must not open the changed listener either.
      await use(other, "other");
      let status = 200;
      while (status === 200) {
        if (misses(module) > 3) operator.withheld.clear();
        ({ status } = await send(target, "/"));
      }
      assert.equal(status, 418);
    });

  it("never unloads a module that starts threads", async () => {
    await start();
    for (const text of ["one", "two", "three"]) {
      await use(await build("threaded", { GREETING: text }));
      await greets(text);
    }
    assert.match(await proxy.admin("/config_dump"), /"do_not_close": true/);
  });

  it("applies a change of a listener while it cannot download a module", async () => {
    await start();
    await answers(200);
    const module = await withheld("http", {});
    await use(module, "other");
    await until(() => misses(module) > 0, 20_000);
    await use(await build("network", { REPLY: "guarded" }));
    await answers(418);
  });

  it("applies a change of a listener that arrives with a script that it rejects", async () => {
    const dynamicModule = await build("network", { REPLY: "guarded" });
    await operator.apply(
      extension("hello", { dynamicModule, match: [{ ports: [{ number: 1 }] }] }),
      extension("bad", greeting("good")),
    );
    await start();
    await answers(200);
    await operator.apply(
      extension("hello", { dynamicModule }),
      extension("bad", { lua: { inlineCode: "error('no')" } }),
    );
    await answers(418);
    assert.match(proxy.log(), /updating listener.*script load error/);
    assert.doesNotMatch(operator.log(), /type=listener/);
  });

  it("becomes ready only when it has the network module of a TCP listener", async () => {
    operator.freeze();
    const module = await withheld("network", { REPLY: "guarded" });
    await use({ ...module, failStrategy: "FAIL_OPEN" });
    await start("TCP");
    await until(() => misses(module) > 2, 20_000);
    assert.match(await proxy.admin("/ready"), /INITIALIZING/);
    operator.withheld.clear();
    assert.equal((await eventually(target, "/", () => true)).status, 418);
  });

  it("drains HTTP/1 and HTTP/2 connections for a changed network guard, after the download", async () => {
    operator.freeze();
    await use(await build("network", {}));
    await start();
    await answers(200);
    const connections = [openHttp1(target), openHttp2(target)];
    try {
      const module = await withheld("network", { REPLY: "guarded" });
      await use(module);
      while (misses(module) < 2)
        for (const { ask, isKept } of connections) assert.deepEqual([await ask("/", {}), isKept()], [200, true]);
      operator.withheld.clear();
      for (const { ask, isKept } of connections) while (isKept()) assert.equal(await ask("/", {}), 200);
      await answers(418);
    } finally {
      for (const { close } of connections) close();
    }
  });

  async function failToDownload(...how: Parameters<typeof build>): Promise<void> {
    const module = await withheld(...how);
    await use(module);
    await until(() => misses(module) > 1, 20_000);
    operator.skip(10_000);
  }

  it("applies the fail strategy to a new module that it cannot download, and keeps old code", async () => {
    await start();
    await answers(200);
    await failToDownload("http", { GREETING: "one" });
    await answers(403);
    await reports(/Programmed=False FetchFailed.*traffic is denied/);
    operator.withheld.clear();
    await greets("one");
    await reports(/Programmed=True/);
    await failToDownload("http", { GREETING: "two" });
    await reports(/Programmed=False FetchFailed.*previous code keeps running/);
    assert.equal((await send(target, "/")).headers["x-greeting"], "one");
    operator.withheld.clear();
    await greets("two");
  });

  it("serves again when a module that it cannot download is removed", async () => {
    await start();
    await answers(200);
    await failToDownload("http", {});
    await answers(403);
    await operator.removeExtension();
    await answers(200);
  });

  it("closes connections while it cannot download a new network guard", async () => {
    await start("TCP");
    await answers(200);
    await failToDownload("network", { REPLY: "guarded" });
    await reports(/Programmed=False FetchFailed.*traffic is denied/);
    await assert.rejects(
      async () => {
        for (;;) await send(target, "/");
      },
      { code: "ECONNRESET" },
    );
    operator.withheld.clear();
    await answers(418);
  });

  it("keeps the override of a request in flight after a rejected build was replaced", async () => {
    await operator.apply(envoyFilter("team-a/all", { of: "route" }));
    await start();
    await answers(200);
    await use({ ...(await build("http", { GREETING: "bad" })), filterName: "reject" }, "module");
    await answers(403);
    await use(await build("http", { GREETING: "good" }), "module");
    // One connection, since Envoy's workers switch one after the other.
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    await greets("good", { agent });
    const answer = send(target, "/held", { agent, timeoutMs: 60_000 }).finally(() => agent.destroy());
    const [response] = await once(backend, "held");
    for (const GREETING of ["next", "last"]) {
      await use(await build("http", { GREETING }), "module");
      await greets(GREETING);
    }
    response.end();
    assert.partialDeepStrictEqual((await answer).headers, {
      "x-greeting": "good",
      "x-greeting-config": '{"of":"route"}',
    });
  });

  const overridden = (text: string) => ({ "x-greeting": text, "x-greeting-config": '{"of":"route"}' });

  /** Runs the extension `module` with an override. */
  async function startWithOverride() {
    const module = await build("http", { GREETING: "one" });
    await operator.apply(envoyFilter("team-a/all", { of: "route" }));
    await use(module, "module");
    await start();
    await greets("one");
    return module;
  }

  it("applies the fail strategy of a new guard after a reconnect", async () => {
    await start();
    await answers(200);
    const module = await withheld("http", {});
    await use(module);
    await until(() => misses(module) > 0, 20_000);
    await operator.reconnect();
    operator.skip(10_000);
    await answers(403);
  });

  it("applies a new guard beside a stuck update, whose old build keeps its override", async () => {
    await startWithOverride();
    const update = await withheld("http", { GREETING: "two" });
    await use(update, "module");
    await failToDownload("http", {});
    await answers(403);
    await operator.reconnect();
    await operator.removeExtension();
    assert.partialDeepStrictEqual((await answers(200)).headers, overridden("one"));
    operator.withheld.clear();
    assert.partialDeepStrictEqual((await greets("two")).headers, overridden("two"));
  });

  it("drains connections when an overdue update of a network guard arrives", async () => {
    await use(await build("network", {}));
    await start();
    await answers(200);
    for (const change of [
      () => failToDownload("network", { REPLY: "guarded" }),
      async () => operator.withheld.clear(),
    ]) {
      const { ask, isKept, close } = openHttp1(target);
      assert.equal(await ask("/", {}), 200);
      await change();
      while (isKept()) assert.equal(await ask("/", {}), 200);
      close();
    }
    await answers(418);
  });

  it("serves new connections when it rejects a script during the first download of a network module", async () => {
    operator.freeze();
    await start();
    await answers(200);
    const module = await withheld("network", { REPLY: "guarded" });
    await use(module, "guard");
    await until(() => misses(module) > 0, 20_000);
    await operator.apply(extension("hello", { lua: { inlineCode: "error('no')" } }));
    assert.equal((await send(target, "/")).status, 200);
    operator.withheld.clear();
    for (let status = 200; status !== 418;) {
      ({ status } = await send(target, "/"));
      assert.ok([200, 418].includes(status));
    }
    await reports(/Programmed=False Rejected.*script load error/);
  });

  it("keeps its plugins running while the operator searches for the one that it rejects", async () => {
    const plugin = async (name: string, version: number, how: "good" | "rejects" = "good") => {
      const path = join(folder, `${name}-${how}.wasm`);
      await writeFile(path, refusingPlugin(`x-${name}`, how));
      return extension(name, { wasm: { url: `file://${path}`, pluginConfig: { version }, failStrategy: "FAIL_OPEN" } });
    };
    await operator.apply(await plugin("a", 1), await plugin("hello", 1), await plugin("z", 1));
    await start();
    await eventually(target, "/", ({ status }) => status === 401, { headers: { "x-z": "1" }, withinMs: 30_000 });
    const loads = ["x-a", "x-z"].map((name) => startLoad(target, "/", { headers: { [name]: "1" }, connections: 1 }));
    await operator.apply(await plugin("a", 2), await plugin("hello", 2, "rejects"), await plugin("z", 2));
    await reports(/Programmed=False Rejected/);
    await eventually(target, "/", ({ status }) => status === 200, { headers: { "x-hello": "1" }, withinMs: 30_000 });
    for (const load of loads) assert.deepEqual([...(await load.stop()).keys()], ["401"]);
    assert.match(operator.log(), /dry-run-/);
    assert.equal(operator.log().match(/it is left out until it changes/g)?.length, 1);
  });

  it("says what happens to requests while the operator fetches a new plugin", async () => {
    await operator.close();
    operator = await startModuleOperator(folder, { allowsLoopback: true });
    const host = `127.0.0.1:${(backend.address() as AddressInfo).port}`;
    await operator.apply(
      ...classWithModules({ fetch: { insecureHosts: [host] } }),
      service("app", [backend.address() as AddressInfo]),
    );
    await start();
    await answers(200);
    const wasm = { url: `http://${host}/held` };
    await operator.apply(extension("hello", { wasm }));
    await reports(/Pending.*meanwhile traffic passes without it$/m);
    assert.equal((await send(target, "/")).status, 200);
    await operator.apply(extension("hello", { phase: "AUTHZ", wasm }));
    await answers(403);
    await reports(/Pending.*meanwhile traffic is denied$/m);
  });

  it("denies requests after two seconds without the file of a new guard, and never says Programmed", async () => {
    operator.freeze();
    await start();
    await answers(200);
    const module = await withheld("http", { GREETING: "late" });
    await use(module);
    await until(() => {
      assert.doesNotMatch(operator.status(), /Programmed=True/);
      return misses(module) > 2;
    }, 20_000);
    operator.skip(2_000);
    await answers(403);
    assert.match(operator.status(), /Programmed=False FetchFailed.*traffic is denied/);
    operator.withheld.clear();
    await greets("late");
    await reports(/Programmed=True/);
  });

  it("applies other changes after two seconds without the file of a new module, and its fail strategy after ten", async () => {
    operator.freeze();
    await start();
    await answers(200);
    const dynamicModule = await withheld("http", {});
    await operator.apply(extension("hello", { dynamicModule }));
    await until(() => misses(dynamicModule) > 0, 20_000);
    await operator.apply(extension("script", greeting("script")));
    operator.skip(2_000);
    assert.equal((await greets("script")).status, 200);
    assert.match(operator.status(), /Programmed=False FetchFailed.*traffic passes without it/);
    operator.skip(8_000);
    await reports(/Programmed=False FetchFailed.*traffic is denied/);
    // Envoy reconnects for it, and waits for the file once more.
    await eventually(target, "/", ({ status }) => (operator.skip(2_000), status === 403));
  });

  it("keeps the override of a module that is removed while a download of its phase is stuck", async () => {
    operator.freeze();
    await startWithOverride();
    const stuck = await withheld("http", {});
    await use({ ...stuck, failStrategy: "FAIL_OPEN" });
    await until(() => misses(stuck) > 0, 20_000);
    await operator.removeExtension("module");
    for (const before = misses(stuck); misses(stuck) < before + 3;)
      assert.partialDeepStrictEqual((await send(target, "/")).headers, overridden("one"));
    await eventually(target, "/", ({ status, headers }) => {
      operator.skip(2_000);
      return status === 200 && !("x-greeting" in headers);
    });
  });

  it("downloads a module again that was deleted from its disk", async () => {
    const module = await startWithOverride();
    await rm(join(folder, "tmp", `envoy_dynamic_module_${module.sha256}.so`));
    await operator.apply(extension("a-script", { phase: "AUTHZ", ...greeting("script ") }));
    const { headers } = await greets("script one");
    assert.equal(headers["x-greeting-config"], '{"of":"route"}');
  });

  it("keeps the overrides of all requests when it rejects new settings of a running build", async () => {
    const module = await startWithOverride();
    const held: ServerResponse[] = [];
    backend.on("held", (response: ServerResponse) => held.push(response));
    const requests: Promise<Answer>[] = [];
    await use({ ...module, filterName: "reject" }, "module");
    for (let isLast = false; !isLast;) {
      isLast = operator.modules.reports().some(({ failure }) => failure?.reason === "Rejected");
      requests.push(send(target, "/held", { timeoutMs: 60_000 }));
      await Promise.race([requests.at(-1), once(backend, "held")]);
    }
    backend.removeAllListeners("held");
    await use(await build("http", { GREETING: "two" }), "module");
    await greets("two");
    for (const response of held) response.end();
    for (const { headers } of await Promise.all(requests)) assert.partialDeepStrictEqual(headers, overridden("one"));
  });

  it("keeps its module and overrides when a new operator cannot get the file", async () => {
    const module = await startWithOverride();
    for (const name of ["cache", module.sha256]) await rm(join(folder, name), { recursive: true });
    operator = await startModuleOperator(folder, {}, operator);
    const inlineCode = 'function envoy_on_response(handle) handle:headers():add("x-script", "yes") end';
    await operator.apply(extension("script", { phase: "AUTHZ", lua: { inlineCode } }));
    for (let isApplied = false; !isApplied;) {
      const { headers } = await send(target, "/");
      assert.partialDeepStrictEqual(headers, overridden("one"));
      isApplied = "x-script" in headers;
    }
    // A new Envoy does not have the file.
    await proxy.stop();
    await start();
    assert.equal((await eventually(target, "/", () => true)).status, 403);
  });

  it("keeps a wasm plugin when a new operator cannot get the file", async () => {
    await writeFile(join(folder, "lost.wasm"), await buildWasmPlugin());
    await operator.apply(extension("hello", { wasm: { url: `file://${folder}/lost.wasm`, pluginConfig: { a: 1 } } }));
    await start();
    await eventually(target, "/", ({ status }) => status === 200, { withinMs: 60_000 });
    for (const name of ["cache", "lost.wasm"]) await rm(join(folder, name), { recursive: true });
    operator = await startModuleOperator(folder, {}, operator);
    await operator.apply(httpRoute("new", "new.example", "  rules: [{backendRefs: [{name: app, port: 80}]}]"));
    const { headers } = await eventually({ ...target, host: "new.example" }, "/", ({ status }) => status !== 404);
    assert.equal(headers["x-plugin-config"], '{"a":1}');
    await reports(/Programmed=False NotFound.*Envoys that have the code keep running it/);
  }).timeout(240_000);

  it("runs each guard or denies requests, after any sequence of failed downloads, reconnects, edits and rejections", async function () {
    const settings = { ...fuzzSettings(3), endOnFailure: true };
    this.timeout(60_000 * settings.numRuns);
    await start();
    await answers(200);
    const action = fc.constantFrom("ship", "withhold", "withhold", "reject", "remove", "reconnect", "repair");
    const steps = fc.array(fc.tuple(action, fc.constantFrom("a", "b")), { minLength: 10, maxLength: 10 });
    let serial = 0;
    /** Each guard's latest build, and the one that must run. Undefined: the fail strategy. */
    const guards = new Map<string, { wanted: string | undefined; runs: string | undefined }>();
    const expected = () => {
      const builds = [...guards].toSorted(([a], [b]) => a.localeCompare(b)).map(([, { runs }]) => runs);
      return builds.includes(undefined) ? "403" : `200 ${builds.join(" ")}`;
    };
    const seen = ({ status, headers }: Answer) =>
      status === 200 ? `200 ${[headers["x-a"], headers["x-b"]].filter(Boolean).join(" ")}` : String(status);

    async function take(what: string, name: string): Promise<void> {
      const GREETING = `${name}${serial++}`;
      if (what === "reconnect") return operator.reconnect();
      if (what === "repair") {
        for (const guard of guards.values()) guard.runs = guard.wanted;
        return operator.withheld.clear();
      }
      if (what === "remove") {
        guards.delete(name);
        return operator.removeExtension(name);
      }
      if (what === "reject") {
        guards.set(name, { wanted: undefined, runs: undefined });
        await operator.removeExtension(name);
        return use({ ...(await build("http", { GREETING })), filterName: "reject" }, name);
      }
      guards.set(name, { wanted: GREETING, runs: what === "ship" ? GREETING : guards.get(name)?.runs });
      const module = await (what === "ship" ? build : withheld)("http", { GREETING, HEADER: `x-${name}` });
      await use(module, name);
      const isDownloaded = () => existsSync(join(folder, "tmp", `envoy_dynamic_module_${module.sha256}.so`));
      await until(() => misses(module) > 1 || isDownloaded(), 20_000);
      if (what === "withhold") operator.skip(10_000);
    }

    const property = fc.asyncProperty(steps, async (sequence) => {
      for (const [what, name] of sequence) {
        const before = expected();
        await take(what, name);
        const mayDeny = before === "403" || expected() === "403";
        const answer = await eventually(
          target,
          "/",
          (each) => seen(each) === expected() || (!mayDeny && each.status !== 200),
          { withinMs: 20_000 },
        );
        assert.equal(seen(answer), expected(), `after ${what} ${name}`);
      }
    });
    await fc.assert(property, settings);
  });
});
