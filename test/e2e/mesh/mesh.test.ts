// Requests between pods of a node, by routes whose parent is a Service: real rules, Envoy and agent, in network namespaces.
import assert from "node:assert/strict";
import { needNetworks } from "../../../operator/src/mesh/node/testing/index.ts";
import {
  bodyOf,
  clusterIPs,
  clusterIPv6,
  hasMark,
  openShop,
  route,
  settings,
  startLoad,
  url,
} from "../support/mesh-shop.ts";
import { eventually, type MeshNode } from "../support/mesh-node.ts";
import { killEnvoy } from "../../support/envoy-watch.ts";

describe("a mesh node", function () {
  this.timeout(60_000);
  let node: MeshNode;

  before(async () => {
    needNetworks();
    node = await openShop();
    await node.startAgent();
    await node.untilStarted();
  });

  after(async () => node?.close());

  const shopClient = () => node.network.pod("shop-client");
  const blogClient = () => node.network.pod("blog-client");

  it("leaves Services without routes alone", async () => {
    const answer = await shopClient().send(url);
    assert.equal(bodyOf(answer)["client"], `::ffff:${shopClient().address}`);
  });

  it("applies a route of the Service's namespace to all pods, over IPv4 and IPv6", async () => {
    node.apply(route("shop", "cart", "producer"));
    await eventually(() => shopClient().send(url), hasMark("producer"));
    assert.ok(hasMark("producer")(await blogClient().send(url)));
    await eventually(() => shopClient().send(`http://[${clusterIPv6}]/`), hasMark("producer"));
  });

  it("captures no other Service or port, nor requests to a pod's own address", async () => {
    for (const other of [
      `http://${clusterIPs.tax}/`,
      `http://${clusterIPs.cart}:9090/`,
      `http://${node.network.pod("cart").address}:8080/`,
    ]) {
      const answer = await shopClient().send(other);
      assert.ok(hasMark(undefined)(answer), other);
      assert.equal(bodyOf(answer)["client"], `::ffff:${shopClient().address}`);
    }
  });

  it("applies a route of another namespace to the pods of that namespace alone, in place of the Service's own", async () => {
    node.apply(route("blog", "cart", "consumer"));
    await eventually(() => blogClient().send(url), hasMark("consumer"));
    assert.ok(hasMark("producer")(await shopClient().send(url)));
    // Without a route of the Service's own, connections of other pods are not even captured.
    node.remove("HTTPRoute shop/cart");
    await eventually(() => shopClient().send(url), hasMark(undefined));
    await eventually(async () => {
      const answer = await shopClient().send(url);
      return bodyOf(answer)["client"] === `::ffff:${shopClient().address}`
        ? answer
        : { kind: "failed", message: "captured" };
    }, hasMark(undefined));
    assert.ok(hasMark("consumer")(await blogClient().send(url)));
  });

  it("follows a pod's address to its new namespace", async () => {
    node.locate("blog-client", "other");
    await eventually(() => blogClient().send(url), hasMark(undefined));
    node.locate("blog-client", "blog");
    await eventually(() => blogClient().send(url), hasMark("consumer"));
    node.remove("HTTPRoute blog/cart");
    await eventually(() => blogClient().send(url), hasMark(undefined));
  });

  it("redirects and rewrites exactly, whatever a client calls the Service", async () => {
    const more = `
    - matches: [{ path: { value: /old } }]
      filters: [{ type: RequestRedirect, requestRedirect: { path: { type: ReplacePrefixMatch, replacePrefixMatch: /new } } }]
    - matches: [{ path: { value: /api } }]
      filters: [{ type: URLRewrite, urlRewrite: { path: { type: ReplacePrefixMatch, replacePrefixMatch: /v2 } } }]
      backendRefs: [{ name: tax, port: 80 }]`;
    node.apply(route("shop", "cart", "exact", more));
    await eventually(() => shopClient().send(url), hasMark("exact"));
    const headers = { host: "cart.shop.svc", "x-forwarded-proto": "https" };
    const redirect = await shopClient().send({ url: `${url}old/a?b=c`, headers });
    assert.ok(redirect.kind === "response");
    assert.equal(redirect.status, 302);
    assert.equal(redirect.headers.location, "http://cart.shop.svc/new/a?b=c");
    const { pod, url: path, headers: seen } = bodyOf(await shopClient().send({ url: `${url}api/a?b=c`, headers }));
    assert.deepEqual([pod, path], ["tax", "/v2/a?b=c"]);
    assert.ok(typeof seen === "object" && seen !== null && "x-forwarded-proto" in seen && "host" in seen);
    assert.deepEqual([seen["x-forwarded-proto"], seen.host], ["https", "cart.shop.svc"]);
  });

  it("lets no path parameter lead past a rule that fails closed", async () => {
    const more = `
    - matches: [{ path: { value: /admin } }]
      filters: [{ type: ExtensionRef, extensionRef: { group: config.aether.io, kind: HTTPFilter, name: missing } }]
      backendRefs: [{ name: cart, port: 80 }]`;
    node.apply(route("shop", "cart", "closed", more));
    await eventually(() => shopClient().send(`${url}other;x`), hasMark("closed"));
    const answer = await shopClient().send(`${url}admin;x/users`);
    assert.equal(answer.kind === "response" && answer.status, 500);
  });

  it("loses no request while routes come, change and go", async () => {
    let sent = 0;
    const load = startLoad(() => shopClient().send({ url, keepAlive: sent++ % 2 === 0 }));
    for (let turn = 0; turn < 25; turn++) {
      node.apply(route("shop", "cart", `turn-${turn}`));
      await eventually(() => shopClient().send(url), hasMark(`turn-${turn}`));
      if (turn % 5 !== 0) continue;
      node.remove("HTTPRoute shop/cart");
      await eventually(() => shopClient().send(url), hasMark(undefined));
    }
    const { answered, failures } = await load.stop();
    assert.deepEqual(failures, []);
    assert.ok(answered > 100);
  });

  it("closes connections that were open before their routes, once they are idle", async () => {
    node.remove("HTTPRoute shop/cart");
    await eventually(() => shopClient().send(url), hasMark(undefined));
    await node.untilRules((rules) => !rules.includes(clusterIPs.cart));
    const kept = { url, keepAlive: true };
    assert.ok(hasMark(undefined)(await blogClient().send(kept)));
    const kept6 = { ...kept, url: `http://[${clusterIPv6}]/` };
    assert.ok(hasMark(undefined)(await blogClient().send(kept6)));
    node.apply(route("shop", "cart", "late"));
    await eventually(() => shopClient().send(url), hasMark("late"));
    await Promise.all(
      [blogClient().address, blogClient().address6].map((address) => node.untilLogged("reset a connection", address)),
    );
    // The client has dropped them from its pool, so no request is lost.
    for (const order of [kept, kept6]) assert.ok(hasMark("late")(await blogClient().send(order)));
  });

  it("sends requests to the Service directly while Envoy is dead, and captures them again", async () => {
    const [pid] = node.envoys();
    assert.ok(pid !== undefined);
    killEnvoy(pid);
    await eventually(() => shopClient().send(url), hasMark(undefined), 2_000);
    await eventually(() => shopClient().send(url), hasMark("late"));
    assert.notEqual(node.envoys()[0], pid);
  });

  it("sends them there as well after the agent was killed", async () => {
    await node.killAgent();
    await eventually(() => shopClient().send(url), hasMark(undefined), 15_000);
    await node.startAgent();
    await eventually(() => shopClient().send(url), hasMark("late"));
  });

  it("refuses connections without Envoy if the mesh fails closed", async () => {
    node.apply(settings("{ enabled: true, failureMode: Closed }"));
    await node.untilRules((rules) => rules.includes(`${clusterIPs.cart} . 80 }`));
    await node.killAgent();
    await eventually(
      () => shopClient().send(url),
      (answer) => JSON.stringify(answer).includes("ECONNREFUSED"),
    );
    node.apply(settings());
    await node.startAgent();
    await eventually(() => shopClient().send(url), hasMark("late"));
    await node.untilRules((rules) => rules.includes("timeout 5m") && !rules.includes(`${clusterIPs.cart} . 80 }`));
  });

  it("keeps its routes while the operator is gone", async () => {
    await node.stopOperator();
    for (let turn = 0; turn < 20; turn++) assert.ok(hasMark("late")(await shopClient().send(url)));
  });

  it("loses no request when the agent ends", async () => {
    const load = startLoad(() => shopClient().send(url));
    await node.endAgent();
    await eventually(() => shopClient().send(url), hasMark(undefined));
    const { failures } = await load.stop();
    assert.deepEqual(failures, []);
    assert.doesNotMatch(node.network.run("nft", "list", "ruleset"), /gatewright/);
  });
});
