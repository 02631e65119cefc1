// The mesh on nodes whose network differs from kube-proxy's, and what the capture test says there.
import assert from "node:assert/strict";
import { needNetworks } from "../../../operator/src/mesh/node/testing/index.ts";
import { eventually, type MeshNode } from "../support/mesh-node.ts";
import { bodyOf, clusterIPs, hasMark, openShop, outcomeOf, route, url } from "../support/mesh-shop.ts";
import { gatewrightMain } from "../../support/commands.ts";

const testService = "10.96.0.99";

describe("the capture test", function () {
  this.timeout(60_000);
  let node: MeshNode;
  const client = () => node.network.pod("shop-client");
  const startAgent = (...more: readonly string[]) =>
    node.startAgent(`--node-address=${node.network.addresses[0]}`, `--test-service=${testService}`, ...more);
  /** Waits until the readiness probe of the testing pod gets this. */
  const says = (pattern: RegExp) =>
    eventually(
      () => client().send(`http://${node.network.pod("tax").address}:15020/readyz`),
      (answer) => answer.kind === "response" && pattern.test(`${answer.status} ${answer.body}`),
      45_000,
    );

  before(async () => {
    needNetworks();
    node = await openShop();
    // As Tailscale, wg-quick and Calico with WireGuard set it.
    node.network.run("sysctl", "-qw", "net.ipv4.conf.all.src_valid_mark=1");
    const test = [process.execPath, ...gatewrightMain, "capture-test", `--service=${testService}`];
    node.network.start("ip", ["netns", "exec", node.network.pod("tax").namespace, ...test]);
    await startAgent();
  });

  after(async () => node?.close());

  it("passes before any Service has a route", () => says(/^200/));

  it("keeps the client's address on a node with src_valid_mark", async () => {
    node.apply(route("shop", "cart", "producer"));
    const answer = await eventually(() => client().send(url), hasMark("producer"));
    assert.equal(outcomeOf(answer), "200 producer");
    assert.equal(bodyOf(answer)["client"], `::ffff:${client().address}`);
  });

  it("fails while a network plugin translates Services first, and requests bypass their routes", async () => {
    node.network.run(
      "nft",
      `table ip plugin { chain services { type nat hook prerouting priority -150;
         ip daddr ${clusterIPs.cart} tcp dport 80 dnat to ${node.network.pod("cart").address}:8080; };
       chain without-endpoints { type filter hook prerouting priority -300; ip daddr ${testService} reject; }; }`,
    );
    assert.equal(outcomeOf(await client().send(url)), "200 direct");
    await says(/^503 .*does not capture this pod's connections/);
    node.network.run("nft", "delete table ip plugin");
  });

  it("fails if replies do not return to Envoy, and passes when Envoy connects from the node's address", async () => {
    node.network.run(
      "nft",
      "table ip plugin { chain c { type filter hook prerouting priority -140; meta mark set 0; }; }",
    );
    await says(/^503 .*no response comes back.*meshSourceAddress=node/);
    await node.endAgent();
    await startAgent("--source-address=node");
    await says(/^200/);
    await eventually(() => client().send(url), hasMark("producer"));
  });
});
