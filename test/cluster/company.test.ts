// A company's cluster: policies demand labels, limits, probes and one registry, and only a forward proxy leads outside.
import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { parse } from "yaml";
import { describeInLab } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import { makeCertificate } from "../support/certificates.ts";
import { bareManifest, manifest } from "../support/manifest.ts";
import { moduleExtension } from "../support/module-manifests.ts";
import { buildModule } from "../support/native-module.ts";
import { needProgram } from "../support/needs.ts";
import { type AskedProgram, startAskedProgram } from "./support/asked-program.ts";
import { patienceMs } from "./support/case-places.ts";
import { useHelmLab } from "./support/helm-lab.ts";
import { backend, gateway, meshConfig, route, systemNamespace } from "./support/manifests.ts";

describeInLab("Helm's values in a company's cluster", function () {
  this.timeout(15 * 60_000);
  // Each step builds on the one before.
  this.bail(true);
  describeCompany();
});

const host = "login.corp.test";

/** Applies to Helm's objects, to all that the operator writes, and to all pods but the backend's. */
function policy(name: string, resources: readonly string[], expressions: readonly string[]): readonly object[] {
  const api = "admissionregistration.k8s.io/v1";
  const isOurs = [
    `request.userInfo.username.endsWith('${systemNamespace}:gatewright')`,
    "object.metadata.?labels['app.kubernetes.io/managed-by'].orValue('') == 'Helm'",
    "(request.kind.kind == 'Pod' && object.metadata.?labels['app'].orValue('') != 'echo')",
  ].join(" || ");
  return [
    manifest(
      "ValidatingAdmissionPolicy",
      { name },
      {
        apiVersion: api,
        spec: {
          matchConstraints: {
            resourceRules: [{ apiGroups: ["*"], apiVersions: ["*"], operations: ["CREATE"], resources }],
          },
          matchConditions: [{ name: "ours", expression: `request.kind.kind != 'Event' && (${isOurs})` }],
          validations: expressions.map((expression) => ({ expression })),
        },
      },
    ),
    manifest(
      "ValidatingAdmissionPolicyBinding",
      { name },
      { apiVersion: api, spec: { policyName: name, validationActions: ["Deny"] } },
    ),
  ];
}

const eachContainer = "(object.spec.containers + object.spec.?initContainers.orValue([]))";
const policies = [
  ...policy("labels", ["*"], ["object.metadata.?labels['team'].hasValue()"]),
  ...policy(
    "pods",
    ["pods"],
    [
      `${eachContainer}.all(c, c.image.startsWith('registry.internal/'))`,
      `${eachContainer}.all(c, 'cpu' in c.resources.limits && 'memory' in c.resources.limits)`,
      "object.spec.containers.all(c, has(c.livenessProbe) && has(c.readinessProbe))",
    ],
  ),
];

const extensionRef = { group: "config.aether.io", kind: "HTTPFilter", name: "sso" };
const oidc = { issuer: `https://${host}`, clientID: "app", clientSecretFrom: { name: "client" } };
const shop = [
  ...backend("echo", 1),
  meshConfig({ replicas: 1, drainSeconds: 0, service: { externalTrafficPolicy: "Local" } }),
  gateway("web"),
  manifest("Secret", { name: "client" }, { stringData: { "client-secret": "right" } }),
  bareManifest("HTTPFilter", "sso", { oidc }),
  route("shop", { gateway: "web", filters: [{ type: "ExtensionRef", extensionRef }] }),
];

async function valuesOfGuide(name: string) {
  const guide = await readFile(new URL(`../../docs/guides/${name}.md`, import.meta.url), "utf8");
  return parse(/```yaml values\n(.*?)```/s.exec(guide)?.[1] ?? "");
}

const cookiesOf = (head: string) => [...head.matchAll(/^set-cookie: ([^;]+)/gm)].map(([, each]) => each).join("; ");

function describeCompany(): void {
  before(() => void needProgram("squid"));
  let outside: AskedProgram<"url", string> | undefined;
  after(() => outside?.close());
  const { lab, install, answers, operatorLog } = useHelmLab("company");
  let values: { readonly meshConfig: { readonly proxy: object } };
  let [address, sha256] = ["", ""];

  async function fileWith(name: string, content: object): Promise<string> {
    const file = path.join(lab.folder, name);
    await writeFile(file, content instanceof Uint8Array ? content : JSON.stringify(content));
    return file;
  }
  const apply = (...items: readonly object[]) =>
    lab.kubectl(["apply", "--filename=-"], JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  const installWith = async (chosen: object) =>
    install(["--server-side=false", `--values=${await fileWith("values.json", chosen)}`]);
  const installProxy = (proxy: object, more: object = {}) =>
    installWith({
      ...values,
      ...more,
      meshConfig: { ...values.meshConfig, proxy: { ...values.meshConfig.proxy, ...proxy } },
    });
  const get = (what: string, field: string) => lab.kubectl(["get", ...what.split(" "), `--output=jsonpath={${field}}`]);
  const untilMatch = (read: () => Promise<string>, pattern: RegExp) =>
    poll(
      String(pattern),
      async () => {
        const text = await read();
        assert.match(text, pattern);
        return text;
      },
      patienceMs,
    );
  const ask = (target: string, pattern: RegExp, cookie = "") => {
    const headers = ["host: shop.example", "accept: text/html", `cookie: ${cookie}`].flatMap((each) => ["-H", each]);
    return untilMatch(
      async () => (await lab.run(["curl", "-si", "-m", "10", ...headers, `http://${address}${target}`])).stdout,
      pattern,
    );
  };

  before(async () => {
    const authority = makeCertificate({ dnsNames: ["company"], authority: true });
    const { certificate: cert, privateKey: key } = makeCertificate({ dnsNames: [host], issuer: authority });
    const module = await buildModule("http", { GREETING: "one" });
    ({ sha256 } = module);
    const moduleFile = await fileWith("libhello.so", module.bytes);
    outside = await startAskedProgram(lab, path.join(import.meta.dirname, "support/outside-servers.ts"), {
      host,
      cert,
      key,
      moduleFile,
    });
    const [ofPolicies, ofCa] = [await valuesOfGuide("cluster-policies"), await valuesOfGuide("air-gapped")];
    const service = { loadBalancerSourceRanges: ["198.18.0.0/15"] };
    values = {
      ...ofCa,
      ...ofPolicies,
      extraEnv: [...ofCa.extraEnv, { name: "HTTPS_PROXY", value: await outside.ask("url") }],
      meshConfig: {
        proxy: { ...ofPolicies.meshConfig.proxy, service },
        modules: { enabled: true, delivery: "Agent", versionEnforcement: "Disabled" },
      },
    };
    await lab.kubectl(["create", "namespace", systemNamespace]);
    const metadata = { name: "company-ca", namespace: systemNamespace };
    await apply(...policies, manifest("ConfigMap", metadata, { data: { "ca.crt": authority.certificate } }));
    const run = (label: string) =>
      lab.kubectl(["run", "a", "--image=a", `--labels=${label}`, "--dry-run=server"]).catch(String);
    await untilMatch(() => run("team=a"), /'pods'.* denied/);
  });

  it("install the operator, and replace the settings of its class without losing any", async () => {
    await installWith({ ...values, meshConfig: {} });
    assert.equal(await get("gatewayclass/gatewright", ".spec.parametersRef.name"), "default");
    const patch = ["patch", "meshconfig/default", `--namespace=${systemNamespace}`, "--type=merge"];
    // The webhook answers only some time after the rollout.
    await poll(
      "a setting by hand",
      () => lab.kubectl([...patch, '--patch={"spec":{"requireGuards":true}}']),
      patienceMs,
    );
    await assert.rejects(installWith(values), /lacks its field requireGuards/);
    await installWith({ ...values, meshConfig: { ...values.meshConfig, requireGuards: false } });
    await assert.rejects(installWith({ ...values, meshConfig: {} }), /Repeat that value/);
  });

  it("give a Gateway with a login and a module", async () => {
    const url = `https://${host}/libhello.so`;
    await apply(...shop, moduleExtension({ url, sha256, imagePullSecret: undefined }));
    await untilMatch(() => get("gateway/web", '.status.conditions[?(@.type=="Programmed")]'), /"True"/);
    address = await get("gateway/web", ".status.addresses[0].value");
    const extension = () =>
      get(`trafficextension/hello -n ${systemNamespace}`, '.status.conditions[?(@.type=="Programmed")]');
    assert.doesNotMatch(await untilMatch(extension, /"True"/), /trial/);
    const start = await ask("/", /^location: https:\/\/login.corp.test\/authorize/m);
    const callback = `/oauth2/sso/callback?code=1&state=${/state=([^&\s]+)/.exec(start)?.[1]}`;
    const session = cookiesOf(await ask(callback, /^HTTP\/1.1 302/, cookiesOf(start)));
    await ask("/", /^HTTP\/1.1 200.*^x-greeting: one/ms, session);
    await answers(address, "shop.example", "401");
    assert.doesNotMatch(await operatorLog(), /denied request/);
  });

  it("keep the class's source ranges beside a Gateway's own settings, and close the node ports", async () => {
    const service = () => get("service/web-gatewright", ".spec");
    assert.match(await service(), /"Local".*"loadBalancerSourceRanges":\["198.18.0.0\/15"\].*"nodePort"/);
    await installProxy({ service: { allocateLoadBalancerNodePorts: false } });
    assert.doesNotMatch(await untilMatch(service, /"allocateLoadBalancerNodePorts":false/), /"nodePort"/);
  });

  it("leave the Envoys running beside a wrong patch, also when the operator restarts", async () => {
    const envoys = () => get("pods,replicasets -l app.kubernetes.io/component=proxy", ".items[*].metadata.uid");
    const gatewaySays = (pattern: RegExp) =>
      untilMatch(() => get("gateway/web", ".status.conditions[*].message"), pattern);
    const patch = (spec: object) => ({ patches: [{ kind: "Deployment", value: { spec } }] });
    const before = await envoys();
    await assert.rejects(installProxy(patch({ selector: { $patch: "delete" } })), /must not remove spec.selector/);
    await installProxy(patch({ replica: 2 }), { webhook: false });
    await gatewaySays(/cannot be applied.*replica/);
    // Another log level replaces the operator's pod.
    await installProxy(patch({ selector: { $patch: "delete" } }), { webhook: false, logLevel: "warn" });
    await untilMatch(operatorLog, /the Deployment is not written/);
    await gatewaySays(/the Deployment is not written.*must not remove spec.selector/);
    await apply(route("later", { gateway: "web" }));
    await answers(address, "later.example", "200");
    assert.equal(await envoys(), before);
  });
}
