import assert from "node:assert/strict";
import { once } from "node:events";
import { readdir } from "node:fs/promises";
import { createServer } from "node:net";
import { envoyBinary } from "../../../test/support/envoy.ts";
import { freePort } from "../../../test/support/free-port.ts";
import { send } from "../../../test/support/http-client.ts";
import { temporaryFolder } from "../../../test/support/temporary-folder.ts";
import type { Placement, ProxyState } from "../gatewayapi/index.ts";
import { silentLogger } from "../core/lib/index.ts";
import { createEnvoyFleet, type EnvoyFleet } from "./fleet.ts";
import { createWatchdog, type Watchdog } from "../serve/envoy/index.ts";
import { inspectHostNetwork } from "./host.ts";
import type { GatewaySocketNeeds } from "./placement.ts";
import { directResponseBootstrap } from "../serve/envoy/testing/index.ts";

describe("createEnvoyFleet()", () => {
  let folder: string;
  let guard: Watchdog;
  let fleet: EnvoyFleet;
  let wants: readonly GatewaySocketNeeds[] = [];
  const placements = new Map<string, Placement>();
  const states = new Map<string, ProxyState>();
  const notes: string[] = [];
  let published: Promise<void>;
  let wake = () => {};

  /** Waits until `holds` returns true after a call of the fleet. */
  async function until(holds: () => boolean): Promise<void> {
    while (!holds()) await new Promise<void>((resolve) => (wake = resolve));
  }
  const isReady = (key: string) => states.get(key)?.kind === "ready";

  before(async function () {
    this.timeout(120_000);
    await envoyBinary();
  });

  beforeEach(async () => {
    folder = temporaryFolder("fleet");
    guard = createWatchdog(folder);
    wants = [];
    published = Promise.resolve();
    placements.clear();
    states.clear();
    notes.length = 0;
    const note =
      <V>(map: Map<string, V>) =>
      (key: string, value: V | undefined) => {
        if (value === undefined) map.delete(key);
        else map.set(key, value);
        wake();
      };
    fleet = createEnvoyFleet({
      wants: () => wants,
      place: note(placements),
      published: () => published,
      report: note(states),
      host: await inspectHostNetwork(),
      bindAddress: "127.0.0.1",
      envoy: {
        binary: await envoyBinary(),
        concurrency: 1,
        verbose: false,
        guard,
        // In production listeners come by xDS; here the bootstrap contains the first port.
        bootstrap: (key, socket) => {
          const stated = wants.find((want) => want.key === key)?.ports[0] ?? 0;
          return directResponseBootstrap(socket, placements.get(key)?.bind(stated).port ?? 0, key);
        },
      },
      folder,
      drainMs: 1_000,
      logger: { ...silentLogger, debug: (_: object, message: string) => void notes.push(message) },
      onChange: () => wake(),
      retryMs: 50,
    });
  });

  afterEach(async () => {
    await fleet.close();
    guard.close();
  });

  it("starts an Envoy only after its listeners are published", async () => {
    const publication = Promise.withResolvers<void>();
    published = publication.promise;
    wants = [{ key: "demo/web", ports: [await freePort()], requested: [] }];
    fleet.refresh();
    await fleet.planned();
    assert(placements.has("demo/web"));
    assert.equal(fleet.members().get("demo/web")?.adminSocketPath, undefined);
    publication.resolve();
    await until(() => isReady("demo/web"));
  });

  it("runs one Envoy for each Gateway and stops them all", async () => {
    const [one, two] = [await freePort(), await freePort()];
    wants = [
      { key: "a/one", ports: [one], requested: [] },
      { key: "b/two", ports: [two], requested: [] },
    ];
    fleet.refresh();
    await until(() => isReady("a/one") && isReady("b/two"));
    assert.equal((await send({ port: one, host: "any" }, "/")).body, "a/one");
    assert.equal((await send({ port: two, host: "any" }, "/")).body, "b/two");
    assert.equal(new Set([...fleet.members().values()].map(({ pid }) => pid)).size, 2);
    await fleet.close();
    await assert.rejects(send({ port: one, host: "any" }, "/"), /ECONNREFUSED/);
    assert.deepEqual(await readdir(folder), []);
  });

  it("stops the Envoy of a deleted Gateway, and starts one when the Gateway is recreated", async () => {
    const port = await freePort();
    const want = { key: "a/one", ports: [port], requested: [] };
    wants = [want];
    fleet.refresh();
    await until(() => isReady("a/one"));
    const before = fleet.members().get("a/one")?.pid;
    wants = [];
    fleet.refresh();
    await until(() => !placements.has("a/one") && !states.has("a/one"));
    assert.equal(fleet.members().size, 0);
    wants = [want];
    fleet.refresh();
    await until(() => isReady("a/one"));
    assert.notEqual(fleet.members().get("a/one")?.pid, before);
    assert.equal((await send({ port, host: "any" }, "/")).body, "a/one");
  });

  it("reports a port that another process uses, serves the rest, and binds the port when it is free", async () => {
    const [taken, other, free] = [await freePort(), await freePort(), await freePort()];
    const foreign = createServer().listen(taken, "127.0.0.1");
    await once(foreign, "listening");
    wants = [
      { key: "a/one", ports: [free, taken], requested: [] },
      { key: "b/two", ports: [other], requested: [] },
    ];
    fleet.refresh();
    await until(() => isReady("a/one") && isReady("b/two"));
    const problem = `port ${taken} of 127.0.0.1 is in use by another process`;
    assert.deepEqual([...(placements.get("a/one")?.unavailablePorts ?? [])], [[taken, problem]]);
    assert.deepEqual(notes, [problem]);
    assert.equal((await send({ port: free, host: "any" }, "/")).body, "a/one");
    const pid = fleet.members().get("a/one")?.pid;
    foreign.close();
    await until(() => placements.get("a/one")?.unavailablePorts?.size === 0);
    assert.equal(fleet.members().get("a/one")?.pid, pid);
  });

  it("starts no Envoy for a Gateway that requests an address of another host", async () => {
    wants = [{ key: "a/one", ports: [await freePort()], requested: [{ type: "IPAddress", value: "198.51.100.1" }] }];
    fleet.refresh();
    await until(() => notes.length > 0);
    assert.deepEqual(notes, ["198.51.100.1 is not an address of this host"]);
    assert.deepEqual(placements.get("a/one")?.addresses, []);
    assert.equal(fleet.members().get("a/one")?.pid, undefined);
  });
});
