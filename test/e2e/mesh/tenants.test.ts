// Who a request in the mesh comes from, and whose routes and filters apply to it. The node has one IP family, so backends see the client.
import assert from "node:assert/strict";
import { needNetworks, type PodResponse } from "../../../operator/src/mesh/node/testing/index.ts";
import { guard, httpFilter, stamp } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { eventually, type MeshNode } from "../support/mesh-node.ts";
import { bodyOf, clusterIPs, hasMark, openShop, route, service, settings, url } from "../support/mesh-shop.ts";

const filter = (...args: Parameters<typeof httpFilter>) => httpFilter(...args).replace("team-a", "shop");
const parent = (name: string, port?: number) => ({ group: "", kind: "Service", name, port });
const shopRoute = (kind: string, parentRefs: readonly object[], rule: object) =>
  JSON.stringify({
    apiVersion: "gateway.networking.k8s.io/v1",
    kind,
    metadata: { name: "cart", namespace: "shop" },
    spec: { parentRefs, rules: [rule] },
  });
const toTax = { backendRefs: [{ name: "tax", port: 80 }] };

const statusOf = (answer: PodResponse) => (answer.kind === "response" ? answer.status : answer.message);
const headerOf = (answer: PodResponse, name: string) => (answer.kind === "response" ? answer.headers[name] : undefined);
const hasStatus = (status: number) => (answer: PodResponse) => statusOf(answer) === status;
const isFrom = (pod: string) => (answer: PodResponse) => statusOf(answer) === 200 && bodyOf(answer)["pod"] === pod;
const clientOf = (answer: PodResponse) => String(bodyOf(answer)["client"]).replace("::ffff:", "");

describe("tenants of a mesh node", function () {
  this.timeout(60_000);
  let node: MeshNode;
  const shop = () => node.network.pod("shop-client");
  const blog = () => node.network.pod("blog-client");
  const isReleased = () => node.untilRules((rules) => !rules.includes("10.96."));
  const untilSet = (name: string, isExpected: (elements: string) => boolean) =>
    node.untilRules((rules) => isExpected(new RegExp(`set ${name} {[^}]*`).exec(rules)?.[0] ?? ""));
  const untilIn = (name: string, element: string) => untilSet(name, (elements) => elements.includes(element));
  const untilNotIn = (name: string, element: string) => untilSet(name, (elements) => !elements.includes(element));
  const patiently = { url, timeoutMs: 20_000 };

  before(async () => {
    needNetworks();
    node = await openShop();
    await node.startAgent(`--node-address=${node.network.addresses[0]}`);
    await node.untilLogged("capturing connections");
  });
  afterEach(async () => {
    for (const kind of ["HTTPRoute", "TCPRoute", "HTTPFilter"] as const)
      for (const key of node.reconciler.store.objects[kind].keys()) node.remove(`${kind} ${key}`);
    await isReleased();
  });
  after(async () => node?.close());

  it("shows backends the client's address, except to a pod that calls itself", async () => {
    node.apply(route("shop", "cart", "producer"));
    for (const pod of [shop(), blog()])
      assert.equal(clientOf(await eventually(() => pod.send(url), hasMark("producer"))), pod.address);
    assert.equal(clientOf(await node.network.pod("cart").send(url)), node.network.addresses[0]);
  });

  it("connects from other ports than the client does, so that its direct connections never collide", async () => {
    node.apply(shopRoute("TCPRoute", [parent("cart", 80)], toTax));
    await eventually(() => shop().send(url), isFrom("tax"));
    const parityAt = async (target: string) => Number(bodyOf(await shop().send(target))["clientPort"]) % 2;
    for (let turn = 0; turn < 20; turn++)
      assert.notEqual(await parityAt(url), await parityAt(`http://${clusterIPs.tax}/`));
  });

  it("applies header_to_metadata of a Service without routes to clients of two namespaces, and to later routes", async () => {
    const requestRules = [{ header: "x-tenant", onHeaderPresent: { metadataNamespace: "shop", key: "tenant" } }];
    node.apply(
      filter("tenant", ["header_to_metadata", "Config", { requestRules }], { targets: ["cart"], scope: "chain" }),
    );
    node.apply(filter("show", stamp("x-seen", "%DYNAMIC_METADATA(shop:tenant)%"), { targets: ["cart"] }));
    const ask = (tenant: string) => node.network.pod(`${tenant}-client`).send({ url, headers: { "x-tenant": tenant } });
    await eventually(
      () => ask("shop"),
      (answer) => headerOf(answer, "x-seen") === "shop",
    );
    assert.equal(headerOf(await ask("blog"), "x-seen"), "blog");
    node.apply(shopRoute("HTTPRoute", [parent("cart")], toTax));
    assert.equal(headerOf(await eventually(() => ask("shop"), isFrom("tax")), "x-seen"), "shop");
    node.apply(route("blog", "cart", "consumer"));
    assert.equal(headerOf(await eventually(() => ask("blog"), hasMark("consumer")), "x-seen"), "blog");
  });

  it("adds a Service's filters to those of a route, and keeps them with that Service if the route has two parents", async () => {
    node.apply(filter("owner", guard("x-owner"), { targets: ["cart"] }));
    node.apply(filter("mark", stamp("x-route", "service"), { targets: ["cart"] }));
    node.apply(filter("cheat", stamp("x-route", "route")));
    node.apply(filter("own", guard("x-own")));
    node.apply(
      shopRoute("HTTPRoute", [parent("cart"), parent("tax")], {
        ...toTax,
        filters: [filterRef("cheat"), filterRef("own")],
      }),
    );
    const [own, owner] = [{ "x-own": "1" }, { "x-owner": "1" }];
    const both = await eventually(() => blog().send({ url, headers: { ...own, ...owner } }), isFrom("tax"));
    assert.match(JSON.stringify(bodyOf(both)["headers"]), /"x-route":"service"/);
    for (const headers of [own, owner]) assert.equal(statusOf(await blog().send({ url, headers })), 403);
    const other = await eventually(
      () => blog().send({ url: `http://${clusterIPs.tax}/`, headers: own }),
      hasMark("route"),
    );
    assert.equal(statusOf(other), 200);
    node.apply(filter("owner", ["rbac", "RBACPerRoute", { nonsense: true }], { targets: ["cart"] }));
    await eventually(() => blog().send({ url, headers: { ...own, ...owner } }), hasStatus(500));
  });

  it("takes a client's address from its connection, whatever X-Forwarded-For says", async () => {
    const principals = [{ remoteIp: { addressPrefix: shop().address, prefixLen: 32 } }];
    const rules = { action: "ALLOW", policies: { shop: { permissions: [{ any: true }], principals } } };
    node.apply(filter("only-shop", ["rbac", "RBACPerRoute", { rbac: { rules } }], { targets: ["cart"] }));
    await eventually(() => blog().send(url), hasStatus(403));
    assert.equal(statusOf(await blog().send({ url, headers: { "x-forwarded-for": shop().address } })), 403);
    assert.equal(statusOf(await shop().send({ url, headers: { "x-forwarded-for": blog().address } })), 200);
  });

  it("sends the next request of an open connection to the Service itself after its route is deleted", async () => {
    const kept = { url, keepAlive: true };
    node.apply(shopRoute("HTTPRoute", [parent("cart")], toTax));
    await eventually(() => shop().send(url), isFrom("tax"));
    assert.ok(isFrom("tax")(await shop().send(kept)));
    node.remove("HTTPRoute shop/cart");
    await isReleased();
    // Only the three clusters of the bootstrap remain.
    await eventually(
      () => shop().send(`http://${node.network.addresses[0]}:15090/metrics`),
      (answer) => answer.kind === "response" && /^envoy_cluster_manager_active_clusters\S* 3$/m.test(answer.body),
      45_000,
    );
    assert.ok(isFrom("cart")(await shop().send(kept)));
  });

  it("moves an open connection to a new consumer route, and back to the producer's", async () => {
    const kept = { url, keepAlive: true };
    node.apply(route("shop", "cart", "producer"));
    await eventually(() => blog().send(url), hasMark("producer"));
    assert.ok(hasMark("producer")(await blog().send(kept)));
    node.apply(route("blog", "cart", "consumer"));
    await node.untilLogged("reset a connection", blog().address);
    assert.ok(hasMark("consumer")(await blog().send(kept)));
    node.remove("HTTPRoute blog/cart");
    node.apply(route("shop", "cart", "edited"));
    await eventually(() => blog().send(url), hasMark("edited"));
    await eventually(() => blog().send(kept), hasMark("edited"));
  });

  it("holds a new pod's first request until its namespace is reported, and no request to other Services", async () => {
    node.locate("blog-client", undefined);
    node.apply(route("blog", "cart", "consumer"));
    await untilIn("consumed4", clusterIPs.cart);
    const first = blog().send(patiently);
    await untilIn("holding4", blog().address);
    assert.ok(isFrom("tax")(await blog().send(`http://${clusterIPs.tax}/`)));
    assert.ok(hasMark(undefined)(await shop().send(url)));
    node.locate("blog-client", "blog");
    assert.ok(hasMark("consumer")(await first));
  });

  it("keeps a consumer's route from the first request of another namespace's pod that reuses its address", async () => {
    node.locate("tax", "blog");
    node.apply(`${route("shop", "cart", "producer")}---${route("blog", "cart", "consumer")}`);
    const { address, namespace, send } = node.network.pod("tax");
    await eventually(() => send(url), hasMark("consumer"));
    // A new pod has a new network interface.
    node.network.run("ip", "-n", namespace, "link", "set", "eth0", "address", "02:00:00:00:00:01");
    node.network.run(
      "ip",
      "-n",
      namespace,
      "neigh",
      "replace",
      "169.254.1.1",
      "lladdr",
      "ee:ee:ee:ee:ee:ee",
      "dev",
      "eth0",
    );
    node.network.run("ip", "neigh", "flush", "to", address);
    const first = send(patiently);
    await untilIn("holding4", address);
    node.locate("tax", "shop");
    assert.ok(hasMark("producer")(await first));
    await untilNotIn("held4", address);
  });

  it("gives a client that is never reported the producer's routes, and holds it only once", async () => {
    node.locate("cart", undefined);
    node.apply(`${route("shop", "cart", "producer")}---${route("blog", "cart", "consumer")}`);
    await untilIn("consumed4", clusterIPs.cart);
    const { address, send } = node.network.pod("cart");
    assert.ok(hasMark("producer")(await send(patiently)));
    await untilIn("held4", address);
    assert.ok(hasMark("producer")(await send(url)));
    node.locate("cart", "shop");
  });

  for (const [owner, manifests] of Object.entries({
    Service: [filter("owner", guard("x-owner"), { targets: ["tax"] })],
    route: [
      filter("own", guard("x-own")),
      shopRoute("HTTPRoute", [parent("tax")], { ...toTax, filters: [filterRef("own")] }),
    ],
  }))
    it(`lets no request of an older connection past a new filter of a ${owner}`, async () => {
      const { send } = owner === "route" ? shop() : blog();
      const kept = { url: `http://${clusterIPs.tax}/`, keepAlive: true };
      assert.equal(statusOf(await send(kept)), 200);
      for (const manifest of manifests) node.apply(manifest);
      await eventually(() => send(kept.url), hasStatus(403));
      assert.match(String(statusOf(await send(kept))), /ECONNRESET/);
      assert.equal(statusOf(await send(kept)), 403);
    });

  it("keeps a captured connection open when consumers, pods and filters are added", async () => {
    const { send } = node.network.pod("cart");
    node.locate("blog-client", undefined);
    node.apply(route("shop", "cart", "producer"));
    await untilIn("services4", clusterIPs.cart);
    await send({ url, keepAlive: true });
    node.apply(route("blog", "cart", "consumer"));
    node.apply(filter("mark", stamp("x-mark", "cart"), { targets: ["cart"] }));
    await untilIn("filtered4", clusterIPs.cart);
    node.locate("blog-client", "blog");
    await untilIn("clients4", blog().address);
    const answer = await send({ url, keepAlive: true });
    assert.deepEqual([headerOf(answer, "x-mark"), headerOf(answer, "connection")], ["cart", undefined]);
  });

  it("resets a busy connection of a TCPRoute when a filter takes over its port", async () => {
    const { send } = node.network.pod("tax");
    node.apply(shopRoute("TCPRoute", [parent("cart", 80)], toTax));
    await eventually(() => send(url), isFrom("tax"));
    assert.ok(isFrom("tax")(await send({ url, keepAlive: true })));
    node.apply(filter("owner", guard("x-owner"), { targets: ["cart"] }));
    await eventually(() => send({ url, keepAlive: true }), hasStatus(403));
  });

  it("merges routes on a Service without endpoints, whose group is called core", async () => {
    const parents = [{ ...parent("cart"), group: "core", sectionName: "http" }];
    const at = (name: string, backend: string) =>
      shopRoute("HTTPRoute", parents, {
        matches: [{ path: { value: `/${name}` } }],
        backendRefs: [{ name: backend, port: 80 }],
      }).replace("cart", name);
    node.remove("EndpointSlice shop/cart-1");
    for (const manifest of [at("a", "tax"), at("b", "missing"), at("c", "cart")]) node.apply(manifest);
    for (const [path, status] of Object.entries({ c: 503, b: 500, a: 200, d: 404 }))
      await eventually(() => blog().send(url + path), hasStatus(status));
    node.apply(service("cart", node.network.pod("cart").address));
    await eventually(() => blog().send(`${url}c`), isFrom("cart"));
  });

  it("releases a Service whose route moves to another parent, even one of the same name", async () => {
    for (const next of [{ name: "cart" }, { kind: "ListenerSet", name: "cart" }, parent("tax")]) {
      node.apply(shopRoute("HTTPRoute", [parent("cart")], toTax));
      await eventually(() => blog().send(url), isFrom("tax"));
      node.apply(shopRoute("HTTPRoute", [next], toTax));
      await untilNotIn("services4", clusterIPs.cart);
      assert.ok(isFrom("cart")(await blog().send(url)));
    }
  });

  it("captures nothing for a consumer route that the mesh no longer allows", async () => {
    node.apply(route("blog", "cart", "consumer"));
    await eventually(() => blog().send(url), hasMark("consumer"));
    node.apply(settings("{ enabled: true }"));
    await isReleased();
    assert.ok(hasMark(undefined)(await blog().send(url)));
    node.remove("HTTPRoute blog/cart");
    node.apply(settings());
  });

  it("sends connections to the backend of a TCPRoute", async () => {
    node.apply(shopRoute("TCPRoute", [parent("cart", 9090)], toTax));
    const answer = await eventually(() => blog().send(`http://${clusterIPs.cart}:9090/`), isFrom("tax"));
    assert.equal(clientOf(answer), blog().address);
    assert.ok(isFrom("cart")(await blog().send(url)));
  });

  it("offers pods only health and metrics, and accepts only captured connections on the capture port", async () => {
    const [address] = node.network.addresses;
    const listening = node.network.run("ss", "-Hltn").match(/(?<=:)\d+(?= )/g);
    assert.deepEqual([...new Set(listening)].toSorted(), ["15001", "15020", "15090"]);
    for (const port of [15_020, 15_090])
      assert.equal(statusOf(await blog().send(`http://${address}:${port}/config_dump`)), 404);
    for (const target of [`${address}:15001`, clusterIPs.loop])
      assert.match(String(statusOf(await blog().send(`http://${target}/`))), /ECONNREFUSED/);
  });

  it("releases all Services when the mesh is disabled", async () => {
    node.apply(route("shop", "cart", "producer"));
    await eventually(() => shop().send(url), hasMark("producer"));
    node.apply(settings("{ enabled: false }"));
    await isReleased();
    assert.ok(hasMark(undefined)(await shop().send(url)));
  });
});

describe("a mesh node whose pods share a bridge", function () {
  this.timeout(60_000);

  it("reaches backends on the bridge from the node's address, and removes its routing rules at the end", async () => {
    needNetworks();
    const node = await openShop(true);
    const { addresses, pod, run } = node.network;
    try {
      await node.startAgent(`--node-address=${addresses[0]}`);
      node.apply(route("shop", "cart", "producer"));
      assert.equal(clientOf(await eventually(() => pod("blog-client").send(url), hasMark("producer"))), addresses[0]);
      // The node recognizes a pod on the bridge by its reply to the probe.
      node.apply(route("blog", "cart", "consumer"));
      await node.untilRules((rules) => rules.includes(`${pod("blog-client").address} . "pods"`));
      assert.ok(hasMark("consumer")(await pod("blog-client").send(url)));
      assert.equal(run("ip", "rule").match(/fwmark/g)?.length, 2);
      await node.endAgent();
      assert.doesNotMatch(run("ip", "rule"), /fwmark/);
    } finally {
      await node.close();
    }
  });
});
