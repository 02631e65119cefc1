// Mistakes that published manifests have.
import assert from "node:assert/strict";
import { loadText } from "../../operator/src/cluster/source/index.ts";
import { runCli } from "../../operator/src/commands/cli/index.ts";
import { captureIo } from "../support/capture-io.ts";

const object = (kind: string, spec: string, metadata = "") =>
  `apiVersion: gateway.networking.k8s.io/v1\nkind: ${kind}\nmetadata: {name: a, ${metadata}}\nspec: {${spec}}\n`;
const gateway = (listener: string, metadata = "") =>
  object("Gateway", `gatewayClassName: gatewright, listeners: [{name: a, port: 80, ${listener}}]`, metadata);
const filter = (spec: string) => object("HTTPFilter", spec).replace("gateway.networking.k8s.io", "config.aether.io");
const owned = "ownerReferences: [{apiVersion: v1, kind: Service, name: a}]";
const controller = (name: string) => `{apiVersion: v1, kind: Service, name: ${name}, uid: ${name}, controller: true}`;

const mistakes = {
  "since Gateway API v1.7 this is cookie.name": object(
    "HTTPRoute",
    "rules: [{sessionPersistence: {sessionName: a, cookie: {}}}]",
  ),
  "since Gateway API v1.7 this is cookie)": object(
    "GRPCRoute",
    "rules: [{sessionPersistence: {cookieConfig: {}, cookie: {}}}]",
  ),
  "omit it to match all hosts": gateway('protocol: HTTP, hostname: "*"'),
  "protocol http is not supported; write HTTP": gateway("protocol: http"),
  "ConfigMaps have group": object("ReferenceGrant", "from: [{group: a, kind: A, namespace: a}], to: [{kind: Secret}]"),
  "a group has no version": object("HTTPRoute", "parentRefs: [{group: gateway.networking.k8s.io/v1, name: a}]"),
  "use forwardAuth, or the filter ExternalAuth": filter("extAuthz: {contextExtensions: {policy: rw}}"),
  "this field is Aether's":
    "{apiVersion: config.aether.io/v1, kind: MeshConfig, metadata: {name: a}, spec: {proxy: {tracingEnabled: true}}}",
  "SCOPE_INBOUND needs targets": filter(
    "scope: SCOPE_INBOUND, rbac: {policies: [{name: a, principals: [{namespace: a}]}]}",
  ),
  "Required value: must not be empty": gateway("protocol: HTTP", owned),
  "Only one reference can have Controller": gateway(
    "protocol: HTTP",
    `ownerReferences: [${controller("a")}, ${controller("b")}]`,
  ),
  "name part must consist of": gateway("protocol: HTTP", "finalizers: [a b]"),
};

describe("common mistakes in manifests", function () {
  this.timeout(60_000);
  for (const [message, manifest] of Object.entries(mistakes))
    it(`check says: ${message}`, async () => {
      const io = captureIo(manifest);
      assert.equal(await runCli(["check", "-", "-o", "json"], io), 1);
      assert.ok(io.written().includes(message), io.written());
    });

  it("files that are served as they are get the hint: run envsubst first", () => {
    const { problems } = loadText("a.yaml", Buffer.from(object("HTTPRoute", `hostnames: ["a.\${DOMAIN}"]`)));
    assert.match(problems[0]?.message ?? "", /run envsubst first/);
  });

  it("an incomplete owner does not keep a Gateway in a file from being served, nor from being validated", async () => {
    const translate = (listener: string) => runCli(["translate", "-"], captureIo(gateway(listener, owned)));
    assert.deepEqual([await translate("protocol: HTTP"), await translate("protocol: TCP, hostname: a")], [0, 2]);
  });

  it("check names the overlay and the released spelling for a field that the released CRDs lack", async () => {
    const validation = "validation: {hostname: a.test, clusterTrustBundleRef: {name: roots}}";
    const manifest = object("BackendTLSPolicy", `targetRefs: [{group: "", kind: Service, name: a}], ${validation}`);
    async function findings(...options: readonly string[]): Promise<string> {
      const io = captureIo(manifest);
      await runCli(["check", "-", ...options], io);
      return io.written();
    }
    const advice = /caCertificateRefs.*--overlay cluster-trust-bundle-ref/;
    assert.match(await findings(), /warning.*clusterTrustBundleRef.*the released CRDs have no such field/);
    for (const options of [[], ["--channel=standard"]]) assert.match(await findings(...options), advice);
    assert.doesNotMatch(await findings("--overlay=cluster-trust-bundle-ref"), advice);
  });
});
