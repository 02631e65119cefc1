import assert from "node:assert/strict";
import { type App, type Chart, Lazy, Testing } from "cdk8s";
import { Exposure, Findings, Routing } from "./assertions.ts";
import * as gw from "./index.ts";
import { chartIn, login, named, printedBy, serve, strictApp } from "./testing/apps.ts";

function createShop(settings: gw.ClusterSettings = {}, namespace = "shop") {
  const app = strictApp(settings);
  const chart = chartIn(app, namespace, "shop");
  const gateway = new gw.Gateway(chart, "web", {
    listeners: { http: gw.Listener.http({ hostname: "*.example.com" }) },
  });
  const front = serve(chart, "front");
  const route = (rule: gw.HttpRule, hostnames = ["shop.example.com"]) =>
    new gw.HttpRoute(chart, "site", { parents: [gateway], hostnames, rules: [{ backends: [front], ...rule }] });
  const guard = (filter: gw.FilterConfig, except: gw.HttpFilterOptions["except"] = [{ methods: ["GET"] }]) =>
    new gw.HttpFilter(chart, "guard", { ...named("guard"), filter, except, targets: [gateway] });
  return { app, chart, gateway, front, route, guard };
}

const late: Readonly<Record<string, (shop: ReturnType<typeof createShop>) => unknown>> = {
  "a part of a hostname": ({ route }) => route({}, ["shop.${DOMAIN}", "www.${DOMAIN}"]),
  "a token of the AWS CDK, and one for a list": ({ route }) => route({}, ["${Token[TOKEN.12]}", "#{Token[TOKEN.13]}"]),
  "a port": ({ route, front }) => route({ backends: [{ name: front, port: "${PORT}" as never }] }),
  "a port that needs no cast": ({ route, front }) =>
    route({ backends: [{ service: front, port: Lazy.any({ produce: () => "${PORT}" }) }] }),
  "a token for a number": ({ route, front }) => route({ backends: [{ name: front, weight: -1.8881545897087626e289 }] }),
  "a path, a method and a duration": ({ route }) =>
    route({ matches: [gw.Match.prefix("${BASE}", { method: "${VERB}" as never })], timeouts: { request: "${WAIT}" } }),
  "the name of a Service": ({ route, chart }) => route({ backends: [serve(chart, "api-${STAGE}")] }),
  "an address range": ({ guard }) => guard(login, [{ clientCIDRs: ["${OFFICE}"] }]),
  "an issuer": ({ guard }) => guard(gw.FilterConfig.jwt({ providers: [{ name: "id", issuer: "${ISSUER}" }] })),
  "the data of a Secret": ({ guard, chart }) => {
    const usersFrom = new gw.Secret(chart, "users", { stringData: { ".htpasswd": "${USERS}" } });
    guard(gw.FilterConfig.basicAuth({ usersFrom }));
  },
};

describe("late values", () => {
  for (const [what, write] of Object.entries(late))
    it(`pass as ${what}, with one note`, () => {
      const shop = createShop();
      write(shop);
      assert.match(
        printedBy(shop.app),
        /^note: what depends on these late values is not checked: .* \[late-value\]\n$/,
      );
    });

  it("are not taken from `values` where a string function changes them", () => {
    for (const host of ["${STAGE,,}", "${STAGE/./-}", "${STAGE:0:1}", "${STAGE%.B}"]) {
      const { app, route } = createShop({ values: { STAGE: "A.B" } });
      route({}, [`${host}.example.com`]);
      assert.ok(printedBy(app).startsWith(`note: what depends on these late values is not checked: ${host} in `));
    }
    const { app, route, front } = createShop({ values: { "STAGE,,": "dev" } });
    route({}, ["${STAGE,,}.example.com"]);
    Routing.of(app)
      .request("http://dev.example.com")
      .expect({ backends: [front] });
  });

  it("pass as a namespace, stay in the output, and hide no other error", () => {
    const { app, route, front } = createShop({}, "${NAMESPACE}");
    const site = route({}, ["shop.${DOMAIN}"]);
    gw.acknowledge(app, "late-value");
    assert.equal(printedBy(app), "");
    assert.match(app.synthYaml(), /- shop\.\$\{DOMAIN\}/);
    site.addRule({ matches: [gw.Match.regex("/a(")], backends: [front] });
    assert.throws(() => app.synthYaml(), /RE2 rejects it/);
  });

  for (const timeouts of [
    { request: "${WAIT}", backendRequest: "5s" },
    { request: "500ms", backendRequest: "${WAIT}" },
  ])
    it(`fit the other timeout in ${JSON.stringify(timeouts)}`, () => {
      const { app, route, front } = createShop();
      route({ timeouts });
      assert.deepEqual(Findings.of(app), []);
      Routing.of(app)
        .request("http://shop.example.com")
        .expect({ backends: [front] });
    });

  const wrongPort = (front: gw.Service) => ({
    matches: [gw.Match.prefix("/a")],
    backends: [{ name: front, port: 81 }],
  });
  const rulesOf = (app: App) => Findings.of(app).map(({ rule }) => rule);

  for (const timeouts of [
    { request: "1s", backendRequest: "${WAIT}" },
    { request: "1ms", backendRequest: "${WAIT}" },
    { request: "${WAIT}", backendRequest: "100h" },
  ])
    it(`hide no wrong port beside ${JSON.stringify(timeouts)}`, () => {
      const { app, route, front } = createShop();
      route({ timeouts }).addRule(wrongPort(front));
      assert.deepEqual(rulesOf(app), ["BackendNotFound"]);
    });

  it("hide no wrong port of a Service whose name or namespace is late", () => {
    const [byName, byNamespace] = [createShop(), createShop({}, "${NAMESPACE}")];
    byName.route(wrongPort(serve(byName.chart, "api-${STAGE}")));
    byNamespace.route(wrongPort(byNamespace.front));
    assert.deepEqual([byName.app, byNamespace.app].map(rulesOf), [["BackendNotFound"], ["BackendNotFound"]]);
  });

  it("pass as the port of a Service, which may be the one that a route names", () => {
    const { app, chart, route } = createShop();
    const ports = [{ port: Lazy.any({ produce: () => "${PORT}" }) }];
    const api = new gw.Service(chart, "api", { spec: { selector: { a: "b" }, ports } });
    route({ backends: [{ service: api, port: 80 }] });
    gw.acknowledge(app, "late-value");
    assert.match(app.synthYaml(), /port: \$\{PORT\}\n/);
  });

  it("name the object that is left out, if a sample fits only the first use", () => {
    const { app, chart, gateway, route } = createShop();
    route({ filters: [gw.Filter.requestHeaders({ set: { "x-verb": "${VERB}" } })] });
    const rules = [{ matches: [gw.Match.prefix("/", { method: "${VERB}" as never })] }];
    new gw.HttpRoute(chart, "verbs", { parents: [gateway], rules });
    assert.match(printedBy(app), /in shop\/verbs \(no sample fits, so the object is left out\)/);
  });

  it("are not confused with the name of a port, for which the error gives the numbers", () => {
    const { app, chart, route } = createShop();
    const api = new gw.Service(chart, "api", { spec: { selector: { a: "b" }, ports: [{ name: "web", port: 80 }] } });
    route({ backends: [{ service: api, port: "web" as never }] });
    assert.throws(() => app.synthYaml(), /give the port as a number, .* has 80 \(web\)/);
  });

  it("keep Exposure from passing an open route that it had to leave out", () => {
    const { app, route } = createShop();
    route({ matches: [gw.Match.prefix("/", { method: "${VERB}" as never })] });
    assert.throws(() => Exposure.of(app).expectOnlyOpen([]), /may be open/);
  });

  it("are checked with their values and defaults", () => {
    const { app, route, front } = createShop({ values: { DOMAIN: "example.com" } });
    route({ backends: [{ name: front, port: "${PORT:=80}" as never }] }, ["shop.${DOMAIN}"]);
    assert.equal(printedBy(app), "");
    Routing.of(app)
      .request("http://shop.example.com")
      .expect({ backends: [front] });
    const wrong = createShop({ values: { DOMAIN: "example.org" } });
    wrong.route({}, ["shop.${DOMAIN}"]);
    assert.throws(() => wrong.app.synthYaml(), /NoMatchingListenerHostname/);
  });

  it("get no note where the text is valid as it is, and a warning where no value can make it valid", () => {
    const { app, chart, route } = createShop();
    new gw.ConfigMap(chart, "script", { data: { "run.sh": "echo ${HOME}", tries: "${TRIES:-3}" } });
    route({ filters: [gw.Filter.requestHeaders({ set: { "x-stage": "${STAGE}" } })] });
    assert.equal(printedBy(app), "");
    const wrong = createShop();
    wrong.route({}, ["https://${HOST}"]);
    assert.match(Findings.of(wrong.app)[0]?.message ?? "", /no sample for the placeholder fits/);
  });
});

describe("a Lazy in place of a list", () => {
  function write(chart: Chart, list: <Value>(value: Value) => Value) {
    const front = serve(chart, "front");
    const guard = new gw.HttpFilter(chart, "guard", { filter: login, except: list([gw.Match.prefix("/open")]) });
    const certificates = list([gw.Secret.fromName("tls")]);
    const https = gw.Listener.https({ certificates, admit: list([chart]), filters: list([guard]) });
    const listeners = list({ https, tls: gw.Listener.tlsPassthrough({ port: 8443 }) });
    const parents = list([new gw.Gateway(chart, "web", { listeners })]);
    const [hostnames, backends] = [list(["shop.io"]), list([list(front)])];
    const site = new gw.HttpRoute(chart, "site", { parents, hostnames, rules: list([list({ backends })]) });
    site.addRule({ matches: list([gw.Match.prefix("/a")]), backends });
    new gw.GrpcRoute(chart, "calls", { parents, hostnames: list(["api.io"]), rules: list([{ backends }]) });
    new gw.TlsRoute(chart, "tls", { parents, hostnames, backends });
    new gw.HttpFilter(chart, "zip", { filter: gw.FilterConfig.compression(), targets: list([site]) });
    new gw.ServicePolicy(chart, "policy", { targets: backends, connectTimeout: "1s" });
    new gw.BackendTlsPolicy(chart, "ca", {
      targets: backends,
      hostname: "a.io",
      trust: list([gw.ConfigMap.fromName("ca")]),
    });
    return Testing.synth(chart);
  }

  it("gives the same objects in each option, as does a token", () => {
    const plain = write(chartIn(strictApp(), "shop"), (value) => value);
    assert.deepEqual(
      write(chartIn(strictApp(), "shop"), (value) => Lazy.any({ produce: () => value })),
      plain,
    );
    assert.deepEqual(
      write(chartIn(strictApp(), "shop"), (value) => ({ resolve: () => value }) as never),
      plain,
    );
  });
});
