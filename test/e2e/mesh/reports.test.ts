// Faults that users have reported of other meshes, on a node that has only IPv6.
import assert from "node:assert/strict";
import { needNetworks } from "../../../operator/src/mesh/node/testing/index.ts";
import { httpFilter, stamp } from "../support/filters.ts";
import { eventually, type MeshNode } from "../support/mesh-node.ts";
import { bodyOf, clusterIPv6, hasMark, openShop, route, service } from "../support/mesh-shop.ts";

const url = `http://[${clusterIPv6}]/`;

const slice = (name: string, address: string, { port = 8080, ready = true } = {}) => `
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: ${name}, namespace: shop, labels: { kubernetes.io/service-name: cart } }
addressType: IPv6
ports: [{ name: http, port: ${port} }]
endpoints: [{ addresses: ["${address}"], conditions: { ready: ${ready} } }]
`;

const tlsRoute = (name: string) => `
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata: { name: ${name}, namespace: shop }
spec:
  hostnames: [cart.example, cart.example]
  parentRefs: [{ group: "", kind: Service, name: cart, port: 9090 }]
  rules: [{ backendRefs: [{ name: cart, port: 80 }] }]
`;

describe("an IPv6 mesh node", function () {
  this.timeout(60_000);
  let node: MeshNode;
  const client = () => node.network.pod("blog-client");
  const addressOf = (pod: string) => node.network.pod(pod).address6;
  const startAgent = () => node.startAgent(`--node-address=${node.network.addresses[1]}`);
  const untilMarked = (mark: string) => eventually(() => client().send(url), hasMark(mark), 45_000);
  const applyService = (name: "cart" | "tax", fields: string) =>
    node.apply(
      service(name, "")
        .replace(/---.*/s, `  ${fields}`)
        .replace(/clusterIP: 10.96.0.10\n.*/, `clusterIP: "${clusterIPv6}"`),
    );

  /** Marks the responses of `cart` by a filter, and returns the pods that then answer. */
  async function backendsAfter(mark: string): Promise<readonly unknown[]> {
    node.apply(httpFilter("mark", stamp("x-route", mark), { targets: ["cart"] }).replace("team-a", "shop"));
    await untilMarked(mark);
    const answers = await Promise.all(Array.from({ length: 20 }, () => client().send(url)));
    return [...new Set(answers.map((answer) => bodyOf(answer)["pod"]))];
  }

  before(async () => {
    needNetworks();
    node = await openShop();
    applyService("cart", "trafficDistribution: PreferSameZone");
    node.apply(slice("cart-1", addressOf("cart")));
    await startAgent();
    await backendsAfter("first");
  });
  after(async () => node?.close());

  // https://github.com/istio/istio/issues/59781
  it("forwards Content-Type once", async () => {
    const { headers } = bodyOf(await client().send({ url, headers: { "Content-Type": "application/json" } }));
    assert.match(JSON.stringify(headers), /"content-type":"application\/json"/);
  });

  // https://github.com/istio/istio/issues/60422
  it("skips endpoints that are not ready, even if another Service publishes its own", async () => {
    applyService("tax", "trafficDistribution: PreferSameZone\n  publishNotReadyAddresses: true");
    node.apply(slice("cart-2", addressOf("tax"), { ready: false }));
    assert.deepEqual(await backendsAfter("unready"), ["cart"]);
  });

  // https://github.com/istio/istio/issues/60682
  it("retries a refused connection for a Service without routes", async () => {
    node.apply(slice("cart-2", addressOf("tax"), { port: 8081 }));
    assert.deepEqual(await backendsAfter("refusing"), ["cart"]);
    node.remove("EndpointSlice shop/cart-2");
  });

  // https://github.com/cilium/cilium/issues/45925
  it("keeps taking updates when TLSRoutes repeat a hostname", async () => {
    node.apply(`${tlsRoute("a")}---${tlsRoute("b")}`);
    await node.untilRules((rules) => rules.includes(`${clusterIPv6} . 9090`));
    assert.deepEqual(await backendsAfter("repeated"), ["cart"]);
  });

  // https://github.com/istio/istio/issues/60328
  it("routes existing pods from their own address after a restart", async () => {
    node.remove("HTTPFilter shop/mark");
    node.apply(route("blog", "cart", "consumer"));
    await untilMarked("consumer");
    await node.endAgent();
    await startAgent();
    assert.equal(bodyOf(await untilMarked("consumer"))["client"], client().address6);
  });
});
