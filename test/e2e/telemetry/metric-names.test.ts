// Envoy splits the name of a statistic at dots, which names of objects may have: https://github.com/envoyproxy/gateway/issues/9576
import assert from "node:assert/strict";
import { makeCertificate } from "../../support/certificates.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { manifestText } from "../../support/manifest.ts";
import { checkMetrics } from "../../support/promtool.ts";
import { allowingClass } from "../support/filters.ts";
import { joinDocuments } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const [group, xGroup, ownGroup] = ["gateway.networking.k8s.io", "gateway.networking.x-k8s.io", "config.aether.io"];

/** They differ only after the dot, and would be the same in the name of a metric. */
const names = ["shop.dotted.a", "shop.dotted-a"];
const inlineCode = "function envoy_on_request(handle) end";

function objectsNamed(name: string, backendPort: number): readonly string[] {
  const { certificate, privateKey } = makeCertificate({ dnsNames: [name] });
  const filters = { lua: { inlineCode }, localRateLimit: { requests: 100, per: "1s" } };
  return [
    manifestText("Secret", name, {
      type: "kubernetes.io/tls",
      stringData: { "tls.crt": certificate, "tls.key": privateKey },
    }),
    manifestText("XBackend", name, {
      apiVersion: `${xGroup}/v1alpha1`,
      spec: { type: "EndpointSelector", endpointSelector: { matchLabels: { a: "a" } }, port: { number: backendPort } },
    }),
    manifestText("TrafficExtension", name, {
      spec: { targetRefs: [{ group, kind: "Gateway", name: "gw.dotted" }], lua: { inlineCode } },
    }),
    ...Object.entries(filters).map(([form, settings], index) =>
      manifestText("HTTPFilter", `${name}.${index}`, { apiVersion: `${ownGroup}/v1`, spec: { [form]: settings } }),
    ),
    manifestText("HTTPRoute", name, {
      apiVersion: `${group}/v1`,
      spec: {
        parentRefs: [{ name: "gw.dotted" }],
        hostnames: [name],
        rules: [
          {
            name,
            filters: Object.keys(filters).map((_, index) => ({
              type: "ExtensionRef",
              extensionRef: { group: ownGroup, kind: "HTTPFilter", name: `${name}.${index}` },
            })),
            backendRefs: [{ group: xGroup, kind: "XBackend", name }],
          },
        ],
      },
    }),
  ];
}

describe("Envoy's metrics, if names have dots", function () {
  this.timeout(120_000);
  let gatewright: Standalone;
  let app: EchoBackend;
  let text = "";

  before(async () => {
    app = await startEchoBackend("app");
    const [port, tlsPort, admin] = [await freePort(), await freePort(), await freePort()];
    const listeners = [
      { name: "web.dotted", port, protocol: "HTTP" },
      ...names.map((name) => ({
        name,
        hostname: name,
        port: tlsPort,
        protocol: "HTTPS",
        tls: { certificateRefs: [{ name }] },
      })),
    ];
    const infrastructure = { parametersRef: { group: ownGroup, kind: "MeshConfig", name: "own" } };
    const status = { podIP: "127.0.0.1", conditions: [{ type: "Ready", status: "True" }] };
    const objects = joinDocuments(
      allowingClass([], { trafficExtensions: { luaNamespaces: ["team-a"] } }),
      manifestText("Gateway", "gw.dotted", {
        apiVersion: `${group}/v1`,
        spec: { gatewayClassName: "gatewright", listeners, infrastructure },
      }),
      manifestText("MeshConfig", "own", { apiVersion: `${ownGroup}/v1`, spec: { telemetry: { routeMetrics: true } } }),
      manifestText("Pod", "app", { status }, { labels: { a: "a" } }),
      ...names.flatMap((name) => objectsNamed(name, app.port)),
    );
    gatewright = await startStandalone({ args: ["--admin-port", String(admin)], files: { "all.yaml": objects } });
    for (const host of names)
      await eventually({ port, host }, "/", (each) => each.status === 200, { withinMs: 30_000 });
    ({ body: text } = await send({ port: admin, host: "admin" }, "/stats/prometheus"));
  });
  after(async () => Promise.all([gatewright?.close(), app?.close()]));

  it("are valid and distinct for promtool", () => {
    // Its remarks on style are about Envoy, which has no help texts.
    assert.ok(checkMetrics(text).includes("envoy_gatewright_requests no help text"));
  });

  it("have the names of objects only in labels", () => {
    assert.deepEqual(text.match(/^# TYPE \S*dotted\S*/gm) ?? [], []);
    for (const name of names) {
      assert.match(text, new RegExp(`^envoy_\\w+_chain_limit_config_reload.route_table=".*${name}".* 1$`, "m"));
      assert.ok(text.includes(`envoy_filter_chain_lua_executions{script="httpfilter_team-a.${name}.0"} 1`));
      assert.ok(text.includes(`envoy_gatewright_requests{route="team-a/${name}/${name}/0",code="200"`));
      assert.match(text, new RegExp(`^envoy_cluster_membership_healthy.*${name.replaceAll(".", "_")}.*} 1$`, "m"));
    }
  });
});
