import assert from "node:assert/strict";
import { RBACSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { type Chart, Lazy, Testing } from "cdk8s";
import { Routing } from "./assertions.ts";
import * as gw from "./index.ts";
import { isPlain, mapParts, partsOf } from "./json.ts";
import { isNamedObject, originOfReference } from "./origins.ts";
import { chartIn, login, printedBy, serve, strictApp } from "./testing/apps.ts";

/** Writes an app with most constructs and factories. Each of their arguments passes through `given`. */
function write(given: <Value>(value: Value) => Value, ofConstruct = given): Chart {
  const chart = chartIn(strictApp(), "shop");
  const front = serve(chart, "front");
  const policies = [{ name: "office", principals: [{ cidr: "192.0.2.0/24" }] }];
  const except = [{ path: { value: "/open" }, methods: ["GET" as const] }];
  const office = new gw.HttpFilter(
    chart,
    "office",
    ofConstruct({ filter: gw.FilterConfig.rbac(given({ policies })), except }),
  );
  const rules = { policies: { all: { permissions: [{ any: true }], principals: [{ any: true }] } } };
  const opaque = new gw.HttpFilter(chart, "opaque", { filter: gw.FilterConfig.of(RBACSchema, given({ rules })) });
  const web = new gw.Gateway(chart, "web", ofConstruct({ infrastructure: { labels: { team: "shop" } } }));
  const tlsOptions = { minVersion: "1.2", ciphers: ["ECDHE-RSA-AES128-GCM-SHA256"] } as const;
  const certificates = [gw.Secret.fromName("tls")];
  web.addListener(
    "https",
    gw.Listener.https(ofConstruct({ certificates, tlsOptions, filters: [office], admit: ["shop"] })),
  );
  web.addListener("http", given({ port: 80, protocol: "HTTP", allowedRoutes: { kinds: [{ kind: "HTTPRoute" }] } }));
  const rule = () => ({ filters: [opaque], timeouts: { request: "1s" }, backends: [{ service: front, weight: 1 }] });
  const site = new gw.HttpRoute(
    chart,
    "site",
    ofConstruct({ parents: [web], hostnames: ["a.io"], isPublic: true, rules: [rule()] }),
  );
  site.addRule(given({ ...rule(), matches: [{ path: { value: "/a" } }] }));
  const headers = () => gw.Filter.requestHeaders(given({ set: { a: "b" }, remove: ["c"] }));
  site.addRule({
    matches: [gw.Match.prefix("/b", ofConstruct({ headers: { a: "b" } }))],
    filters: [headers(), gw.Filter.cors(given({ allowOrigins: ["https://a.io"] }))],
    backends: [gw.Backend.fromService(front, ofConstruct({ filters: [headers()] }))],
  });
  new gw.ServicePolicy(chart, "policy", ofConstruct({ targets: [front], connectTimeout: "1s" }));
  new gw.MeshConfig(chart, "settings", ofConstruct({ proxy: { patches: [{ kind: "Service", value: { a: [1] } }] } }));
  const wasm = { url: "oci://registry.example.com/waf:1", pluginConfig: { paths: ["/a"] } };
  new gw.TrafficExtension(chart, "waf", ofConstruct({ wasm }));
  return chart;
}

const outputOf = (chart: Chart) => chart.apiObjects.map((object) => object.toJson());
const isOwn = (value: unknown): value is object => isPlain(value) && !isNamedObject(value) && !originOfReference(value);

describe("the options of constructs and factories", () => {
  it("stay as they were at the call", () => {
    const passed: unknown[] = [];
    const chart = write((value) => (passed.push(value), value));
    const expected = outputOf(chart);
    for (const { value } of partsOf(passed, "").filter((part) => part.field !== ""))
      if (Array.isArray(value)) value.length = 0;
      else if (isOwn(value)) for (const key of Object.keys(value)) Reflect.deleteProperty(value, key);
    assert.deepEqual(outputOf(chart), expected);
  });

  it("take a Lazy at any depth", () => {
    const lazy = <Value>(value: Value): Value => Lazy.any({ produce: () => inside(value) });
    const inside = <Value>(value: Value): Value => (isOwn(value) ? mapParts(value, lazy) : value);
    assert.deepEqual(outputOf(write(lazy, inside)), outputOf(write((value) => value)));
  });
});

/** An app whose `add` gives each new rule the same list `filters`. */
function shop() {
  const app = strictApp();
  const chart = chartIn(app, "shop");
  const guard = new gw.HttpFilter(chart, "login", { filter: login });
  const parents = [new gw.Gateway(chart, "web", { listeners: { http: gw.Listener.http() } })];
  const [site, backends] = [new gw.HttpRoute(chart, "site", { parents }), [serve(chart, "app")]];
  const filters: (gw.HttpFilter | ReturnType<typeof gw.Filter.cors>)[] = [];
  const add = (path: string) => site.addRule({ matches: [gw.Match.prefix(path)], filters, backends });
  const statusOf = (path: string) => Routing.of(app).request(`http://shop.example.com${path}`).status;
  return { app, chart, guard, parents, site, backends, filters, add, statusOf };
}

describe("an edit of a list that a rule has got", () => {
  function withGuardRemoved() {
    const made = shop();
    made.filters.push(made.guard);
    made.add("/admin");
    made.filters.pop();
    return made;
  }

  it("changes only the later rules", () => {
    const { app, chart, add } = withGuardRemoved();
    add("/public");
    assert.equal(printedBy(app), "");
    const { rules } = Testing.synth(chart).find(({ kind }) => kind === "HTTPRoute").spec;
    assert.deepEqual([rules[0].filters.length, rules[1].filters.length], [1, 0]);
  });

  it("gets a note if nothing uses the list afterwards", () => {
    assert.match(
      printedBy(withGuardRemoved().app),
      /^note: \[shop\/site\] spec\.rules\[0\]\.filters: .*\[later-edit\]\n$/,
    );
  });
});

describe("a list that the app fills after passing it", () => {
  it("reaches each rule that has got it, with a note", () => {
    const { app, guard, filters, add, statusOf } = shop();
    add("/admin");
    add("/billing");
    filters.push(guard);
    assert.deepEqual(["/admin", "/billing"].map(statusOf), [401, 401]);
    assert.match(printedBy(app), /spec\.rules\[1\]\.filters: .*the output has the addition.*\[later-edit\]/);
  });

  it("leaves an earlier rule as it was if a later rule gets the longer list", () => {
    const { app, guard, filters, add, statusOf } = shop();
    add("/public");
    filters.push(guard);
    add("/admin");
    assert.deepEqual(["/public", "/admin"].map(statusOf), [undefined, 401]);
    assert.match(printedBy(app), /^note: .* spec\.rules\[0\]\.filters: .*only the later use.*\n$/);
  });

  it("is followed through a factory and beside a Lazy, as is an object", () => {
    const { chart, parents, backends } = shop();
    const [allowOrigins, timeouts]: [string[], { request?: string }] = [["https://b.io"], {}];
    const route = new gw.HttpRoute(chart, "late", { parents, rules: Lazy.any({ produce: () => [] }) });
    route.addRule({ filters: [gw.Filter.cors({ allowOrigins })], timeouts, backends });
    allowOrigins.unshift("https://a.io");
    timeouts.request = "5s";
    const [rule] = route.toJson().spec.rules;
    assert.deepEqual([rule.filters[0].cors.allowOrigins, rule.timeouts], [allowOrigins, { request: "5s" }]);
  });
});
