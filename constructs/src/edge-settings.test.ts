import assert from "node:assert/strict";
import { ExternalProcessorSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_proc/v3/ext_proc_pb";
import { Chart, Duration, Testing } from "cdk8s";
import * as gw from "./index.ts";

describe("constructs for edge settings", () => {
  function specOf(make: (chart: Chart) => unknown): unknown {
    const chart = new Chart(Testing.app(), "shop", { namespace: "shop" });
    make(chart);
    return Testing.synth(chart).at(-1).spec;
  }
  const targets = [{ apiGroup: "core", kind: "Service", name: "app" }];

  it("let a filter target routes, select by labels and have exceptions", () => {
    const placement = {
      targetSelectors: [{ kind: "GRPCRoute", matchLabels: { app: "a" } }],
      except: [{ path: { value: "/public" }, methods: ["GET"] }],
    } as const;
    const ofChart = { kind: "HTTPRoute", name: "chart", sectionName: "admin" };
    const spec = specOf((chart) => {
      const route = new gw.HttpRoute(chart, "r", { metadata: { name: "r" }, spec: {} });
      return new gw.HttpFilter(chart, "f", { filter: { idleTimeout: "5s" }, targets: [route, ofChart], ...placement });
    });
    const group = "gateway.networking.k8s.io";
    const targetRefs = [
      { group, kind: "HTTPRoute", name: "r" },
      { group, ...ofChart },
    ];
    assert.deepEqual(spec, { idleTimeout: "5s", targetRefs, ...placement });
  });

  it("writes a ServicePolicy, and rejects a wrong one at synth", () => {
    const policy = (timeout: string) =>
      specOf(
        (chart) => new gw.ServicePolicy(chart, "p", { metadata: { name: "p" }, targets, healthCheck: { timeout } }),
      );
    assert.deepEqual(policy("2s"), {
      targetRefs: [{ group: "", kind: "Service", name: "app" }],
      healthCheck: { timeout: "2s" },
    });
    assert.throws(() => policy("1m"), /must be at most 5s/);
  });

  it("takes durations for pings and the age of connections, and rejects checks of a cluster IP", () => {
    const [time, routeTo] = [Duration.seconds(10), "ClusterIP"] as const;
    const policy = (more: Omit<gw.ServicePolicyOptions, "targets">) =>
      specOf((chart) => new gw.ServicePolicy(chart, "p", { targets, routeTo, ...more }));
    assert.partialDeepStrictEqual(policy({ http2: { pingInterval: time }, maxConnectionAge: time }), {
      routeTo,
      http2: { pingInterval: "10s" },
      maxConnectionAge: "10s",
    });
    assert.throws(() => policy({ healthCheck: {} }), /Envoy does not see the pods/);
  });

  it("writes mtls for a Service and a ServiceImport, and rejects callers for an import alone", () => {
    const imported = { group: "multicluster.x-k8s.io", kind: "ServiceImport", name: "app" };
    const mtls = { callers: [{ type: "ServiceAccount" as const, serviceAccount: { name: "web" } }] };
    const policy = (...own: gw.ServicePolicyOptions["targets"]) =>
      specOf((chart) => new gw.ServicePolicy(chart, "p", { metadata: { name: "p" }, targets: own, mtls }));
    assert.deepEqual(policy(...targets, imported), {
      targetRefs: [{ group: "", kind: "Service", name: "app" }, imported],
      mtls,
    });
    assert.throws(() => policy(imported), /need a Service as a target/);
  });

  it("writes standbys and a backend's credential, and rejects wrong ones at synth", () => {
    const policy = (failover: { name: string; port?: number }[]) =>
      specOf((chart) => new gw.ServicePolicy(chart, "p", { metadata: { name: "p" }, targets, failover }));
    const targetRefs = [{ group: "", kind: "Service", name: "app" }];
    assert.deepEqual(policy([{ name: "spare", port: 80 }]), { targetRefs, failover: [{ name: "spare", port: 80 }] });
    assert.throws(() => policy([{ name: "spare" }]), /only an XBackend needs no port/);
    const backendCredential = { header: { valueFrom: { name: "app", key: "token" } } };
    const filter = gw.FilterConfig.backendCredential(backendCredential);
    assert.deepEqual(
      specOf((chart) => new gw.HttpFilter(chart, "f", { filter, targets })),
      { backendCredential, targetRefs },
    );
  });

  it("writes an XBackend with its reference and its budget, and rejects a wrong one at synth", () => {
    const backend = (chart: Chart, hostname: string) =>
      new gw.XBackend(chart, "b", { metadata: { name: "b" }, hostname, port: 443 });
    const target = { group: "gateway.networking.x-k8s.io", kind: "XBackend", name: "b" };
    assert.deepEqual(
      specOf((chart) => new gw.XBackend(chart, "b", { podLabels: { app: "b" }, port: 80 })),
      {
        type: "EndpointSelector",
        endpointSelector: { matchLabels: { app: "b" } },
        port: { number: 80 },
      },
    );
    const budget = specOf((chart) => {
      const own = backend(chart, "api.example.net");
      assert.deepEqual(gw.Backend.fromXBackend(own), { ...target, namespace: "shop", port: 443 });
      return new gw.XBackendTrafficPolicy(chart, "p", { targets: [own], retryConstraint: { budget: { percent: 5 } } });
    });
    assert.deepEqual(budget, { targetRefs: [target], retryConstraint: { budget: { percent: 5 } } });
    assert.throws(() => specOf((chart) => backend(chart, "db.shop.svc")), /is an in-cluster name/);
  });

  it("writes an XTelemetryPolicy, and rejects a wrong one at synth", () => {
    const target = { group: "gateway.networking.k8s.io", kind: "Gateway", name: "web" };
    const tracing = { mode: "Enabled", provider: { backendRef: { name: "otel", port: 4317 } } } as const;
    const policy = (more: object) =>
      specOf((chart) => {
        const listeners = { http: { port: 80, protocol: "HTTP" } };
        const gateway = new gw.Gateway(chart, "web", { metadata: { name: "web" }, listeners });
        return new gw.XTelemetryPolicy(chart, "p", { targets: [gateway], tracing: { ...tracing, ...more } });
      });
    assert.deepEqual(policy({}), { targetRefs: [target], tracing });
    const attributes = [{ name: "a", sourceType: "Header", attributeKey: "url.path" }];
    assert.throws(() => policy({ attributes }), /spec.tracing.attributes\[0\]/);
  });

  it("refers to a ServiceImport", () => {
    const imported = { apiGroup: "multicluster.x-k8s.io", kind: "ServiceImport", name: "store" };
    const reference = { group: imported.apiGroup, kind: "ServiceImport", name: "store", port: 80 };
    assert.deepEqual(gw.Backend.fromServiceImport(imported, { port: 80 }), reference);
  });

  it("writes typed forms, and rejects a wrong one at synth", () => {
    const form = (filter: gw.FilterConfig) => specOf((chart) => new gw.HttpFilter(chart, "f", { filter }));
    const backendRef = gw.Backend.fromServiceName("login", { port: 80 });
    assert.deepEqual(form(gw.FilterConfig.forwardAuth({ backendRef })), { forwardAuth: { backendRef } });
    assert.deepEqual(form(gw.FilterConfig.directResponse({ status: 410 })), { directResponse: { status: 410 } });
    assert.throws(() => form(gw.FilterConfig.directResponse({ status: 204, body: "a" })), /cannot have a body/);
    assert.deepEqual(form(gw.FilterConfig.cache()), { cache: {} });
    assert.throws(() => form(gw.FilterConfig.cache({ defaultTTL: "1 day" })), /defaultTTL/);
    assert.deepEqual(form(gw.FilterConfig.geoIP({ asnHeader: "x-asn" })), { geoIP: { asnHeader: "x-asn" } });
    assert.throws(() => form(gw.FilterConfig.geoIP({})), /geoIP/);
    assert.deepEqual(form(gw.FilterConfig.compression()), { compression: {} });
    assert.throws(
      () => form(gw.FilterConfig.pathRewrite({ pattern: "/", replacement: "/$1" })),
      /has no capture group/,
    );
  });

  it("writes filters with servers and scripts, and rejects wrong ones at synth", () => {
    const form = (filter: gw.FilterConfig) => specOf((chart) => new gw.HttpFilter(chart, "f", { filter }));
    const { externalProcessor, globalRateLimit, lua, of } = gw.FilterConfig;
    const backendRef = gw.Backend.fromServiceName("server", { port: 80 });
    const inlineCode = "function envoy_on_request() end";
    assert.deepEqual(form(externalProcessor({ backendRef })), { externalProcessor: { backendRef } });
    assert.throws(() => form(externalProcessor({ backendRef, timeout: "2h" })), /timeout: must be from 1ms to 1h/);
    assert.deepEqual(form(globalRateLimit({ requests: 1 })), { globalRateLimit: { requests: 1 } });
    assert.throws(() => form(globalRateLimit({ requests: 1, timeout: "2m" })), /timeout: must be from 1ms to 1m/);
    assert.deepEqual(form(lua({ inlineCode })), { lua: { inlineCode } });
    assert.throws(() => form(lua({ inlineCode: "function" })), /spec.lua.inlineCode: syntax error/);
    assert.deepEqual(form(of(ExternalProcessorSchema, {}, { backendRef })), {
      filter: "envoy.filters.http.ext_proc",
      typedConfig: { "@type": `type.googleapis.com/${ExternalProcessorSchema.typeName}` },
      backendRef,
    });
    assert.throws(() => form(of(ExternalProcessorSchema, {})), /spec.backendRef: must name the server/);
  });

  it("writes TLS options of a listener", () => {
    const clientCa = [
      { kind: "Secret", name: "a", metadata: { namespace: "pki" } },
      { kind: "ConfigMap", name: "b" },
    ];
    assert.deepEqual(
      gw.Listener.https({ certificates: [], tlsOptions: { minVersion: "1.3", clientCa } }).tls?.options,
      {
        "gatewright.dev/min-version": "1.3",
        "gatewright.dev/client-ca": "Secret/pki/a,ConfigMap/b",
      },
    );
  });
});
