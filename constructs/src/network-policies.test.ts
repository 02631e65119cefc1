import assert from "node:assert/strict";
import { ApiObject, Chart, Testing } from "cdk8s";
import * as kplus from "cdk8s-plus-28";
import * as kplus33 from "cdk8s-plus-33";
import { Findings } from "./assertions.ts";
import * as gw from "./index.ts";

const containers = [{ image: "app", portNumber: 8080 }];
const gatewayLabel = "gateway.networking.k8s.io/gateway-name";

function createShop(gatewayNamespace = "edge") {
  const app = Testing.app();
  const shop = new Chart(app, "shop", { namespace: "shop" });
  const edge = new Chart(app, "edge", { namespace: gatewayNamespace });
  const listeners = { http: gw.Listener.http({ admit: [shop] }) };
  const web = new gw.Gateway(edge, "web", { metadata: { name: "web" }, listeners });
  const front = new kplus.Deployment(shop, "front", { containers });
  const backends = [front.exposeViaService({ name: "front", ports: [{ port: 80, targetPort: 8080 }] })];
  const route = new gw.HttpRoute(shop, "site", { parents: [web], rules: [{ backends }] });
  const policy = (chart: Chart, spec: object) =>
    new ApiObject(chart, `policy-${chart.node.children.length}`, {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      spec: { podSelector: {}, ...spec },
    });
  return { app, shop, edge, web, front, backends, route, policy };
}
type Shop = ReturnType<typeof createShop>;

const fromBackend = "keeps the Envoys of Gateway edge/web from Service shop/front";
const fromOperator = "keeps the Envoys of Gateway edge/web from the operator";
const inEdge = { namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "edge" } } };
const byLabel = ({ shop }: Shop) =>
  kplus.Pods.select(shop, "envoys", {
    labels: { [gatewayLabel]: "web" },
    namespaces: kplus.Namespaces.select(shop, "edge", { names: ["edge"] }),
  });

function addMiddleware({ shop, route, backends }: Shop, from: gw.MiddlewareFilterOptions["allowFrom"][number]) {
  const filter = new gw.MiddlewareFilter(shop, "tenant", { middleware: {}, image: "tenant", allowFrom: [from] });
  route.addRule({ matches: [gw.Match.prefix("/api")], filters: [filter], backends });
}

/** Attaches middleware that admits the Gateway, or else only another one. */
function attach(chart: Chart, allowed: gw.Gateway | undefined, options: Partial<gw.MiddlewareFilterOptions>) {
  const allowFrom = [allowed ?? gw.Gateway.fromName("other")];
  return new gw.MiddlewareFilter(chart, "tenant", { middleware: {}, image: "tenant", allowFrom, ...options });
}
const fromMiddleware = "keeps the Envoys of Gateway edge/web from Service shop/shop-tenant-service-c81ac6e1";

const cases: Record<string, [(shop: Shop) => unknown, ...string[]]> = {
  "an isolated backend": [({ front }) => front.connections.isolate(), fromBackend],
  "a backend that admits another workload": [
    ({ shop, front }) => front.connections.allowFrom(new kplus.Deployment(shop, "other", { containers })),
    fromBackend,
  ],
  "an isolated backend that admits the Gateway": [
    ({ front, web }) => (front.connections.isolate(), front.connections.allowFrom(web)),
  ],
  "a backend that admits the Gateway on the Service's port, and not on its own": [
    ({ front, web }) => front.connections.allowFrom(web, { ports: [kplus.NetworkPolicyPort.tcp(80)] }),
    fromBackend,
  ],
  "a backend that admits Envoys by their label": [
    (shop) => shop.front.connections.allowFrom(byLabel(shop)),
    fromOperator,
  ],
  "the same with the isolation that the warning advises": [
    (shop) => shop.front.connections.allowFrom(byLabel(shop), { isolation: kplus.PodConnectionsIsolation.POD }),
  ],
  "middleware that admits the Gateway": [(shop) => addMiddleware(shop, shop.web)],
  "middleware that admits a range of addresses": [(shop) => addMiddleware(shop, { cidr: "10.0.0.0/8" })],
  "middleware that admits a Gateway of that name in its own namespace": [
    (shop) => addMiddleware(shop, gw.Gateway.fromName("web")),
    fromMiddleware,
  ],
  "middleware that targets a route, and admits its Gateway": [
    ({ shop, web, route }) => attach(shop, web, { targets: [route] }),
  ],
  "middleware that targets a route": [
    ({ shop, route }) => attach(shop, undefined, { targets: [route] }),
    fromMiddleware,
  ],
  "middleware that targets a backend": [
    ({ shop, backends }) => attach(shop, undefined, { targets: backends }),
    fromMiddleware,
  ],
  "middleware that selects routes": [
    ({ shop }) => attach(shop, undefined, { targetSelectors: [{ kind: "HTTPRoute" }] }),
    fromMiddleware,
  ],
  "middleware that targets the Gateway": [
    ({ edge, web }) => attach(edge, undefined, { targets: [web] }),
    "keeps the Envoys of Gateway edge/web from Service edge/edge-tenant-service-c8f4d2a8",
  ],
  "an isolated authorization server": [
    ({ shop, route }) => {
      const name = new kplus.Deployment(shop, "login", { containers, isolate: true }).exposeViaService({
        name: "login",
      });
      const filter = gw.FilterConfig.forwardAuth({ backendRef: { name, port: 8080 } });
      return new gw.HttpFilter(shop, "guard", { filter, targets: [route] });
    },
    "keeps the Envoys of Gateway edge/web from Service shop/login",
  ],
  "another isolated workload": [({ shop }) => new kplus.Deployment(shop, "other", { containers, isolate: true })],
  "a namespace that admits only its own pods": [
    ({ shop, policy }) => policy(shop, { ingress: [{ from: [{ podSelector: {} }] }] }),
    fromBackend,
  ],
  "a namespace that admits the Gateway's in a second policy": [
    ({ shop, policy }) => [policy(shop, {}), policy(shop, { ingress: [{ from: [inEdge] }] })],
  ],
  "a namespace that admits other pods of the Gateway's": [
    ({ shop, policy }) =>
      policy(shop, { ingress: [{ from: [{ ...inEdge, podSelector: { matchLabels: { app: "a" } } }] }] }),
    fromBackend,
  ],
  "labels of a namespace that the app does not show": [
    ({ shop, policy }) =>
      policy(shop, { ingress: [{ from: [{ namespaceSelector: { matchLabels: { tier: "edge" } } }] }] }),
  ],
  "a range of addresses and of ports": [
    ({ shop, policy }) =>
      policy(shop, {
        ingress: [{ from: [{ ipBlock: { cidr: "10.0.0.0/8" } }], ports: [{ port: 8000, endPort: 9000 }] }],
      }),
  ],
  "no egress for the Gateway's namespace": [
    ({ edge, policy }) => policy(edge, { policyTypes: ["Egress"] }),
    fromBackend,
    fromOperator,
  ],
  "egress to the operator and the backend": [
    ({ edge, policy }) => policy(edge, { egress: [{ ports: [{ port: 18_000 }, { port: 8080 }] }] }),
  ],
};

describe("NetworkPolicies in an app", () => {
  for (const [name, [write, ...expected]] of Object.entries(cases))
    it(`get ${expected.length} warnings for ${name}`, () => {
      const shop = createShop();
      write(shop);
      const found = Findings.of(shop.app).map(
        ({ rule, message }) => `${rule} ${/keeps .*?(?= \()/.exec(message)?.[0]}`,
      );
      assert.deepEqual(found.toSorted(), expected.map((each) => `network-policy ${each}`).toSorted());
    });

  it("admit a Gateway's Envoys, and select none of them", () => {
    const { shop, edge, web, front } = createShop();
    front.connections.allowFrom(web);
    new kplus33.Deployment(shop, "client", { containers }).connections.allowTo(web);
    const policies = [shop, edge]
      .flatMap((chart) => Testing.synth(chart))
      .filter(({ kind }) => kind === "NetworkPolicy");
    const peer = { ...inEdge, podSelector: { matchLabels: { [gatewayLabel]: "web" } } };
    assert.deepEqual(
      policies.map(({ metadata, spec }) => [metadata.namespace, spec.ingress ?? spec.egress]),
      [
        ["shop", [{ from: [peer], ports: [{ port: 8080, protocol: "TCP" }] }]],
        ["shop", [{ to: [peer], ports: [] }]],
      ],
    );
  });

  it("fail a strict synthesis", () => {
    for (const strict of [true, "all"]) {
      const app = Testing.app();
      app.node.setContext("gatewright.dev/check", { strict });
      const shop = new Chart(app, "shop", { namespace: "shop" });
      const backends = [new kplus.Deployment(shop, "front", { containers, isolate: true }).exposeViaService()];
      const parents = [gw.Gateway.fromGatewayName("web", { namespace: "edge" })];
      new gw.HttpRoute(shop, "site", { parents, rules: [{ backends }] });
      assert.throws(() => app.synthYaml(), /keeps the Envoys of Gateway edge\/web .*\[network-policy\]/);
    }
  });
});
