import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type App, Chart, Lazy, Testing } from "cdk8s";
import * as kplus28 from "cdk8s-plus-28";
import * as kplus33 from "cdk8s-plus-33";
import { temporaryFolder } from "../../test/support/temporary-folder.ts";
import * as gw from "./index.ts";

const specOf = (chart: Chart, kind: string) => {
  const objects = Testing.synth(chart) as { readonly kind: string; readonly spec: unknown }[];
  return objects.find((object) => object.kind === kind)?.spec;
};

describe("high-level constructs", () => {
  let app: App;
  let chart: Chart;
  beforeEach(() => {
    app = Testing.app();
    chart = new Chart(app, "shop", { namespace: "shop" });
  });

  it("attach routes of each kind to a default Gateway", () => {
    const listeners = {
      http: gw.Listener.http(),
      tcp: { port: 5432, protocol: "TCP" },
      udp: { port: 53, protocol: "UDP" },
      tls: { port: 443, protocol: "TLS", tls: { mode: "Passthrough" } },
    } as const;
    new gw.Gateway(chart, "web", { defaultScope: "All", listeners });
    const attached = { parents: [], useDefaultGateways: "All" } as const;
    const backends = [{ name: "app", port: 80 }];
    new kplus33.Service(chart, "app", {
      metadata: { name: "app" },
      ports: [
        { name: "tcp", port: 80 },
        { name: "udp", port: 80, protocol: kplus33.Protocol.UDP },
      ],
    });
    new gw.HttpRoute(chart, "http", { ...attached, hostnames: ["a.example"], rules: [{ backends }] });
    new gw.GrpcRoute(chart, "grpc", { ...attached, hostnames: ["b.example"], rules: [{ backends }] });
    new gw.TlsRoute(chart, "tls", { ...attached, hostnames: ["c.example"], backends });
    new gw.TcpRoute(chart, "tcp", { ...attached, backends });
    new gw.UdpRoute(chart, "udp", { spec: { useDefaultGateways: "All", rules: [{ backendRefs: backends }] } });
    assert.partialDeepStrictEqual(specOf(chart, "Gateway"), { defaultScope: "All" });
    for (const kind of ["HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute"])
      assert.partialDeepStrictEqual(specOf(chart, kind), { useDefaultGateways: "All" }, kind);
  });

  for (const [name, kplus] of Object.entries({ "cdk8s-plus-28": kplus28, "cdk8s-plus-33": kplus33 }))
    it(`take Services of ${name}, and ports that these get later`, () => {
      const gateway = new gw.Gateway(chart, "web", { listeners: { http: gw.Listener.http() } });
      const cart = new kplus.Service(chart, "cart", { metadata: { name: "cart" } });
      const ports = [1, 2].map((port) => ({ name: `p${port}`, port }));
      const pay = new kplus.Service(chart, "pay", { metadata: { name: "pay" }, ports });
      new gw.HttpRoute(chart, "site", {
        parents: [gateway],
        rules: [{ backends: [cart, gw.Backend.fromService(pay, { port: 2, weight: 3 })] }],
      });
      cart.bind(8080);
      assert.deepEqual(specOf(chart, "HTTPRoute"), {
        parentRefs: [{ name: gateway.name }],
        rules: [
          {
            backendRefs: [
              { name: "cart", port: 8080 },
              { name: "pay", port: 2, weight: 3 },
            ],
          },
        ],
      });
    });

  it("have a factory for every typed form of an HTTPFilter", () => {
    const keysFrom = { name: "keys" };
    const filters = {
      apiKeyAuth: gw.FilterConfig.apiKeyAuth({ keysFrom }),
      basicAuth: gw.FilterConfig.basicAuth({ usersFrom: keysFrom }),
      headerMutation: gw.FilterConfig.headerMutation({ request: { set: [{ name: "x-a", value: "b" }] } }),
      headerToMetadata: gw.FilterConfig.headerToMetadata({ header: "x-tenant", metadataKey: "tenant" }),
      jwt: gw.FilterConfig.jwt({ providers: [{ name: "idp", issuer: "i", keysFrom: { ...keysFrom, key: "jwks" } }] }),
      localRateLimit: gw.FilterConfig.localRateLimit({ requests: 10, per: "1m" }),
      oidc: gw.FilterConfig.oidc({ issuer: "https://id.example", clientID: "app", clientSecretFrom: keysFrom }),
      rbac: gw.FilterConfig.rbac({ policies: [{ name: "all" }] }),
    };
    for (const [field, filter] of Object.entries(filters)) {
      new gw.HttpFilter(chart, field, { filter });
      assert.deepEqual(Object.keys(filter), [field]);
    }
    assert.equal(Testing.synth(chart).length, Object.keys(filters).length);
  });

  it("take the signers of modules", () => {
    const signatures = { identities: [{ issuer: "https://ci.example", subject: "ada@example.com" }] };
    new gw.MeshConfig(chart, "mesh", { metadata: { namespace: "gatewright-system" }, modules: { signatures } });
    assert.deepEqual(specOf(chart, "MeshConfig"), { modules: { signatures } });
  });

  it("set the namespace only in cross-namespace references", () => {
    const edge = new Chart(app, "edge", { namespace: "edge" });
    const allowedRoutes = { namespaces: { from: "All" } } as const;
    const gateway = new gw.Gateway(edge, "web", { metadata: { name: "web" } });
    const http = gateway.addListener("http", gw.Listener.http({ allowedRoutes }));
    const near = new kplus33.Service(chart, "near", { metadata: { name: "near" }, ports: [{ port: 80 }] });
    const far = new kplus33.Service(edge, "far", { metadata: { name: "far" }, ports: [{ port: 80 }] });
    const route = new gw.HttpRoute(chart, "site", { parents: [http], rules: [{ backends: [near, far] }] });
    new gw.ReferenceGrant(edge, "grant", { from: [route], to: [far] });
    assert.deepEqual(specOf(chart, "HTTPRoute"), {
      parentRefs: [{ name: "web", namespace: "edge", sectionName: "http" }],
      rules: [
        {
          backendRefs: [
            { name: "near", port: 80 },
            { name: "far", namespace: "edge", port: 80 },
          ],
        },
      ],
    });
    assert.deepEqual(specOf(edge, "ReferenceGrant"), {
      from: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: "shop" }],
      to: [{ group: "", kind: "Service", name: "far" }],
    });
  });

  it("do not mutate their arguments", () => {
    const rules: gw.HttpRule[] = [{ name: "one" }];
    const spec = { parentRefs: [gw.Gateway.fromGatewayName("web")], rules: [{ name: "one" }] };
    const made = new gw.HttpRoute(chart, "made", { parents: spec.parentRefs, rules });
    const given = new gw.HttpRoute(chart, "given", { spec });
    for (const route of [made, given]) route.addRule({ name: "two" });
    rules.push({ name: "three" });
    assert.deepEqual(spec.rules, [{ name: "one" }]);
    for (const route of [made, given]) assert.deepEqual(route.toJson().spec.rules, [{ name: "one" }, { name: "two" }]);
  });

  it("make every kind of route, listener and filter", () => {
    const gateway = new gw.Gateway(chart, "web", { metadata: { name: "web" } });
    const db = new kplus33.Service(chart, "db", { metadata: { name: "db" }, ports: [{ port: 5432 }] });
    const http = gateway.addListener("http", gw.Listener.http({ port: 81 }));
    const tls = gateway.addListener("tls", gw.Listener.tlsPassthrough());
    const tcp = gateway.addListener("tcp", gw.Listener.tcp({ port: 5432 }));
    new gw.GrpcRoute(chart, "grpc", {
      parents: [http],
      rules: [{ matches: [gw.GrpcMatch.service("shop.v1.Cart", { method: "Get" })], backends: [db] }],
    });
    new gw.TlsRoute(chart, "by-name", { parents: [tls], hostnames: ["db.example.com"], backends: [db] });
    new gw.TcpRoute(chart, "all", { parents: [tcp], backends: [db] });
    const headers = new gw.HttpFilter(chart, "headers", {
      filter: gw.FilterConfig.headerToMetadata({ header: "x-tenant", metadataKey: "tenant" }),
      targets: [db],
    });
    new gw.HttpRoute(chart, "site", {
      parents: [http],
      rules: [
        {
          matches: [gw.Match.prefix("/a", { headers: { "x-a": "1" }, queryParams: { b: "2" }, method: "GET" })],
          filters: [
            gw.Filter.requestHeaders({ set: { a: "1" }, remove: ["b"] }),
            gw.Filter.responseHeaders({ add: { c: "2" } }),
            gw.Filter.rewritePrefix("/b"),
            gw.Filter.mirror(gw.Backend.fromService(db, { weight: 5 }), { percent: 10 }),
            gw.Filter.extension(headers),
          ],
          backends: [db],
        },
      ],
    });
    assert.deepEqual(specOf(chart, "TCPRoute"), {
      parentRefs: [{ name: "web", sectionName: "tcp" }],
      rules: [{ backendRefs: [{ name: "db", port: 5432 }] }],
    });
    assert.deepEqual(specOf(chart, "GRPCRoute"), {
      parentRefs: [{ name: "web", sectionName: "http" }],
      rules: [
        {
          matches: [{ method: { service: "shop.v1.Cart", method: "Get" } }],
          backendRefs: [{ name: "db", port: 5432 }],
        },
      ],
    });
  });

  it("accept the props of the generated constructs", () => {
    const spec = { gatewayClassName: "gatewright", listeners: [{ name: "http", port: 80, protocol: "HTTP" }] };
    const props: gw.GatewayProps = { metadata: { name: "web" }, spec };
    const [ours, generated] = [new gw.Gateway(chart, "a", props), new gw.api.Gateway(chart, "b", props)];
    assert.deepEqual(ours.toJson(), generated.toJson());
    assert.deepEqual(gw.Gateway.manifest(props), gw.api.Gateway.manifest(props));
    assert.deepEqual(new gw.MeshConfig(chart, "m", { metadata: { name: "m" } }).toJson().metadata.name, "m");
  });

  it("accept lazy specs and lazy parts of specs", () => {
    const targetRefs = [{ group: "", kind: "Service", name: "db" }];
    const validation = { hostname: "db.internal", wellKnownCACertificates: "System" };
    const spec = { targetRefs, validation };
    const lazy = (value: unknown) => Lazy.any({ produce: () => value });
    const whole = new gw.BackendTlsPolicy(chart, "whole", { spec: lazy(spec) });
    const part = new gw.BackendTlsPolicy(chart, "part", { spec: { targetRefs: lazy(targetRefs), validation } });
    assert.deepEqual([whole.toJson().spec, part.toJson().spec], [spec, spec]);
  });

  it("drop the namespace that a chart gives to kinds without one", () => {
    new gw.GatewayClass(chart, "class", { spec: { controllerName: "gatewright.dev/gateway-controller" } });
    new gw.ConfigMap(chart, "map", {});
    const objects = Testing.synth(chart) as { readonly metadata: { readonly namespace?: string } }[];
    assert.deepEqual(
      objects.map(({ metadata }) => metadata.namespace),
      [undefined, "shop"],
    );
  });
});

describe("checks at synth", () => {
  const wrong = { parents: [{ name: "web" }], hostnames: ["Shop.example.com"] };
  let app: App;
  beforeEach(() => {
    app = Testing.app();
  });

  it("look at each object once, however many charts there are", () => {
    let looks = 0;
    class Watched extends gw.ConfigMap {
      override toJson() {
        looks++;
        return super.toJson();
      }
    }
    for (const name of ["a", "b", "c"]) {
      const chart = new Chart(app, name);
      new gw.HttpRoute(chart, "route", { parents: [{ name: "web" }] });
      new Watched(chart, "map", {});
    }
    app.synth();
    // Once to check it, and once to write it.
    assert.equal(looks, 6);
  });

  it("run again after each change", () => {
    const chart = new Chart(app, "shop");
    new gw.HttpRoute(chart, "right", { parents: [{ name: "web" }] });
    app.synth();
    const route = new gw.HttpRoute(chart, "wrong", wrong);
    for (let times = 0; times < 2; times++) assert.throws(() => app.synth(), /\[shop\/wrong\] spec.hostnames\[0\]: /);
    chart.node.tryRemoveChild(route.node.id);
    app.synth();
  });

  it("use the app's context, and can be disabled", () => {
    app.node.setContext("gatewright.dev/check", false);
    new gw.HttpRoute(new Chart(app, "shop"), "wrong", wrong);
    app.synth();
    const complete = Testing.app();
    complete.node.setContext("gatewright.dev/check", { isComplete: true });
    new gw.HttpRoute(new Chart(complete, "shop"), "alone", { parents: [{ name: "web" }] });
    assert.throws(() => complete.synth(), /\[shop\/alone\] .*Gateway default\/web does not exist/);
  });
});

describe("the example of a shop", () => {
  it("is synthesized, in less than 60 lines", () => {
    const example = fileURLToPath(new URL("../examples/shop.ts", import.meta.url));
    assert.ok(readFileSync(example, "utf8").split("\n").length < 60);
    const outdir = temporaryFolder("shop");
    execFileSync(process.execPath, ["--conditions=source", example], {
      env: { ...process.env, CDK8S_OUTDIR: outdir },
    });
    const kinds = readFileSync(join(outdir, "shop.k8s.yaml"), "utf8").match(/(?<=^kind: ).*$/gm);
    assert.deepEqual([...new Set(kinds)], ["Deployment", "Service", "HTTPFilter", "HTTPRoute", "BackendTLSPolicy"]);
  });
});
