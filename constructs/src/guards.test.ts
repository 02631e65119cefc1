// No guard is lost, or opened, on the way from an app to a cluster.
import assert from "node:assert/strict";
import { type AppProps, type Chart, Lazy, YamlOutputType } from "cdk8s";
import { Findings, Routing } from "./assertions.ts";
import * as gw from "./index.ts";
import { chartIn, login, named, serve, strictApp } from "./testing/apps.ts";

function createShop(props?: AppProps, app = strictApp({}, props), namespace = "shop") {
  const chart = chartIn(app, namespace);
  const gateway = new gw.Gateway(chart, "web", { listeners: { http: gw.Listener.http() } });
  const front = new gw.Service(chart, "front", { spec: { selector: { a: "b" }, ports: [{ port: 80 }] } });
  const metadata = { labels: { login: "yes" } };
  const site = new gw.HttpRoute(chart, "site", { metadata, parents: [gateway], rules: [{ backends: [front] }] });
  const guard = (options: Partial<gw.HttpFilterOptions>, scope = chart) =>
    new gw.HttpFilter(scope, "login", { ...named("login"), filter: login, ...options });
  return { app, chart, gateway, front, site, guard };
}
type Shop = ReturnType<typeof createShop>;

const kindsIn = (chart: Chart): string =>
  chart
    .toJson()
    .map(({ kind }) => kind)
    .join(" ");

describe("the output of an app", () => {
  const orders: Readonly<Record<string, readonly [(shop: Shop) => unknown, string]>> = {
    "its route": [({ guard, site }) => guard({ targets: [site] }), "Gateway Service HTTPFilter HTTPRoute"],
    "its Gateway": [({ guard, gateway }) => guard({ targets: [gateway] }), "HTTPFilter Gateway Service HTTPRoute"],
    "its Service": [({ guard, front }) => guard({ targets: [front] }), "Gateway HTTPFilter Service HTTPRoute"],
    "the routes that it selects": [
      ({ guard }) => guard({ targetSelectors: [{ kind: "HTTPRoute", matchLabels: { login: "yes" } }] }),
      "Gateway Service HTTPFilter HTTPRoute",
    ],
    "the routes, if its Gateway is outside of the app": [
      ({ guard }) => guard({ targets: [gw.Gateway.fromName("shared")] }),
      "Gateway Service HTTPFilter HTTPRoute",
    ],
    "nothing that the app wants before it": [
      ({ guard, site }) => guard({ targets: [site] }).addDependency(site),
      "Gateway Service HTTPRoute HTTPFilter",
    ],
  };
  for (const [what, [write, order]] of Object.entries(orders))
    it(`has a guard before ${what}`, () => {
      const shop = createShop();
      write(shop);
      assert.equal(kindsIn(shop.chart), order);
    });

  it("warns of a guard in a file that is applied after its target's", () => {
    const { app, site, guard } = createShop();
    guard({ targets: [site], ...named("early") }, chartIn(app, "shop", "guards"));
    assert.deepEqual(Findings.of(app), []);
    const late = guard(
      { targets: [site], filter: gw.FilterConfig.localRateLimit({ requests: 1 }) },
      chartIn(app, "shop", "zone"),
    );
    assert.deepEqual(
      Findings.of(app).map(({ path, rule }) => [path, rule]),
      [["zone/login", "guard-order"]],
    );
    site.addDependency(late, app.node.findChild("guards"));
    assert.deepEqual(Findings.of(app), []);
  });

  it("fails if two objects would get the same file", () => {
    const synth = (yamlOutputType: YamlOutputType) => () => {
      const shop = createShop({ yamlOutputType });
      for (const { guard, site } of [shop, createShop({}, shop.app, "blog")]) guard({ targets: [site] });
      shop.app.synth();
    };
    assert.throws(
      synth(YamlOutputType.FILE_PER_RESOURCE),
      /\[blog\/login\] .*shop\/login into the same file HTTPFilter\.login\.k8s\.yaml/,
    );
    synth(YamlOutputType.FOLDER_PER_CHART_FILE_PER_RESOURCE)();
  });
});

describe("an undefined condition", () => {
  const unset = undefined as never;
  const excepting =
    (entry: NonNullable<gw.HttpFilterOptions["except"]>[number]) =>
    ({ guard, site }: Shop) =>
      guard({ targets: [site], except: [entry] });
  const fields: Readonly<Record<string, (shop: Shop) => unknown>> = {
    "spec.except[0].hostnames": excepting({ methods: ["GET"], hostnames: unset }),
    "spec.except[0].clientCIDRs": excepting({ methods: ["GET"], clientCIDRs: Lazy.any({ produce: () => unset }) }),
    "spec.except[0].methods": excepting(gw.Match.prefix("/open", { method: unset })),
    "spec.except[0].path.type": excepting({ path: { type: unset, value: "/open" } }),
    "spec.rbac.policies[0].principals": ({ guard, site }) =>
      guard({ targets: [site], filter: gw.FilterConfig.rbac({ policies: [{ name: "office", principals: unset }] }) }),
    "spec.rules[1].matches[0].path.value": ({ site, front }) =>
      site.addRule({ matches: [gw.Match.prefix(unset)], backends: [front] }),
    "spec.listeners[1].allowedRoutes.namespaces.selector.matchLabels.team": ({ gateway }) => {
      const namespaces = { from: "Selector", selector: { matchLabels: { team: unset } } } as const;
      gateway.addListener("teams", gw.Listener.http({ port: 81, allowedRoutes: { namespaces } }));
    },
  };
  for (const [field, write] of Object.entries(fields))
    it(`is an error in ${field}`, () => {
      const shop = createShop();
      write(shop);
      const errors = Findings.of(shop.app).filter(({ severity }) => severity === "error");
      assert.deepEqual(
        errors.map((each) => [each.field, each.rule]),
        [[field, "undefined-condition"]],
      );
    });
});

describe("the short forms", () => {
  it("take a Match as an exception, a backend's service, and the path of a redirect", () => {
    const { app, chart, site, front, guard } = createShop();
    guard({ targets: [site], except: [gw.Match.prefix("/open", { method: "GET" }), gw.Match.exact("/old")] });
    const backends = [
      { service: front, weight: 9 },
      { service: serve(chart, "canary"), weight: 1, port: 80 },
    ];
    site.addRule({ matches: [gw.Match.prefix("/open")], backends });
    site.addRule({ matches: [gw.Match.exact("/old")], filters: [gw.Filter.redirect({ path: "/new" })] });
    const routing = Routing.of(app);
    assert.deepEqual(
      routing.request("http://shop.io/open").destinations.map(({ share }) => share),
      [0.9, 0.1],
    );
    routing.request("http://shop.io/open", { method: "POST" }).expect({ status: 401 });
    routing.request("http://shop.io/old").expect({ location: "http://shop.io/new" });
  });

  it("label a route as public only for true", () => {
    const { chart, gateway, front } = createShop();
    const labelsOf = (isPublic: unknown) =>
      new gw.TcpRoute(chart, `${typeof isPublic}-${String(isPublic)}`, {
        parents: [gateway],
        backends: [front],
        isPublic: isPublic as boolean,
      }).toJson().metadata.labels;
    assert.deepEqual([true, false].map(labelsOf), [{ "gatewright.dev/public": "true" }, undefined]);
    assert.throws(() => labelsOf("false"), /isPublic must be true or false/);
  });

  it("refuse what would mean something else", () => {
    const { site, front, guard } = createShop();
    assert.throws(() => guard({ except: [gw.Match.prefix("/a", { headers: { a: "b" } })] }), /cannot match headers/);
    assert.throws(() => site.addRule({ backends: [{ service: front, name: "other" }] }), /either name or service/);
    assert.throws(() => gw.Listener.http({ admit: ["Shop Team"] }), /is not a valid namespace name/);
  });
});
