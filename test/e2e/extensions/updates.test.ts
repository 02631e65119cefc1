import assert from "node:assert/strict";
import { once } from "node:events";
import { globSync, rmSync } from "node:fs";
import { Agent, createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import {
  calloutGrant,
  envoyFilter,
  extension,
  grant,
  greeting,
  onRequest,
  root,
} from "../../support/extension-manifests.ts";
import { killEnvoy } from "../../support/envoy-watch.ts";
import { freePort } from "../../support/free-port.ts";
import { type Answer, eventually, send } from "../../support/http-client.ts";
import { openHttp1 } from "../../support/kept-connections.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { buildModule } from "../../support/native-module.ts";
import { backendRefs, type ExtendedGateway, startExtendedGateway } from "../support/extensions.ts";
import { atPath, rules } from "../support/filters.ts";
import { httpGateway, httpRoute, service } from "../support/manifests.ts";

const isBare = ({ status, headers }: Pick<Answer, "status" | "headers">): boolean =>
  status === 200 && headers["x-greeting-config"] !== '{"of":"route"}';

describe("an update of TrafficExtensions", function () {
  this.timeout(90_000);
  let gateway: ExtendedGateway;
  /** Answers only when a test does. */
  const slow = createServer();
  before(async () => {
    await once(slow.listen(0, "127.0.0.1"), "listening");
    gateway = await startExtendedGateway();
    const held = { ...atPath("/held"), backendRefs: [{ name: "slow", port: 80 }], timeouts: { request: "0s" } };
    await gateway.product.write("slow.yaml", service("slow", [slow.address() as AddressInfo]));
    await gateway.product.write(
      "shop.yaml",
      httpRoute("shop", "app.example", rules(held, { ...atPath("/cart"), backendRefs })),
    );
  });
  after(async () => {
    slow.close().closeAllConnections();
    await gateway.close();
  });

  const nextResponse = async (): Promise<ServerResponse> => (await once(slow, "request"))[1];

  /** Sends a request that waits for `slow`. Returns a function that lets it finish. */
  async function hold(path: string, agent: Agent) {
    const answer = send(gateway.target, path, { agent, timeoutMs: 60_000 }).finally(() => agent.destroy());
    const response = await nextResponse();
    return () => {
      response.end();
      return answer;
    };
  }

  const build = async (...how: Parameters<typeof buildModule>) => ({
    ...(await gateway.ship((await buildModule(...how)).bytes)),
    filterName: "hello",
  });

  async function replaceAll(): Promise<void> {
    await gateway.apply(extension("other", greeting("other")));
    await gateway.stamps("x-greeting", "other");
  }

  it("lets a request in flight finish with its own build and override", async () => {
    const held = new Map<string, Awaited<ReturnType<typeof hold>>>();
    for (const name of ["one", "two", "three"]) {
      const dynamicModule = await build("http", { GREETING: name });
      await gateway.apply(extension("module", { dynamicModule }), envoyFilter("team-a/shop", { name }));
      const agent = new Agent({ keepAlive: true, maxSockets: 1 });
      // The override has a trial of its own, which may end after that of the build.
      const isServed = ({ headers }: Answer) =>
        headers["x-greeting"] === name && headers["x-greeting-config"] === JSON.stringify({ name });
      await gateway.when(isServed, "/cart", { agent });
      held.set(name, await hold("/held", agent));
    }
    await replaceAll();
    for (const [name, finish] of held)
      assert.partialDeepStrictEqual((await finish()).headers, {
        "x-greeting": name,
        "x-greeting-config": JSON.stringify({ name }),
      });
  });

  it("still denies a request in flight that a script moves past a guard", async () => {
    const move = onRequest(`if handle:headers():get(":path") == "/wait" then
        handle:httpCall("outbound|80||slow.team-a.svc.cluster.local", {[":method"] = "GET", [":path"] = "/", [":authority"] = "x"}, "", 60000)
      end
      handle:headers():replace(":path", "/admin")`);
    const spec = { ...move, backendRefs: [{ namespace: "team-a", name: "slow", port: 80 }] };
    await gateway.apply(extension("move", spec), calloutGrant);
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    await gateway.answers(403, "/", { agent });
    const finish = await hold("/wait", agent);
    await replaceAll();
    assert.equal((await finish()).status, 403);
  });

  it("blames a module with overrides for its bad configuration, and loads its next build", async () => {
    const override = envoyFilter("team-a/shop", { of: "route" });
    const bad = { ...(await build("http", { GREETING: "bad" })), filterName: "reject" };
    await gateway.apply(extension("module", { dynamicModule: bad }), override);
    await gateway.reports("module", "Programmed=False Rejected");
    await gateway.apply(extension("module", { dynamicModule: await build("http", { GREETING: "good" }) }), override);
    const { headers } = await gateway.stamps("x-greeting", "good", "/cart");
    assert.equal(headers["x-greeting-config"], '{"of":"route"}');
  });

  for (const kind of ["EnvoyFilter", "HTTPFilter"]) {
    const overrides = () =>
      kind === "EnvoyFilter"
        ? [envoyFilter("team-a/shop", { of: "route" })]
        : [
            httpRoute(
              "own",
              "app.example",
              rules({ ...atPath("/cart/own"), filters: [filterRef("own")], backendRefs }),
            ),
            manifestText(
              "HTTPFilter",
              { name: "own", namespace: "team-a" },
              { spec: { moduleOverride: { namespace: root, name: "module", filterConfig: { of: "route" } } } },
            ),
            grant(
              root,
              { group: "config.aether.io", kind, namespace: "team-a" },
              { group: "extensions.istio.io", kind: "TrafficExtension" },
            ),
          ];
    const use = (dynamicModule: object) => gateway.apply(extension("module", { dynamicModule }), ...overrides());
    /** A new module reaches Envoy before the routes with its override. */
    async function begin(GREETING: string) {
      const module = await build("http", { GREETING });
      await use(module);
      await gateway.when(
        (each) => each.headers["x-greeting"] === GREETING && each.status === 200 && !isBare(each),
        "/cart/own",
      );
      return module;
    }
    /** Waits for a status, and fails if a request passes without the override before. */
    async function answersOverridden(code: number): Promise<void> {
      const { status, headers } = await gateway.when((each) => each.status === code || isBare(each), "/cart/own");
      assert.ok(!isBare({ status, headers }), JSON.stringify(headers));
    }

    it(`blames a build that cannot load, and keeps the override of an ${kind} through a rollback`, async () => {
      const good = await begin(kind);
      await use(await build("faulty", { UNKNOWN_IMPORT: "", GREETING: kind }));
      assert.match(await gateway.reports("module", "Programmed=False Rejected"), /undefined symbol/);
      await answersOverridden(200);
      await use(good);
      await answersOverridden(200);
    });

    it(`closes the rules of an ${kind} that a new build rejects, until that build is gone`, async () => {
      await begin(`before ${kind}`);
      await use(await build("faulty", { NO_OVERRIDES: "", GREETING: `picky ${kind}` }));
      await answersOverridden(500);
      // Routes configure the last two builds for a minute.
      for (const GREETING of ["one", "two", "three"]) {
        await use(await build("http", { GREETING }));
        await gateway.stamps("x-greeting", GREETING);
      }
      await answersOverridden(200);
    });
  }

  it("applies other extensions and opens new listeners while a download hangs", async () => {
    await replaceAll();
    // No cache has this build.
    const late = gateway.folder;
    const { bytes, sha256 } = await buildModule("http", { GREETING: late });
    const url = `http://127.0.0.1:${(slow.address() as AddressInfo).port}/late.so`;
    const target = { ...gateway.target, port: await freePort() };
    const download = nextResponse();
    await gateway.apply(
      extension("late", { dynamicModule: { url, sha256, filterName: "hello" } }),
      extension("other", greeting("changed")),
      httpGateway(target.port).replace("name: gw", "name: new"),
    );
    await gateway.stamps("x-greeting", "changed");
    assert.equal((await eventually(target, "/", () => true)).status, 403);
    await gateway.reports("late", "Programmed=False Pending");
    (await download).end(bytes);
    await gateway.stamps("x-greeting", late);
    await eventually(target, "/", ({ headers }) => headers["x-greeting"] === late);
  });

  it("drains open connections for a changed network guard, after Envoy has its code", async () => {
    const use = (module: object) =>
      gateway.apply(
        extension("network", {
          phase: "AUTHZ",
          dynamicModule: { ...module, type: "NETWORK", failStrategy: "FAIL_OPEN" },
        }),
      );
    await replaceAll();
    for (const macros of [{}, { REPLY: "guarded" }]) {
      const module = await build("network", macros);
      const { ask, isKept, close } = openHttp1(gateway.target);
      try {
        assert.deepEqual([await ask("/", {}), isKept()], [200, true]);
        await use(module);
        while (isKept()) assert.equal(await ask("/", {}), 200);
        assert.equal(await ask("/", {}), "REPLY" in macros ? 418 : 200);
      } finally {
        close();
      }
    }
  });

  it("admits no new connection while a guard changes between the types HTTP and NETWORK", async () => {
    const script = extension("guard", { phase: "AUTHN", ...onRequest(`handle:respond({[":status"] = "401"}, "")`) });
    // No cache has this build.
    const dynamicModule = { ...(await build("network", { REPLY: gateway.folder })), type: "NETWORK" };
    await gateway.apply(script);
    await gateway.answers(401);
    // Envoy closes new connections while it downloads a network guard.
    const ask = () =>
      send(gateway.target, "/").then(
        ({ status }) => status,
        () => "closed",
      );
    for (const [guard, status] of [
      [extension("guard", { phase: "AUTHN", dynamicModule }), 418],
      [script, 401],
    ] as const) {
      await gateway.apply(guard);
      for (let answer = await ask(); answer !== status; answer = await ask()) assert.notEqual(answer, 200);
    }
  });

  it("runs the new code of a module whose type changes from HTTP to NETWORK and back", async () => {
    const http = await build("http", { GREETING: "before" });
    const network = { ...(await build("network", { REPLY: "after" })), type: "NETWORK" };
    await gateway.apply(extension("module", { dynamicModule: http }));
    await gateway.stamps("x-greeting", "before");
    await gateway.apply(extension("module", { dynamicModule: network }));
    await gateway.when(({ headers }) => headers["x-network"] === "after");
    await gateway.apply(extension("module", { dynamicModule: http }));
    await gateway.stamps("x-greeting", "before");
  });

  it("loads a module, and restarts Envoy, after a cleaner has deleted the temporary files", async () => {
    await replaceAll();
    const [runFolder] = globSync(`${gateway.folder}/gatewright-*`);
    assert.ok(runFolder);
    rmSync(runFolder, { recursive: true });
    await gateway.apply(extension("module", { dynamicModule: await build("http", { GREETING: "cleaned" }) }));
    await gateway.stamps("x-greeting", "cleaned");
    assert.doesNotMatch(gateway.product.output(), /exited unexpectedly/);
    const [, pid] = /gateway=team-a\/gw envoyPid=(\d+)/.exec(gateway.product.output()) ?? assert.fail();
    killEnvoy(Number(pid));
    await gateway.product.outputWhen((text) => text.includes("exited unexpectedly"));
    await gateway.stamps("x-greeting", "cleaned");
  });
});
