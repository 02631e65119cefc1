// What a dual-stack mesh node does while it boots or restarts, and while it does not know a pod.
import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { readFile } from "node:fs/promises";
import { needNetworks, type TestPod } from "../../../operator/src/mesh/node/testing/index.ts";
import { killEnvoy } from "../../support/envoy-watch.ts";
import { poll } from "../../support/wait.ts";
import { guard, httpFilter } from "../support/filters.ts";
import { eventually, type MeshNode } from "../support/mesh-node.ts";
import {
  clusterIPs,
  clusterIPv6,
  hasMark,
  mayFailOpen,
  openShop,
  outcomeOf,
  route,
  settings,
  startLoad,
  tcpRoute,
  url,
} from "../support/mesh-shop.ts";

const closed = settings("{ enabled: true, consumerRoutes: Allow, failureMode: Closed }");
const producer = route("shop", "cart", "producer");
const consumer = route("blog", "cart", "consumer");
const guarded = httpFilter("owner", guard("x-owner"), { targets: ["cart"] }).replace("team-a", "shop");
const failingOpen = mayFailOpen(guarded);

const url6 = `http://[${clusterIPv6}]/`;
const withoutExpiry = `{ ${clusterIPs.cart} . 80 }`;
const allowed = { headers: { "x-owner": "1" }, timeoutMs: 50_000 };
const overBoth = async ({ send }: TestPod, order: object = allowed) =>
  (await Promise.all([url, url6].map((target) => send({ url: target, ...order })))).map(outcomeOf);

describe("failure modes of a mesh node", function () {
  this.timeout(90_000);
  let node: MeshNode;
  let agent: ChildProcess;
  let lastMac = 10;
  const shop = () => node.network.pod("shop-client");
  const blog = () => node.network.pod("blog-client");
  const nft = (command: string) => node.network.run("nft", command);
  const untilIn = (set: string, text: string) =>
    poll(`${text} in ${set}`, async () => nft(`list set inet gatewright ${set}`).includes(text) || undefined);
  const apply = (...manifests: readonly string[]) => node.apply(manifests.join("\n---\n"));

  /** A new pod has a new network interface. */
  function reuseAddressOf({ namespace }: TestPod): void {
    const { run } = node.network;
    run("ip", "-n", namespace, "link", "set", "eth0", "address", `02:00:00:00:00:${++lastMac}`);
    run("ip", "-n", namespace, "neigh", "replace", "169.254.1.1", "lladdr", "ee:ee:ee:ee:ee:ee", "dev", "eth0");
    run("ip", "neigh", "flush", "all");
  }

  /** Some network plugins derive the MAC address from the IP address. Only the node's end of the link is new then. */
  function relink({ address, address6 }: TestPod): void {
    const ip = (command: string) => node.network.run("ip", ...command.split(" "));
    const link = /dev (\S+)/.exec(ip(`route get ${address}`))?.[1];
    // An interface can get another index only when it enters a namespace.
    const { namespace } = node.network.pod("tax");
    ip(`link set ${link} netns ${namespace}`);
    ip(`-n ${namespace} link set ${link} netns ${ip("netns identify").trim()} index ${++lastMac}00`);
    ip(`address add fe80::1/64 dev ${link} nodad`);
    ip(`link set ${link} up`);
    for (const each of [address, address6]) ip(`route add ${each} dev ${link}`);
  }

  /** Waits until the pod is held, and skips the 4.5 s. */
  async function expireHold({ address, address6 }: TestPod): Promise<void> {
    await untilIn("held4", address);
    await untilIn("held6", address6);
    nft("flush set inet gatewright holding4; flush set inet gatewright holding6");
  }

  async function restart(): Promise<void> {
    await node.endAgent();
    agent = await node.startAgent();
    await node.untilLogged("capturing connections");
  }

  before(async () => {
    needNetworks();
    node = await openShop();
    await restart();
  });
  beforeEach(async () => {
    for (const kind of ["HTTPRoute", "TCPRoute", "HTTPFilter"] as const)
      for (const key of node.reconciler.store.objects[kind].keys()) node.remove(`${kind} ${key}`);
    apply(settings());
    node.locate("blog-client", "blog");
    await node.untilRules((rules) => !rules.includes("10.96."));
  });
  after(async () => node?.close());

  it("keeps a guarded port closed while Envoy is gone, although the mesh fails open", async () => {
    apply(guarded, tcpRoute);
    await untilIn("filtered6", clusterIPv6);
    await untilIn("open4", ". 9090");
    await node.killAgent();
    await eventually(
      () => shop().send(`http://${clusterIPs.cart}:9090/`),
      (answer) => outcomeOf(answer) === "200 direct",
    );
    for (const outcome of await overBoth(shop(), {})) assert.match(outcome, /ECONNREFUSED/);
    await restart();
    assert.deepEqual(await overBoth(shop(), {}), ["403 direct", "403 direct"]);
  });

  it("keeps a guard that may fail open while its process stalls, and skips it once Envoy is gone too", async () => {
    apply(failingOpen);
    await untilIn("filtered6", clusterIPv6);
    agent.kill("SIGSTOP");
    try {
      await poll(
        "the end of renewals",
        async () => !nft("list set inet gatewright alive").includes("expires") || undefined,
      );
      assert.deepEqual(await overBoth(shop(), {}), ["403 direct", "403 direct"]);
    } finally {
      await node.killAgent();
    }
    await eventually(
      () => shop().send(url6),
      (answer) => outcomeOf(answer) === "200 direct",
    );
    assert.deepEqual(await overBoth(shop(), {}), ["200 direct", "200 direct"]);
    await restart();
    assert.deepEqual(await overBoth(shop(), {}), ["403 direct", "403 direct"]);
  });

  it("logs and counts that its captures lapse when Envoy exits", async () => {
    apply(failingOpen);
    await untilIn("filtered6", clusterIPv6);
    const logged = node.untilLogged("captures have lapsed", "SIGKILL");
    for (const pid of node.envoys()) killEnvoy(pid);
    await logged;
    const metrics = node.network.run("curl", "-s", "--noproxy", "*", "http://127.0.0.1:15090/metrics");
    assert.match(metrics, /^gatewright_mesh_capture_lapses_total 1$/m);
    await untilIn("filtered6", clusterIPv6);
  });

  it("resets an IPv6 connection that bypasses a new filter", async () => {
    const kept = { url: url6, keepAlive: true };
    await eventually(() => shop().send(kept), hasMark(undefined));
    apply(guarded);
    await untilIn("filtered6", clusterIPv6);
    assert.match(outcomeOf(await shop().send(kept)), /ECONNRESET/);
    assert.match(outcomeOf(await shop().send(kept)), /^403/);
  });

  for (const [what, reuse] of Object.entries({ address: reuseAddressOf, "address and MAC address": relink }))
    it(`keeps the routes of a consumer that never had a connection from an unreported pod with its ${what}`, async () => {
      apply(producer, consumer);
      await untilIn("seen4", blog().address);
      await untilIn("seen6", blog().address6);
      reuse(blog());
      const first = overBoth(blog());
      await expireHold(blog());
      assert.deepEqual(await first, ["200 direct", "200 direct"]);
    });

  for (const [when, manifest, change] of [
    ["reuses a consumer's address, if the port has filters", guarded, reuseAddressOf],
    ["reuses a consumer's address, if the mesh fails closed", closed, reuseAddressOf],
    ["has a new address, if the mesh fails closed", closed, undefined],
  ] as const)
    it(`holds a pod until it is reported when it ${when}`, async () => {
      if (change === undefined) node.locate("blog-client", undefined);
      apply(producer, consumer, route("news", "cart", "own"), manifest);
      await untilIn("consumed4", clusterIPs.cart);
      if (change !== undefined) assert.deepEqual(await overBoth(blog()), ["200 consumer", "200 consumer"]);
      change?.(blog());
      const first = overBoth(blog());
      await expireHold(blog());
      assert.deepEqual(await overBoth(blog(), { ...allowed, timeoutMs: 200 }), ["timeout", "timeout"]);
      node.locate("blog-client", "news");
      assert.deepEqual(await first, ["200 own", "200 own"]);
    });

  for (const [mode, manifests] of Object.entries({ Open: [], Closed: [closed, guarded] }))
    it(`loses no request in a restart with failureMode ${mode}`, async () => {
      apply(producer, tcpRoute, ...manifests);
      for (const port of [80, 9090]) await untilIn("services4", `. ${port}`);
      const { send } = mode === "Open" ? shop() : blog();
      const loads = [{ url }, { url: url6 }, { url, keepAlive: true }].map((order) =>
        startLoad(() => send({ ...allowed, ...order })),
      );
      const withoutKey = startLoad(() => send({ ...allowed, url, headers: {} }));
      const slow = send({ ...allowed, url: `http://${clusterIPs.cart}:9090/`, headers: { "x-delay-ms": "1200" } });
      await poll(
        "the slow request",
        async () => node.network.run("ss", "-Htn", "dst", node.network.pod("tax").address) || undefined,
      );
      await restart();
      const [denied, ...results] = await Promise.all([withoutKey, ...loads].map(({ stop }) => stop()));
      assert.deepEqual([...new Set(results.flatMap(({ failures }) => failures))], []);
      assert.equal(outcomeOf(await slow), "200 direct");
      assert.equal(denied?.answered === 0, mode === "Closed");
    });

  it("holds connections from the boot until filters apply, except those that the mesh needs to start", async () => {
    apply(closed, guarded);
    await node.killAgent();
    nft("delete table inet gatewright");
    assert.deepEqual(await overBoth(shop(), {}), ["200 direct", "200 direct"]);

    const shipped = await readFile(new URL("../../../charts/host/gatewright-mesh.nft", import.meta.url), "utf8");
    const load = (rules: string) => node.network.run("sh", "-c", 'printf %s "$0" | nft -f -', rules);
    assert.throws(() => load(shipped), /unknown identifier 'services4'/);
    load(shipped.replaceAll("# define", "define"));
    const [apiServer, dns] = ["10.96.0.1:443", "10.96.0.2:53"];
    for (const needed of [apiServer, dns]) {
      nft(
        `add rule inet kube prerouting ip daddr ${needed.replace(":", " tcp dport ")} dnat to ${blog().address}:8080`,
      );
      assert.equal(outcomeOf(await shop().send(`http://${needed}/`)), "200 direct");
    }
    // The mesh's pod reaches the operator from the node's own network.
    node.network.run("bash", "-c", `: < /dev/tcp/${clusterIPs.tax}/80`);
    const held = [overBoth(shop()), overBoth(shop(), { ...allowed, headers: {} })];
    const unrouted = shop().send({ ...allowed, url: `http://${clusterIPs.tax}/` });
    await node.startAgent();
    assert.deepEqual((await Promise.all(held)).flat(), ["200 direct", "200 direct", "403 direct", "403 direct"]);
    assert.equal(outcomeOf(await unrouted), "200 direct");

    await node.endAgent();
    await untilIn("services4", withoutExpiry);
    const unit = await readFile(new URL("../../../charts/host/gatewright-mesh.service", import.meta.url), "utf8");
    nft(/(?<=ExecStop=-nft ).*/.exec(unit)?.[0] ?? "");
    await restart();
  });

  it("stays closed when it is killed or restarts without the operator, until the cleanup of docs/reference/mesh.md", async () => {
    apply(closed, guarded);
    await untilIn("filtered4", withoutExpiry);
    await node.stopOperator();
    await node.killAgent();
    await untilIn("services4", withoutExpiry);
    const element = `${clusterIPs.cart} . 80 timeout 10m`;
    nft(`flush set inet gatewright services4; add element inet gatewright services4 { ${element} expires 2m }`);
    await node.startAgent();
    await untilIn("services4", withoutExpiry);
    await node.endAgent();
    await untilIn("services4", element);
    for (const outcome of await overBoth(shop())) assert.match(outcome, /ECONNREFUSED/);

    const manual = await readFile(new URL("../../../docs/reference/mesh.md", import.meta.url), "utf8");
    node.network.run("sh", "-c", /(?<=\$ )nft delete table.*/.exec(manual)?.[0] ?? "false");
    assert.deepEqual(await overBoth(shop(), {}), ["200 direct", "200 direct"]);
  });
});
