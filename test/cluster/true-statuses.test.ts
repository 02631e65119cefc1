// What the operator says about objects that it cannot serve as written, with a real API server.
import assert from "node:assert/strict";
import path from "node:path";
import { copyRelease } from "../conformance/charts-command.ts";
import { imageName, loadImage } from "../conformance/installation.ts";
import { buildPrograms, helmProgram, runCommand } from "../lab/index.ts";
import { untilEstablished } from "../lab/testing/established.ts";
import { describeInLab } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import { makeCertificate } from "../support/certificates.ts";
import { manifest } from "../support/manifest.ts";
import { secret, systemNamespace } from "./support/manifests.ts";
import { ownLab } from "../lab/testing/own-lab.ts";

describeInLab("statuses in a cluster", function () {
  this.timeout(10 * 60_000);
  describeStatuses();
});

const report = () => undefined;
const gatewayApi = "gateway.networking.k8s.io/v1";
const object = (kind: string, name: string, spec: object, apiVersion = gatewayApi) =>
  manifest(kind, { name }, { apiVersion, spec });
const ours = (kind: string, name: string, spec: object) => object(kind, name, spec, "config.aether.io/v1");
const redirect = (hostname: string) => ({ type: "RequestRedirect", requestRedirect: { hostname } });
const route = (name: string, rule: object) =>
  object("HTTPRoute", name, { parentRefs: [{ name: "web" }], rules: [rule] });

function describeStatuses(): void {
  const { lab, folder, startLab, removeLab } = ownLab("statuses");
  let helm = "";
  let address = "";

  const kubectl = (line: string, ...more: readonly string[]) => lab.kubectl([...line.split(" "), ...more]);
  const apply = (...items: readonly object[]) =>
    lab.kubectl(
      ["apply", "--server-side", "--force-conflicts", "--filename=-"],
      JSON.stringify({ apiVersion: "v1", kind: "List", items }),
    );
  const patch = (what: string, change: object) => kubectl(`patch ${what} --type=merge --patch`, JSON.stringify(change));
  const runHelm = (line: string) =>
    runCommand(
      lab.inside([
        helm,
        ...line.split(" "),
        "gatewright",
        path.join(folder, "gatewright-chart"),
        `--namespace=${systemNamespace}`,
      ]),
      {
        env: { ...lab.environment, HELM_CACHE_HOME: folder, HELM_CONFIG_HOME: folder, HELM_DATA_HOME: folder },
      },
    );

  async function becomes(what: string, pattern: RegExp, read: () => Promise<string>): Promise<string> {
    let last = "";
    const matches = async () => (pattern.test((last = await read())) ? last : undefined);
    return await poll(what, matches, 120_000).catch(() => assert.fail(`${what} does not match ${pattern}: ${last}`));
  }
  const statusBecomes = (what: string, pattern: RegExp) =>
    becomes(what, pattern, () => kubectl(`get ${what} --output=jsonpath={.status}`));
  const answerBecomes = (url: string, pattern: RegExp) =>
    becomes(url, pattern, async () => {
      const resolve = [80, 443].flatMap((port) => ["--resolve", `a.test:${port}:${address}`]);
      return (await lab.run(["curl", "--silent", "--insecure", "--include", "--max-time", "5", ...resolve, url]))
        .stdout;
    });
  const warningBecomes = (name: string, pattern: RegExp) =>
    becomes(`the events of ${name}`, pattern, () =>
      kubectl(
        `get events --field-selector=type=Warning,involvedObject.name=${name} --output=jsonpath={.items[*].message}`,
      ),
    );

  const https = { name: "https", port: 443, protocol: "HTTPS", tls: { certificateRefs: [{ name: "cert" }] } };
  const gateway = (secure: object = https, gatewayClassName = "gatewright") =>
    object("Gateway", "web", {
      gatewayClassName,
      infrastructure: { parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "own" } },
      listeners: [{ name: "http", port: 80, protocol: "HTTP" }, secure],
    });
  const classConfig = (spec: object) => ({
    ...ours("MeshConfig", "class", spec),
    metadata: { name: "class", namespace: systemNamespace },
  });

  before(async () => {
    ({ helm } = await buildPrograms([helmProgram], { report }));
    await startLab({ maxGraceSeconds: 2 });
    const tag = await loadImage(lab, { report, version: "0.1.0" });
    await copyRelease(folder, "0.1.0", `${imageName}:${tag}`);
    const installed = await runHelm("install --create-namespace --set=replicas=1");
    assert.equal(installed.code, 0, installed.stderr);
    await kubectl("wait --for=condition=Accepted gatewayclass/gatewright --timeout=180s");
    await kubectl(`rollout status deployment/gatewright --namespace=${systemNamespace} --timeout=120s`);
    await poll("the webhook answers", () =>
      apply(classConfig({ proxy: { autoscaling: { minReplicas: 2, maxReplicas: 9 } } })).catch(() => undefined),
    );
    const parametersRef = { group: "config.aether.io", kind: "MeshConfig", name: "class", namespace: systemNamespace };
    await patch("gatewayclass gatewright", { spec: { parametersRef } });
    await apply(
      secret("cert", makeCertificate({ dnsNames: ["a.test"], notBefore: new Date() })),
      ours("MeshConfig", "own", { proxy: { replicas: 1, drainSeconds: 1 } }),
      gateway(),
      route("all", { filters: [redirect("catch-all.test")] }),
    );
    await kubectl("wait --for=condition=Programmed gateway/web --timeout=240s");
    address = await kubectl("get gateway/web --output=jsonpath={.status.addresses[0].value}");
  });
  after(removeLab);

  it("does not call a certificate that was issued after the operator's start not yet valid", async () => {
    assert.doesNotMatch(await statusBecomes("gateway/web", /"name":"https"/), /not valid before/);
  });

  it("runs the replicas of a Gateway although its class has autoscaling", async () => {
    assert.equal(await kubectl("get horizontalpodautoscalers --output=name"), "");
    assert.equal(await kubectl("get deployment/web-gatewright --output=jsonpath={.spec.replicas}"), "1");
  });

  it("serves what only the standard channel accepts", async () => {
    const set = [{ name: "content-security-policy", value: "default-src 'self';  img-src *" }];
    const validation = { hostname: "pay.test", wellKnownCACertificates: "System", caCertificateRefs: [] };
    await apply(
      route("admin", {
        matches: [{ path: { value: "/admin" } }],
        filters: [redirect("login.test"), { type: "ResponseHeaderModifier", responseHeaderModifier: { set } }],
      }),
      object("Service", "pay", { ports: [{ name: "https", port: 443 }] }, "v1"),
      route("pay", { matches: [{ path: { value: "/pay" } }], backendRefs: [{ name: "pay", port: 443 }] }),
      object("BackendTLSPolicy", "pay", { targetRefs: [{ group: "", kind: "Service", name: "pay" }], validation }),
    );
    assert.match(await answerBecomes("http://a.test/admin", /login\.test/), /'self'; {2}img-src/);
    await statusBecomes("backendtlspolicy/pay", /"status":"True","type":"Accepted"/);
  });

  it("closes a listener with a field of an older release, and names the field", async () => {
    await answerBecomes("https://a.test/", /catch-all/);
    const tls = "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/listeners/items/properties/tls";
    const value = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
    await kubectl(
      "patch crd gateways.gateway.networking.k8s.io --type=json --patch",
      JSON.stringify([{ op: "add", path: `${tls}/properties/frontendValidation`, value }]),
    );
    const frontendValidation = { caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "clients" }] };
    // For a second, the API server keeps the watches of the earlier schema open, and prunes the field from their events.
    await poll("the operator's watch has the field", async () => {
      if ((await kubectl("get gateway/web --output=jsonpath={.status}")).includes("frontendValidation")) return true;
      await apply(gateway());
      await apply(gateway({ ...https, tls: { ...https.tls, frontendValidation } }));
      return undefined;
    });
    await answerBecomes("https://a.test/", /^HTTP\S+ 500/);
    await answerBecomes("http://a.test/", /catch-all/);
    await statusBecomes("gateway/web", /spec\.listeners\[1\]\.tls\.frontendValidation/);
    await warningBecomes("web", /frontendValidation/);
    await apply(gateway());
    await answerBecomes("https://a.test/", /catch-all/);
  });

  it("warns of a filter that no class allows, and suggests a name for an unknown one", async () => {
    const typedConfig = { "@type": "type.googleapis.com/envoy.extensions.filters.http.fault.v3.HTTPFault" };
    const create = async (name: string) => {
      const filter = JSON.stringify(ours("HTTPFilter", name, { filter: `envoy.filters.http.${name}`, typedConfig }));
      return await runCommand(lab.inside(["sh", "-c", `echo '${filter}' | kubectl create --filename=-`]), {
        env: lab.environment,
      });
    };
    assert.match(
      (await create("fault")).stderr,
      /^Warning: spec.filter: no GatewayClass allows .* spec.extensionFilters.alsoAllowed/,
    );
    const { code, stderr } = await create("falut");
    assert.ok(code !== 0 && stderr.length < 250, stderr);
    assert.match(stderr, /did you mean envoy.filters.http.fault\?/);
  });

  it("guards the routes that have a label, and names the guard in their status", async () => {
    const rbac = { policies: [{ name: "nobody", principals: [{ cidr: "192.0.2.1/32" }] }] };
    const targetSelectors = [{ kind: "HTTPRoute", matchLabels: { guarded: "true" } }];
    await apply(
      ours("HTTPFilter", "by-label", { targetSelectors, rbac, except: [{ path: { value: "/chart/public" } }] }),
      route("chart", { matches: [{ path: { value: "/chart" } }], filters: [redirect("chart.test")] }),
    );
    await statusBecomes("httpfilter/by-label", /selects no HTTPRoute/);
    // A change of labels leaves the route's generation as it is.
    await kubectl("label httproute/chart guarded=true");
    await statusBecomes("httproute/chart", /HTTPFilter default\/by-label guards all rules/);
    await answerBecomes("http://a.test/chart", /^HTTP\S+ 403/);
    await answerBecomes("http://a.test/chart/public", /chart\.test/);
    await kubectl("label httproute/chart guarded-");
    await statusBecomes("httproute/chart", /^(?!.*HTTPFilterAffected).*Accepted/);
    await answerBecomes("http://a.test/chart", /chart\.test/);
    await kubectl("delete httproute/chart httpfilter/by-label");
  });

  it("says where the mesh applies, and stops an upgrade that would remove it", async () => {
    const rbac = { action: "DENY", policies: [{ name: "admin", permissions: [{ pathPrefix: "/admin" }] }] };
    await apply(
      classConfig({ mesh: { enabled: true } }),
      object("Service", "cart", { ports: [{ name: "http", port: 80 }] }, "v1"),
      ours("HTTPFilter", "no-admin", { targetRefs: [{ name: "cart" }], rbac }),
    );
    const objects = ["httpfilter/no-admin", `meshconfig/class --namespace=${systemNamespace}`];
    for (const each of objects) assert.doesNotMatch(await statusBecomes(each, /not installed/), /"status":"True"/);
    await warningBecomes("no-admin", /the mesh applies on no node/);
    assert.equal((await runHelm("upgrade --set=replicas=1,mesh=true")).code, 0);
    for (const each of objects)
      assert.doesNotMatch(await statusBecomes(each, /applies on 1 of 1 nodes/), /"status":"False"/);
    assert.match(
      (await runHelm("upgrade --set=logLevel=warn")).stderr,
      /would remove the DaemonSet of the mesh, which MeshConfig class enables/,
    );
    await kubectl(`get daemonset/gatewright-node --namespace=${systemNamespace}-mesh`);
    await apply(classConfig({ mesh: { enabled: false } }));
    assert.equal((await runHelm("upgrade --set=replicas=1 --dry-run=server")).code, 0);
  });

  it("keeps serving a Gateway whose class is mistyped, and leaves no status on one that moves to another controller", async () => {
    await apply(gateway(https, "misspelled"));
    await warningBecomes("web", /GatewayClass misspelled does not exist/);
    await apply(route("late", { matches: [{ path: { value: "/late" } }], filters: [redirect("late.test")] }));
    await answerBecomes("http://a.test/late", /late\.test/);
    await apply(object("GatewayClass", "misspelled", { controllerName: "example.com/other" }));
    assert.doesNotMatch(await statusBecomes("gateway/web", /Waiting for controller/), /addresses|listeners|"True"/);
  });

  it("installs the admission policy of the experimental channel, and reports a collector that does not exist", async () => {
    await kubectl(
      "apply --server-side --force-conflicts",
      `--filename=${path.join(folder, "gateway-api-experimental-crds.yaml")}`,
    );
    await untilEstablished(lab);
    const externalAuth = {
      protocol: "HTTP",
      backendRef: { name: "pay", port: 443 },
      http: { allowedResponseHeaders: ["Content-Length"] },
    };
    await becomes("the rejection", /disallowed header/, () =>
      apply(route("auth", { filters: [{ type: "ExternalAuth", externalAuth }] })).catch(String),
    );
    const targetRefs = [{ group: "gateway.networking.k8s.io", kind: "Gateway", name: "web" }];
    await apply(
      gateway(),
      object(
        "XTelemetryPolicy",
        "traces",
        { targetRefs, tracing: { mode: "Enabled", provider: { backendRef: { name: "lost", port: 4317 } } } },
        "gateway.networking.x-k8s.io/v1alpha1",
      ),
    );
    await statusBecomes("xtelemetrypolicy/traces", /provider.backendRef: Service .*lost does not exist/);
  });
}
