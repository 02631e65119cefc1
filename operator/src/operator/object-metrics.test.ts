import assert from "node:assert/strict";
import { gatewayClass, httpRoute, joinDocuments } from "../../../test/e2e/support/manifests.ts";
import { manifest } from "../../../test/explain/support/tables.ts";
import { makeCertificate } from "../../../test/support/certificates.ts";
import { createWorld } from "../../../test/support/translation.ts";
import { createGraph } from "../core/lib/index.ts";
import { createTranslation, type DesiredStatus } from "../gatewayapi/index.ts";
import { expiryMetrics } from "./expiry-metrics.ts";
import { objectMetrics } from "./object-metrics.ts";

const gateway = `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: gw, namespace: team-a}
spec:
  gatewayClassName: gatewright
  listeners:
  - {name: web, port: 80, protocol: HTTP}
  - {name: tls, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}`;

function secret(notAfter: Date, days: number): string {
  const notBefore = new Date(notAfter.getTime() - days * 86_400_000);
  const { certificate, privateKey } = makeCertificate({ dnsNames: ["shop.test"], notBefore, notAfter });
  const data = { "tls.crt": btoa(certificate), "tls.key": btoa(privateKey) };
  const metadata = { name: "tls", namespace: "team-a" };
  return JSON.stringify({ apiVersion: "v1", kind: "Secret", type: "kubernetes.io/tls", metadata, data });
}

describe("objectMetrics()", () => {
  it("names objects until they are served, and follows the renewal of a certificate", () => {
    const world = createWorld(createTranslation);
    const metrics = [...objectMetrics(world), ...expiryMetrics({ ...world, translation: world }, () => new Map())];
    const samples = () =>
      metrics
        .flatMap(({ read }) => read())
        .map(({ labels = {}, value }) => [...Object.values(labels), value].join(" "));
    const route = (rule: string) => httpRoute("shop", undefined, `  rules: [${rule}]`);
    world.apply(joinDocuments(gatewayClass, gateway, route("{backendRefs: [{name: lost, port: 80}]}")));
    world.place("team-a/gw");
    assert.deepEqual(samples().toSorted(), [
      "Gateway team-a/gw ListenersNotResolved 1",
      "HTTPRoute team-a/shop BackendNotFound 1",
    ]);
    for (const [seconds, days, overdueDays] of [
      [2_400_000_000, 90, 14],
      [2_500_000_000, 6, 1],
    ] as const) {
      world.apply(joinDocuments(route("{}"), secret(new Date(seconds * 1000), days)));
      assert.deepEqual(samples(), [`team-a/tls ${seconds}`, `team-a/tls ${seconds - overdueDays * 86_400}`]);
    }
  });

  it("names an accepted route that has lost its last host to another listener", () => {
    const world = createWorld(createTranslation);
    const read = () =>
      objectMetrics({ ...world, translation: world })[0]
        ?.read()
        .map(({ labels }) => labels);
    const listeners = [
      { name: "all", port: 80, protocol: "HTTP" },
      { name: "shop", port: 80, protocol: "HTTP", hostname: "shop.test" },
    ];
    const route = (...hostnames: readonly string[]) =>
      manifest("HTTPRoute", "a/shop", { parentRefs: [{ name: "gw", sectionName: "all" }], hostnames, rules: [{}] });
    world.apply(
      gatewayClass + manifest("Gateway", "a/gw", { gatewayClassName: "gatewright", listeners }) + route("shop.test"),
    );
    world.place("a/gw");
    assert.deepEqual(read(), [{ kind: "HTTPRoute", object: "a/shop", reason: "OwnedHostname" }]);
    world.apply(route("shop.test", "blog.test"));
    assert.deepEqual(read(), []);
  });

  it("names only the extensions whose plugin has crashed", () => {
    const statuses = createGraph().source<DesiredStatus>("statuses");
    for (const [key, type] of Object.entries({ "a/crashed": "Stable", "a/running": "Programmed" })) {
      const status = { conditions: [{ type, status: "False" }] };
      statuses.set(`TrafficExtension ${key}`, { kind: "TrafficExtension", key, generation: 1, status });
    }
    const metric = objectMetrics({ statuses }).find(({ name }) => name === "gatewright_plugin_crashed");
    assert.deepEqual(metric?.read(), [{ labels: { extension: "a/crashed" }, value: 1 }]);
  });

  it("tells when the last certificate of each CA expires", () => {
    const world = createWorld(createTranslation);
    const copies = [2_500_000_000, 2_400_000_000].map(
      (seconds) => makeCertificate({ dnsNames: ["root"], notAfter: new Date(seconds * 1000) }).certificate,
    );
    const metadata = { name: "ca", namespace: "team-a" };
    const caCertificateRefs = [{ group: "", kind: "ConfigMap", name: "ca" }];
    const spec = { targetRefs: [], validation: { hostname: "app", caCertificateRefs } };
    world.apply([
      { apiVersion: "v1", kind: "ConfigMap", metadata, data: { "ca.crt": copies.join("") } },
      { apiVersion: "gateway.networking.k8s.io/v1", kind: "BackendTLSPolicy", metadata, spec },
    ]);
    assert.deepEqual(
      expiryMetrics(
        { ...world, translation: world },
        () => new Map([["system/own", copies.toReversed().join("")]]),
      ).flatMap(({ read }) => read()),
      [
        { labels: { object: "ConfigMap team-a/ca", subject: "CN=root" }, value: 2_500_000_000 },
        { labels: { object: "Secret system/own", subject: "CN=root" }, value: 2_400_000_000 },
      ],
    );
  });
});
