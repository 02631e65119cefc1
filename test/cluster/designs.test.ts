// Manifests in the form of each of the three designs have their effect, after only the steps of docs/concepts/designs.md.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { withLock } from "../../codegen/src/run/lock.ts";
import { defaultOutput } from "../../image/src/arguments.ts";
import { projectRoot } from "../../image/src/project.ts";
import { bareManifest, filterRef, manifest } from "../support/manifest.ts";
import { addresses } from "../lab/index.ts";
import { describeInLab } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import { makeCertificate } from "../support/certificates.ts";
import { buildModule } from "../support/native-module.ts";
import { pushImage } from "../support/push-image.ts";
import { useDeployLab } from "./support/deploy-lab.ts";
import { backend, httpListener, route, secret, systemNamespace } from "./support/manifests.ts";

const host = `${addresses.node}:5000`;

const filters = `
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: plan}
spec:
  filter: envoy.filters.http.header_to_metadata
  typedConfig:
    "@type": type.googleapis.com/envoy.extensions.filters.http.header_to_metadata.v3.Config
    requestRules: [{header: x-plan, onHeaderPresent: {metadataNamespace: shop, key: plan}}]
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: paying}
spec:
  targetRefs: [{kind: HTTPRoute, name: shop}]
  filter: envoy.filters.http.rbac
  typedConfig:
    "@type": type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBACPerRoute
    rbac:
      rules:
        action: DENY
        policies:
          free:
            permissions: [{any: true}]
            principals: [{metadata: {filter: shop, path: [{key: plan}], value: {stringMatch: {exact: free}}}}]`;

const trust = (authority: string) => `
apiVersion: certificates.k8s.io/v1
kind: ClusterTrustBundle
metadata: {name: "shop.example:backends:1"}
spec: {signerName: shop.example/backends, trustBundle: ${JSON.stringify(authority)}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: ledger}
spec:
  targetRefs: [{group: "", kind: Service, name: ledger}]
  validation: {hostname: ledger.shop.example, clusterTrustBundleRef: {name: "shop.example:backends:1"}}`;

const extension = (sha256: string) => `
apiVersion: extensions.istio.io/v1alpha1
kind: TrafficExtension
metadata: {name: greeter}
spec:
  targetRefs: [{group: "", kind: Service, name: lobby}]
  phase: AUTHZ
  dynamicModule:
    url: oci://${host}/greeter:1
    sha256: "${sha256}"
    filterName: hello
    filterConfig: {to: all}
    imagePullSecret: registry`;

const override = `
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata: {name: greeter}
spec:
  workloadSelector: {labels: {app: lobby}}
  configPatches:
  - applyTo: HTTP_ROUTE
    match: {context: SIDECAR_INBOUND, routeConfiguration: {vhost: {route: {name: default}}}}
    patch:
      operation: MERGE
      value:
        typed_per_filter_config:
          extensions.istio.io/trafficextension/istio-system.greeter:
            "@type": type.googleapis.com/envoy.extensions.filters.http.dynamic_modules.v3.DynamicModuleFilterPerRoute
            filter_name: hello
            filter_config: {"@type": type.googleapis.com/google.protobuf.Struct, value: {to: guests}}`;

describeInLab("the three designs in a new installation", function () {
  this.timeout(20 * 60_000);
  describe("after the steps of their page", describeDesigns);
});

function describeDesigns(): void {
  const { lab, run, install, registry } = useDeployLab("designs", host);
  let address: string;

  /** The rest of the page's command that starts with these words. */
  async function stepOf(start: string): Promise<string> {
    const page = await readFile(path.join(projectRoot, "docs/concepts/designs.md"), "utf8");
    return page.split(`$ ${start} `)[1]?.split("\n")[0] ?? assert.fail(`the page has no ${start}`);
  }
  async function apply(namespace: string, ...objects: readonly (object | string)[]): Promise<void> {
    const all = [manifest("Namespace", { name: namespace }), ...objects];
    const text = all.map((each) => (typeof each === "string" ? each : JSON.stringify(each))).join("\n---\n");
    await lab.kubectl(["apply", `--namespace=${namespace}`, "--filename=-"], `---\n${text}`);
  }
  const routeTo = (name: string, ...listed: readonly string[]) => {
    const { spec, ...rest } = route(name, { gateway: "web", backend: name, filters: listed.map(filterRef) });
    return { ...rest, spec: { ...spec, parentRefs: [{ name: "web", namespace: "edge" }] } };
  };
  const returns = (name: string, expected: RegExp, ...headers: readonly string[]) =>
    poll(
      `${expected} from ${name}`,
      async () => {
        const options = [`host: ${name}.example`, ...headers].flatMap((header) => ["--header", header]);
        assert.match((await lab.run(["curl", "-si", "-m", "10", ...options, `http://${address}/`])).stdout, expected);
        return true;
      },
      240_000,
    );

  before(async () => {
    const options = (await stepOf("npm run deploy -- --registry REGISTRY")).split(" ");
    // Other tests build their image in the same folder.
    const { code, stderr } = await withLock(
      `${defaultOutput}.lock`,
      () => undefined,
      () => install("--insecure", ...options),
    );
    assert.equal(code, 0, stderr);
    const listeners = [{ ...httpListener, allowedRoutes: { namespaces: { from: "All" } } }];
    const spec = { gatewayClassName: "gatewright", listeners };
    await apply("edge", bareManifest("Gateway", "web", spec));
    const read = ["get", "gateway/web", "--namespace=edge", "--output=jsonpath={.status.addresses[0].value}"];
    address = await poll("the Gateway has an address", async () => (await lab.kubectl(read)) || undefined, 120_000);
  });

  it("deny by the metadata that an opaque HTTPFilter writes", async () => {
    await apply("shop", filters, ...backend("shop", 1), routeTo("shop", "plan"));
    await returns("shop", /^HTTP\S+ 200/, "x-plan: gold");
    await returns("shop", /^HTTP\S+ 403/, "x-plan: free");
  });

  it("trust a backend by clusterTrustBundleRef, until the bundle is deleted", async () => {
    const issuer = makeCertificate({ dnsNames: ["root"], authority: true });
    const key = secret("ledger", makeCertificate({ dnsNames: ["ledger.shop.example"], issuer }));
    await apply(
      "shop",
      trust(issuer.certificate),
      key,
      ...backend("ledger", 1, { tlsSecret: "ledger" }),
      routeTo("ledger"),
    );
    await returns("ledger", /^HTTP\S+ 200[^]*"serverName": "ledger\.shop\.example"/);
    await lab.kubectl(["delete", "clustertrustbundle", "shop.example:backends:1"]);
    await returns("ledger", /^HTTP\S+ 503/);
  });

  it("run a Service's module from istio-system, with the override of an EnvoyFilter", async () => {
    const step = await run("bash", "-ec", `kubectl patch ${await stepOf("kubectl patch")}`);
    assert.equal(step.code, 0, step.stderr);
    // The lab's registry has a private CA.
    const patch = JSON.stringify({ spec: { modules: { fetch: { caCertificates: registry().authority } } } });
    await lab.kubectl([
      "patch",
      "meshconfig/default",
      `--namespace=${systemNamespace}`,
      "--type=merge",
      `--patch=${patch}`,
    ]);
    const { bytes, sha256 } = await buildModule();
    const labels = { "io.envoyproxy.envoy.version": "1.40" };
    await pushImage(registry(), "greeter", "1", { layers: [{ files: { "lib/greeter.so": bytes } }], labels });
    const stringData = { ".dockerconfigjson": registry().dockerConfig.replace(registry().host, host) };
    const pullSecret = manifest("Secret", { name: "registry" }, { type: "kubernetes.io/dockerconfigjson", stringData });
    // The webhook knows the new root namespace a moment after the patch.
    await poll("the extension is admitted", () =>
      apply("istio-system", pullSecret, extension(sha256), ...backend("lobby", 1), routeTo("lobby")).then(() => true),
    );
    await returns("lobby", /^HTTP\S+ 200[^]*x-greeting-config: \{"to":"all"\}/);
    await apply("istio-system", override);
    await returns("lobby", /^HTTP\S+ 200[^]*x-greeting-config: \{"to":"guests"\}/);
    await returns("shop", /^HTTP\S+ 200(?![^]*x-greeting)/);
  });
}
