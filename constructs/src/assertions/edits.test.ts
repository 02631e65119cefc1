// Assertions share their work, and must still see each edit of the app.
import assert from "node:assert/strict";
import { JsonPatch, Lazy } from "cdk8s";
import { Exposure, Findings, Routing } from "../assertions.ts";
import * as gw from "../index.ts";
import { chartIn, login, named, serve, strictApp } from "../testing/apps.ts";

const url = "http://shop.io/cart";

function createShop() {
  const listener = { name: "http", protocol: "HTTP", port: 80 };
  const outside = {
    apiVersion: "gateway.networking.k8s.io/v1",
    kind: "Gateway",
    metadata: { namespace: "shop", name: "web" },
    spec: { gatewayClassName: "gatewright", listeners: [listener] },
  };
  const app = strictApp({ surroundings: [outside] });
  const chart = chartIn(app, "shop");
  const service = serve(chart, "cart");
  const late = { host: "shop.io" };
  const route = new gw.HttpRoute(chart, "route", {
    ...named("cart"),
    parents: [gw.Gateway.fromName("web")],
    hostnames: [Lazy.any({ produce: () => late.host })],
    rules: [{ backends: [service] }],
  });
  return { app, chart, service, route, late, listener };
}

type Shop = ReturnType<typeof createShop>;

function answersOf({ app }: Shop) {
  const rules = Findings.of(app).map(({ rule }) => rule);
  const { status, backends } = Routing.of(app).request(url);
  const lines = Exposure.of(app).lines.map((line) => `${line.url} ${line.access}`);
  return { rules, answer: status ?? backends[0]?.name, lines };
}

const before = { rules: [], answer: "cart", lines: ["http://shop.io/ open"] };

const edits: Record<string, readonly [(shop: Shop) => unknown, ReturnType<typeof answersOf>]> = {
  "a new guard": [
    ({ chart, route }) => new gw.HttpFilter(chart, "login", { filter: login, targets: [route] }),
    { rules: [], answer: 401, lines: ["http://shop.io/ guarded"] },
  ],
  "a patch": [
    ({ route }) => route.addJsonPatch(JsonPatch.add("/spec/rules/0/matches", [{ path: { value: "/a" } }])),
    { rules: [], answer: 404, lines: ["http://shop.io/a open"] },
  ],
  "another result of a Lazy": [
    ({ late }) => (late.host = "new.io"),
    { rules: [], answer: 404, lines: ["http://new.io/ open"] },
  ],
  "a removed route": [({ chart }) => chart.node.tryRemoveChild("route"), { rules: [], answer: 404, lines: [] }],
  "a changed manifest of the surroundings": [
    ({ listener }) => (listener.port = 81),
    { rules: [], answer: undefined, lines: ["http://shop.io:81/ open"] },
  ],
};

describe("assertions about an app that is edited", () => {
  for (const [name, [edit, after]] of Object.entries(edits))
    it(`see ${name}, and earlier results stay as they were`, () => {
      const shop = createShop();
      assert.deepEqual(answersOf(shop), before);
      const [routing, exposure] = [Routing.of(shop.app), Exposure.of(shop.app)];
      edit(shop);
      assert.deepEqual(answersOf(shop), after);
      routing.request(url).expect({ backends: [shop.service] });
      assert.throws(() => exposure.expectOnlyOpen([]), /http:\/\/shop\.io\/ /);
    });

  it("throw for a new error", () => {
    const shop = createShop();
    answersOf(shop);
    shop.late.host = "Not a host";
    assert.equal(Findings.of(shop.app)[0]?.severity, "error");
    for (const assertion of [Routing, Exposure]) assert.throws(() => assertion.of(shop.app), /the app has errors/);
  });

  it("do not give the edit to an equal app", () => {
    const [edited, other] = [createShop(), createShop()];
    Findings.of(edited.app);
    edited.listener.port = 81;
    assert.deepEqual(answersOf(other), before);
  });
});
