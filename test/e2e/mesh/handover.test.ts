// An update of a mesh that fails open: the new process starts beside the old one, as in the DaemonSet.
import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { needNetworks } from "../../../operator/src/mesh/node/testing/index.ts";
import { guard, httpFilter } from "../support/filters.ts";
import { eventually, type MeshNode } from "../support/mesh-node.ts";
import {
  bodyOf,
  clusterIPs,
  hasMark,
  mayFailOpen,
  openShop,
  outcomeOf,
  route,
  startLoad,
  tcpRoute,
  url,
} from "../support/mesh-shop.ts";

const allowed = { url, headers: { "x-owner": "1" }, timeoutMs: 20_000 };

describe("the handover of a mesh node", function () {
  this.timeout(90_000);
  let node: MeshNode;
  let running: ChildProcess;
  const shop = () => node.network.pod("shop-client");

  async function start(...more: readonly string[]): Promise<ChildProcess> {
    const agent = await node.startAgent(
      `--node-address=${node.network.addresses[0]}`,
      "--handover-seconds=80",
      ...more,
    );
    await node.untilStarted();
    return agent;
  }

  async function assertNoLossDuring(work: () => Promise<void>): Promise<void> {
    const outcomes = new Set<string>();
    const orders = { new: allowed, kept: { ...allowed, keepAlive: true }, denied: { ...allowed, headers: {} } };
    const loads = Object.entries(orders).map(([name, order]) =>
      startLoad(async () => {
        const answer = await node.network.pod("blog-client").send(order);
        outcomes.add(`${name} ${outcomeOf(answer)}`);
        return answer;
      }),
    );
    await work().finally(() => Promise.all(loads.map(({ stop }) => stop())));
    assert.deepEqual([...outcomes].toSorted(), ["denied 403 consumer", "kept 200 consumer", "new 200 consumer"]);
  }

  before(async () => {
    needNetworks();
    node = await openShop();
    node.apply(mayFailOpen(httpFilter("owner", guard("x-owner"), { targets: ["cart"] }).replace("team-a", "shop")));
    node.apply([route("blog", "cart", "consumer"), tcpRoute].join("---"));
    running = await start("--source-address=node");
    await node.untilRules((rules) => rules.includes(". 9090 ") && rules.includes(". 80 "));
  });
  after(async () => node?.close());

  it("loses no request, route, filter or open TCP connection, also if the source address changes", async () => {
    const tcp = { url: `http://${clusterIPs.cart}:9090/`, keepAlive: true };
    const { clientPort } = bodyOf(await shop().send(tcp));
    await assertNoLossDuring(async () => {
      const old = running;
      running = await start();
      const ended = node.endAgent(old);
      await node.untilLogged("capturing connections");
      // The draining Envoy does not delay edits.
      node.apply(route("shop", "cart", "edited"));
      await eventually(() => shop().send(allowed), hasMark("edited"));
      assert.equal(bodyOf(await shop().send({ ...tcp, headers: { connection: "close" } }))["clientPort"], clientPort);
      await ended;
    });
    assert.equal(bodyOf(await shop().send(allowed))["client"], `::ffff:${shop().address}`);
    assert.equal(outcomeOf(await shop().send(`http://${node.network.addresses[0]}:15020/readyz`)), "200 direct");
  });

  it("loses nothing if the update is undone, and still opens at once when it is uninstalled", async () => {
    const successor = await start();
    await assertNoLossDuring(() => node.endAgent(successor));
    await node.endAgent(running);
    assert.doesNotMatch(node.network.run("nft", "list", "tables"), /gatewright/);
    assert.equal(outcomeOf(await shop().send(url)), "200 direct");
  });

  it("holds the connections that an old process releases if it cannot hand over", async () => {
    const earlier = node.network.start(process.execPath, ["-e", "net.createServer().listen(15020, console.error)"]);
    await once(earlier.stderr ?? assert.fail(), "data");
    const set = `set services4 { type ipv4_addr . inet_service; flags timeout; elements = { ${clusterIPs.cart} . 80 timeout 9m }; }`;
    node.network.run("nft", `add table inet gatewright { ${set}; }`);
    await start();
    assert.deepEqual(node.envoys(), []);
    node.network.run("nft", "delete table inet gatewright");
    const held = shop().send({ ...allowed, headers: {} });
    assert.equal(outcomeOf(await shop().send(`http://${clusterIPs.tax}/`)), "200 direct");
    earlier.kill();
    assert.match(outcomeOf(await held), /^403/);
    assert.doesNotMatch(node.network.run("nft", "list", "tables"), /upgrade/);
  });
});
