import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { RBACPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { Chart, Duration, Testing } from "cdk8s";
import * as gw from "./index.ts";

describe("a shared Gateway in constructs", () => {
  function shared(allowedListeners: gw.GatewayOptions["allowedListeners"] = {}) {
    const app = Testing.app();
    const edge = new Chart(app, "edge", { namespace: "edge" });
    const shop = new Chart(app, "shop", { namespace: "shop" });
    const settings = new gw.MeshConfig(edge, "settings", {
      metadata: { name: "big", namespace: "gatewright-system" },
      proxy: { replicas: 3 },
    });
    const gatewayClass = new gw.GatewayClass(edge, "class", { metadata: { name: "big" }, settings });
    const gateway = new gw.Gateway(edge, "web", { metadata: { name: "web" }, className: "big", allowedListeners });
    const redirect = new gw.HttpsRedirect(edge, "redirect", {
      parents: [gateway.addListener("http", gw.Listener.http())],
    });
    const set = new gw.ListenerSet(shop, "set", { metadata: { name: "shop" }, gateway });
    const listener = set.addListener("shop", gw.Listener.http({ hostname: "shop.example" }));
    const route = new gw.HttpsRedirect(shop, "site", { parents: [listener], port: 8443, statusCode: 308 });
    return { app, gatewayClass, redirect, set, route };
  }

  it("has a class with settings, a team's listeners and redirects to HTTPS", () => {
    const { app, gatewayClass, redirect, set, route } = shared({ namespaces: { from: "All" } });
    app.synthYaml();
    assert.deepEqual(gatewayClass.toJson().metadata, { name: "big" });
    assert.deepEqual(gatewayClass.toJson().spec, {
      controllerName: "gatewright.dev/gateway-controller",
      parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "big", namespace: "gatewright-system" },
    });
    assert.deepEqual(set.toJson().spec, {
      parentRef: { name: "web", namespace: "edge" },
      listeners: [{ name: "shop", port: 80, protocol: "HTTP", hostname: "shop.example" }],
    });
    assert.deepEqual(route.toJson().spec, {
      parentRefs: [{ group: "gateway.networking.k8s.io", kind: "ListenerSet", name: "shop", sectionName: "shop" }],
      rules: [{ filters: [gw.Filter.redirect({ scheme: "https", port: 8443, statusCode: 308 })] }],
    });
    assert.deepEqual(redirect.toJson().spec.rules[0].filters[0].requestRedirect, { scheme: "https", statusCode: 301 });
  });

  it("fails if the Gateway does not allow the ListenerSet", () =>
    assert.throws(() => shared().app.synthYaml(), /\[shop\/set\].*allow/));
});

describe("duration()", () => {
  it("writes the format of the Gateway API, whose numbers have at most five digits", () => {
    const values = [Duration.millis(0), Duration.millis(100_001), Duration.seconds(90), Duration.days(2)];
    assert.deepEqual(values.map(gw.duration), ["0s", "1m40s1ms", "1m30s", "48h"]);
    assert.throws(() => gw.duration(Duration.millis(0.5)));
  });
});

describe("FilterConfig.of with YAML", () => {
  const type = "type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBACPerRoute";
  const fields =
    "rbac: {rules: {action: DENY, policies: {a: {permissions: [{any: true}], principals: [{any: true}]}}}}";
  const config = `{"@type": ${type}, ${fields}}`;
  const router = "{name: envoy.filters.http.router, typed_config: {}}";
  const policies = { a: { permissions: [{ any: true }], principals: [{ any: true }] } };
  const expected = {
    filter: "envoy.filters.http.rbac",
    typedConfig: { "@type": type, rbac: { rules: { action: "DENY", policies } } },
  };

  it("takes each form of Envoy's examples", () => {
    for (const text of [
      config,
      `\n    name: envoy.filters.http.rbac\n    typed_config: ${config}\n  `,
      `http_filters: [{name: envoy.filters.http.rbac, typed_config: ${config}}, ${router}]`,
      `typed_per_filter_config:\n  envoy.filters.http.rbac: ${config}`,
    ])
      assert.deepEqual(gw.FilterConfig.of(text), expected, text);
    assert.deepEqual(gw.FilterConfig.of(RBACPerRouteSchema, fields), expected);
  });

  it("drops nothing silently", () => {
    for (const [text, message] of [
      [`[${config}, ${config}]`, /2 filters/],
      [`{envoy.a: ${config}, envoy.b: ${config}}`, /2 filters/],
      [`{disabled: true, typed_config: ${config}}`, /cannot have disabled/],
      [fields, /no "@type"/],
      ["a: [", /FilterConfig.of: .*line 1/],
    ] as const)
      assert.throws(() => gw.FilterConfig.of(text), message);
    const app = Testing.app();
    const filter = gw.FilterConfig.of(config.replace("action", "acton"));
    new gw.HttpFilter(new Chart(app, "shop", { namespace: "shop" }), "guard", { filter });
    assert.throws(() => app.synthYaml(), /acton/);
  });

  it("has Envoy's documentation on the typed fields, those of a oneof too", () => {
    const file = new URL(import.meta.resolve("@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb"));
    const source = readFileSync(file, "utf8");
    assert.match(source, /Maps from policy name to policy\.[^/]*@generated from field: map<string, \S+> policies/);
    assert.match(source, /When any is set, it matches any action\.[^/]*@generated from field: bool any/);
  });
});

describe("a construct that another function has made", () => {
  it("takes more hostnames and targets", () => {
    const chart = Testing.chart();
    const site = new gw.HttpRoute(chart, "site", { parents: [], hostnames: ["a.io"] });
    const filter = new gw.HttpFilter(chart, "zip", { filter: gw.FilterConfig.compression() });
    site.addHostname("b.io");
    filter.addTarget(site);
    filter.addTarget(gw.Gateway.fromGatewayName("web", { listener: "http" }));
    const group = "gateway.networking.k8s.io";
    assert.deepEqual(site.toJson().spec.hostnames, ["a.io", "b.io"]);
    assert.deepEqual(filter.toJson().spec.targetRefs, [
      { group, kind: "HTTPRoute", name: site.name },
      { group, kind: "Gateway", name: "web", sectionName: "http" },
    ]);
  });

  it("takes a filter for the rule of a name", () => {
    const chart = Testing.chart();
    const zip = new gw.HttpFilter(chart, "zip", { filter: gw.FilterConfig.compression() });
    const rules = [{ name: "front" }, { name: "admin", filters: [gw.Filter.requestHeaders({ remove: ["a"] })] }];
    for (const Route of [gw.HttpRoute, gw.GrpcRoute]) {
      const route = new Route(chart, Route.name, { parents: [], rules });
      route.addFilter("admin", zip);
      const [front, admin] = route.toJson().spec.rules;
      assert.deepEqual([front.filters, admin.filters[1].extensionRef.name], [undefined, zip.name]);
      assert.throws(() => route.addFilter("amdin", zip), /Route: addFilter: no rule has the name "amdin"/);
    }
  });

  it("takes more backends if it is a policy", () => {
    const chart = Testing.chart();
    const targets = [gw.Service.fromName("a")];
    for (const policy of [
      new gw.ServicePolicy(chart, "policy", { targets }),
      new gw.BackendTlsPolicy(chart, "tls", { targets, hostname: "a.io" }),
    ]) {
      policy.addTarget(gw.Service.fromName("b"));
      assert.deepEqual(
        policy.toJson().spec.targetRefs.map(({ name }: { name: string }) => name),
        ["a", "b"],
      );
    }
  });
});

describe("a port from an unset variable", () => {
  it("gets one error, which says NaN", () => {
    const app = Testing.app();
    new gw.Gateway(new Chart(app, "shop"), "web", {
      listeners: { http: gw.Listener.http({ port: Number(undefined) }) },
    });
    assert.throws(() => app.synthYaml(), /errors:\n  \[shop\/web\] spec\.listeners\[0\]\.port: it is NaN[^\n]*$/);
  });
});

describe("a ClusterTrustBundle with a signer", () => {
  it("gets a name that begins with the signer's", () => {
    const spec = { signerName: "example.com/internal", trustBundle: "" };
    assert.match(
      new gw.ClusterTrustBundle(Testing.chart(), "ca", { spec }).name,
      /^example\.com:internal:test-ca-\w+$/,
    );
  });
});
