// The chart's value `monitoring` by effect: a real Prometheus scrapes operator, Gateways and mesh.
import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { charts } from "../conformance/charts-command.ts";
import { installCrds } from "../conformance/install-crds.ts";
import { imageName, loadImage } from "../conformance/installation.ts";
import { bareManifest, filterRef, manifest } from "../support/manifest.ts";
import { addresses } from "../lab/index.ts";
import { describeInLab } from "../lab/testing/lab-mode.ts";
import { podOf, shellImage } from "../lab/testing/pod.ts";
import { poll } from "../support/wait.ts";
import { makeCertificate, makeRevocationList } from "../support/certificates.ts";
import { type Collector, startCollector } from "../support/collector.ts";
import { pullSecret } from "../support/module-manifests.ts";
import { checkMetrics } from "../support/promtool.ts";
import { pushImage } from "../support/push-image.ts";
import { refusingPlugin } from "../support/refusing-plugin.ts";
import { startRegistry } from "../support/registry.ts";
import { backend, gateway, httpListener, httpsListener, route, secret, systemNamespace } from "./support/manifests.ts";
import { ownLab } from "../lab/testing/own-lab.ts";
import { type Monitoring, type Prometheus, startPrometheus } from "./support/prometheus.ts";

describeInLab("monitoring in a cluster", function () {
  this.timeout(10 * 60_000);
  describeMonitoring();
});

const extensionCrds = path.join(import.meta.dirname, "../../crd-types/src/generated/crds/istio");

const own = (kind: string, name: string, spec: object) =>
  manifest(kind, { name }, { apiVersion: "config.aether.io/v1", spec });
const withoutPods = (name: string, port = 8080) => bareManifest("Service", name, { ports: [{ name: "http", port }] });
const inMesh = (name: string) =>
  bareManifest("HTTPRoute", `to.${name}`, {
    parentRefs: [{ group: "", kind: "Service", name }],
    rules: [{ name: "all", backendRefs: [{ name, port: 8080 }] }],
  });

function clientAuthority() {
  const authority = makeCertificate({ dnsNames: ["clients"], authority: true });
  const data = { "ca.crt": authority.certificate, "ca.crl": makeRevocationList(authority) };
  return manifest("ConfigMap", { name: "clients" }, { data });
}
const forClients = {
  ...httpsListener("new.example", "new.tls"),
  name: "clients",
  port: 8443,
  tls: { certificateRefs: [{ name: "new.tls" }], options: { "gatewright.dev/client-ca": "ConfigMap/clients" } },
};

const shop = () => [
  clientAuthority(),
  own("MeshConfig", "proxies", { proxy: { replicas: 1 } }),
  own("MeshConfig", "host", { proxy: { replicas: 1, network: "Host" } }),
  secret(
    "old.tls",
    makeCertificate({ dnsNames: ["old.example"], notBefore: new Date(0), notAfter: new Date(Date.now() + 86_400_000) }),
  ),
  secret("new.tls", makeCertificate({ dnsNames: ["new.example"] })),
  secret("over.tls", makeCertificate({ dnsNames: ["over.example"], notAfter: new Date(Date.now() - 1_000) })),
  gateway("edge", [
    httpListener,
    forClients,
    ...["old", "new", "over"].map((name) => httpsListener(`${name}.example`, `${name}.tls`)),
  ]),
  JSON.parse(JSON.stringify(gateway("host", [{ ...httpListener, port: 8088 }])).replace("proxies", "host")),
  ...backend("echo", 1),
  withoutPods("empty"),
  withoutPods("idle"),
  own("HTTPFilter", "limit", { globalRateLimit: { requests: 1_000 } }),
  own("HTTPFilter", "tokens", {
    jwt: {
      providers: [
        { name: "id", issuer: "id", keysURL: "https://id.invalid/keys", backendRef: { name: "idle", port: 8080 } },
      ],
    },
  }),
  route("good", { gateway: "edge", filters: [filterRef("limit")] }),
  route("failing.v1", { gateway: "edge" }),
  route("calls", { gateway: "edge", backend: "empty" }),
  route("lost", { gateway: "edge", backend: "lost" }),
  ...["echo", "empty", "idle"].map(inMesh),
];

const traffic = (edge: string) => `while true; do
  curl -sm 2 -o /dev/null -H 'host: good.example' ${edge}/
  curl -sm 2 -o /dev/null -H 'host: failing.v1.example' ${edge}/status/500
  curl -sm 2 -o /dev/null -H 'host: calls.example' -H 'content-type: application/grpc' -d '' ${edge}/a.B/C
  curl -sm 2 -o /dev/null -H 'host: unknown.example' ${edge}/
  curl -sm 2 http://echo.shop:8080/ http://empty.shop:8080/
  sleep 0.5
done`;

type Dashboard = {
  readonly panels: readonly { readonly title: string; readonly targets: readonly Target[] }[];
  readonly templating: { readonly list: readonly { readonly name: string; readonly query: string }[] };
};
type Target = { readonly expr: string; readonly legendFormat?: string };
type Installed = Monitoring & { readonly apiVersion: string; readonly data?: Readonly<Record<string, string>> };

function describeMonitoring(): void {
  const { lab, folder, startLab, removeLab } = ownLab("monitoring");
  let prometheus: Prometheus;
  let collector: Collector;
  let dashboards: readonly Dashboard[] = [];

  const kubectl = (line: string, input?: string) => lab.kubectl(line.split(" "), input);
  const applying = "apply --server-side --force-conflicts --filename=-";
  const list = (items: readonly object[]) => JSON.stringify({ apiVersion: "v1", kind: "List", items });
  const apply = (namespace: string, ...items: readonly object[]) => kubectl(`${applying} -n ${namespace}`, list(items));
  const results = (query: string) =>
    poll(query, async () => [await prometheus.query(query)].find(({ length }) => length > 0));
  const becomes = (what: string, read: () => Promise<readonly unknown[]>, expected: readonly string[]) =>
    poll(what, async () => (assert.deepEqual((await read()).map(String).toSorted(), expected), true), 120_000);

  async function install(): Promise<readonly Monitoring[]> {
    const image = `${imageName}:${await loadImage(lab, { version: "test" })}`;
    await installCrds(lab);
    await kubectl(`apply --server-side --filename=${extensionCrds}`);
    const values = path.join(folder, "values.yaml");
    // What works with fewer series works with all of them.
    await writeFile(
      values,
      "{monitoring: true, fewerSeries: true, mesh: true, replicas: 1, webhook: false, gatewayClass: ''}",
    );
    const text = await charts("install", "--no-crds", `--image=${image}`, `--values=${values}`);
    const objects: readonly Installed[] = parseAllDocuments(text).map((document) => document.toJS());
    const { others = [], monitoring = [] } = Object.groupBy(objects, ({ apiVersion }) =>
      apiVersion.startsWith("monitoring.") ? "monitoring" : "others",
    );
    await kubectl(applying, list(others));
    const files = others.find(({ metadata }) => metadata.name === "gatewright-grafana")?.data ?? {};
    dashboards = Object.values(files).map((file) => JSON.parse(file));
    return monitoring;
  }

  /** The class has the mesh, a collector for it, and a rate limit service that is down. */
  async function configure(): Promise<void> {
    const address = await kubectl("get node/node -o jsonpath={.status.addresses[0].address}");
    collector = await startCollector(undefined, { address, inside: lab.inside });
    const provider = { backendRef: { name: "otel", port: 4317 } };
    const tracing = { mode: "Enabled", provider, samplingRate: { numerator: 0 } };
    await apply(
      systemNamespace,
      withoutPods("otel", 4317),
      manifest(
        "EndpointSlice",
        { name: "otel", labels: { "kubernetes.io/service-name": "otel" } },
        { addressType: "IPv4", ports: [{ name: "http", port: collector.port }], endpoints: [{ addresses: [address] }] },
      ),
      withoutPods("gatewright-ratelimit", 8081),
      own("MeshConfig", "class", {
        mesh: { enabled: true },
        hostAccess: { namespaces: ["shop"] },
        telemetry: { tracing, accessLog: { collector: provider } },
      }),
      bareManifest("GatewayClass", "gatewright", {
        controllerName: "gatewright.dev/gateway-controller",
        parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "class", namespace: systemNamespace },
      }),
    );
  }

  before(async () => {
    await startLab({ maxGraceSeconds: 2 });
    await lab.addImage(shellImage);
    const monitoring = await install();
    await configure();
    await kubectl("create namespace shop");
    await apply("shop", ...shop());
    await kubectl("wait --for=condition=Programmed gateway --all -n shop --timeout=180s");
    const edge = await kubectl("get gateway/edge -n shop -o jsonpath={.status.addresses[0].value}");
    await kubectl(`${applying} -n shop`, podOf({ name: "client", script: traffic(edge) }));
    await kubectl(`rollout status daemonset -n ${systemNamespace}-mesh --timeout=180s`);
    prometheus = await startPrometheus(lab, folder, monitoring);
  });
  after(async () => {
    collector?.close();
    await prometheus?.close();
    await removeLab();
  });

  it("scrapes the operator, a Gateway and a node, and has no target that it cannot reach", async () => {
    const targets = async (query: string) => (await prometheus.query(query)).map(({ job, gateway: at }) => at ?? job);
    await becomes("the targets", () => targets("up == 1"), ["gatewright", "mesh", "shop/edge"]);
    assert.deepEqual(await targets("up == 0"), []);
  });

  it("labels requests and durations by namespace, route and rule, at a Gateway and in the mesh", async () => {
    for (const labels of [
      'gateway="shop/edge", route_namespace="shop", route_name="failing.v1", rule="0"',
      'gateway="mesh", route_namespace="shop", route_name="to.echo", rule="all"',
    ])
      for (const metric of ["requests", "request_duration_milliseconds_bucket"])
        await results(`envoy_gatewright_${metric}{${labels}} > 0`);
  });

  it("has data for each panel, legend and variable of both dashboards", async () => {
    assert.equal(dashboards.length, 2);
    // Only a change has a duration.
    await apply("shop", route("later", { gateway: "edge" }));
    for (const { panels, templating } of dashboards) {
      for (const { expr, legendFormat = "" } of panels.flatMap(({ targets }) => targets)) {
        const found = await results(expr.replaceAll("$__rate_interval", "5m").replaceAll(/\$\w+/g, ".*"));
        for (const [, label = ""] of legendFormat.matchAll(/\{\{(\w+)\}\}/g))
          assert.ok(
            found.every((labels) => label in labels),
            `${label} in ${expr}`,
          );
      }
      for (const { name, query } of templating.list.slice(1))
        await results(query.replace(/^label_values\((\w+), \w+\)$/, `$1{${name}!=""}`));
    }
  });

  it("has data for each series that an alert reads", async () => {
    for (const { alert, expr } of prometheus.rules) {
      const series = expr.match(/\b(gatewright|envoy)_\w+(\{[^}]*\}|(?=\[))/g) ?? assert.fail(alert);
      // These have a series only during their fault, which the tests of modules, faults and reasons cover.
      const duringFaults =
        /^gatewright_(module_withdrawn|plugin_crashed|envoy_behind_seconds|rollout_stuck)|_cut_responses/;
      for (const selector of series.filter((each) => !duringFaults.test(each))) await results(selector);
    }
  });

  it("fires the alerts for what is broken, and no others", async () => {
    const summaries = async () => (await prometheus.firing()).map(({ annotations }) => annotations["summary"]);
    await becomes("the alerts", summaries, [
      "Envoys in shop get no answer from the rate limit service",
      "Gatewright cannot fetch the keys of the HTTPFilter shop/tokens",
      "HTTPFilter shop/tokens is not served, wholly or in part: KeysUnavailable",
      "HTTPRoute shop/lost is not served, wholly or in part: BackendNotFound",
      "Rule 0 of shop/calls fails at shop/edge",
      "Rule 0 of shop/failing.v1 fails at shop/edge",
      "Rule all of shop/to.empty fails at mesh",
      "The backend gatewright-system/gatewright-ratelimit|8081|h2c has no healthy endpoint",
      "The backend shop/empty|8080 has no healthy endpoint",
      "The certificate in the Secret shop/old.tls expires within a week, or has expired",
      "The certificate in the Secret shop/over.tls expires within a week, or has expired",
    ]);
  });

  it("has at most 50 series for a Service and its route, which makes 250,000 for 5,000", async () => {
    for (const [at, name] of [
      ["shop/edge", "failing.v1"],
      ["mesh", "to.echo"],
    ]) {
      const ofBackend = await results(`{gateway="${at}", envoy_cluster_name=~"shop/echo[|].*"}`);
      const ofRoute = await results(`{gateway="${at}", route_name="${name}"}`);
      // A node serves only the counters that have counted something.
      for (const kept of at === "mesh" ? ["xx"] : ["xx", "active_overflow"])
        assert.ok(
          ofBackend.some(({ __name__ }) => __name__ === `envoy_cluster_upstream_rq_${kept}`),
          kept,
        );
      assert.ok(ofBackend.length + ofRoute.length <= 50, `${at}: ${ofBackend.length} + ${ofRoute.length}`);
    }
  });

  it("records an event with the cause for a Service without endpoints, an expired certificate and a failed fetch", async () => {
    const columns = "custom-columns=TYPE:.type,NAME:.regarding.name,NOTE:.note";
    await poll("the events", async () => {
      const events = await kubectl(`get events.v1.events.k8s.io -n shop -o ${columns}`);
      assert.match(events, /Warning +calls +no ready endpoint at Service shop\/empty port 8080/);
      assert.match(events, /Warning +edge .*Secret shop\/over.tls: the certificate expired at/);
      assert.match(events, /Warning +tokens .*the keys were never fetched: .*has no ready endpoint/);
      return true;
    });
  });

  it("sends the mesh's span, as the parent of the backend's, and its log line to a collector", async () => {
    const traceId = "4bf92f3577b34da6a3ce929d0e0e4736";
    const headers = ["-H", `traceparent: 00-${traceId}-00f067aa0ba902b7-01`];
    const echo = await lab.kubectl(["exec", "-n", "shop", "client", "--", "curl", "-s", ...headers, "echo.shop:8080"]);
    const span = await poll("the span", async () => collector.spans.find((each) => each.traceId === traceId));
    assert.deepEqual([span.name, span.parentSpanId], ["GET shop/to.echo/all/0", "00f067aa0ba902b7"]);
    assert.ok(echo.includes(`00-${traceId}-${span.spanId}-01`), echo);
    const line = await poll("the line", async () => collector.logs.find((each) => each.traceId === traceId));
    assert.match(line.body?.stringValue ?? "", / 200 .*"shop\/to.echo\/all\/0"/);
  });

  it("serves metrics that promtool accepts, and of the operator's own it has no remark", async () => {
    for (const { instance, gateway: at } of await prometheus.query("up")) {
      const url = `http://${instance}${at === "shop/edge" ? "/stats/prometheus" : "/metrics"}`;
      const remarks = checkMetrics((await lab.run(["curl", "-sS", url])).stdout);
      assert.deepEqual(
        remarks.filter((remark) => !/^(envoy|nodejs_active)_/.test(remark)),
        [],
      );
    }
  });

  it("names a wasm plugin that requests crash, in its status and in an alert", async () => {
    await using closing = new AsyncDisposableStack();
    const host = `${addresses.node}:5000`;
    const registry = closing.adopt(await startRegistry([addresses.node]), ({ remove }) => remove());
    closing.defer(await registry.serveAt(host, lab.inside));
    const files = { "plugin.wasm": refusingPlugin("x-crash", "good", "crashes") };
    await pushImage(registry, "plugin", "1", { layers: [{ files }] });
    const patch = JSON.stringify({ spec: { modules: { fetch: { caCertificates: registry.authority } } } });
    await lab.kubectl(["patch", "meshconfig/class", "-n", systemNamespace, "--type=merge", `--patch=${patch}`]);
    const credentials = pullSecret(registry.dockerConfig.replace(registry.host, host));
    const wasm = { url: `oci://${host}/plugin:1`, imagePullSecret: credentials.metadata.name };
    const selector = { matchLabels: { "gateway.networking.k8s.io/gateway-name": "edge" } };
    const plugin = bareManifest("TrafficExtension", "fragile", { selector, wasm });
    await apply(systemNamespace, credentials, plugin);
    const waitFor = `wait trafficextension/fragile -n ${systemNamespace} --timeout=180s --for=condition=`;
    await kubectl(`${waitFor}Programmed`);

    const edge = await kubectl("get gateway/edge -n shop -o jsonpath={.status.addresses[0].value}");
    const statusWith = async (header: string) => {
      const options = ["-so", "/dev/null", "-w", "%{http_code}", "-H", "host: good.example", "-H", header];
      return (await lab.run(["curl", ...options, `http://${edge}/`])).stdout;
    };
    await poll("the plugin", async () => (await statusWith("x-crash: 1")) === "503" || undefined);
    await poll("its recovery", async () => (await statusWith("x-calm: 1")) === "200" || undefined);
    await kubectl(`${waitFor}Stable=False`);
    const summary = `The wasm plugin of the TrafficExtension ${systemNamespace}/fragile has crashed`;
    const isNamed = async () =>
      (await prometheus.firing()).some(({ annotations }) => annotations["summary"] === summary);
    await poll("the alert", async () => (await isNamed()) || undefined, 120_000);
  });
}
