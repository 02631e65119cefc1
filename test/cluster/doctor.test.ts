// `gatewright doctor` with a real API server, before and after an installation.
import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { parse } from "yaml";
import type { DoctorReport } from "../../operator/src/inspect/doctor/index.ts";
import { installGatewright } from "../conformance/installation.ts";
import { describeInLab } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import { systemNamespace } from "./support/manifests.ts";
import { ownLab } from "../lab/testing/own-lab.ts";
import { gatewrightMain } from "../support/commands.ts";

const platform = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: platform }
spec:
  matchConstraints:
    resourceRules: [{ apiGroups: [apiextensions.k8s.io], apiVersions: [v1], resources: ["*"], operations: [CREATE, UPDATE] }]
  validations: [{ expression: "!object.metadata.name.endsWith('.gateway.networking.k8s.io')", message: these are ours }]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: platform }
spec: { policyName: platform, validationActions: [Deny] }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: cilium, namespace: kube-system }
spec:
  selector: { matchLabels: { app: agent } }
  template: { metadata: { labels: { app: agent } }, spec: { containers: [{ name: agent, image: registry.k8s.io/pause }] } }
`;

const gateway = `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: web, namespace: default }
spec:
  gatewayClassName: gatewright
  infrastructure: { parametersRef: { group: config.aether.io, kind: MeshConfig, name: missing } }
  listeners: [{ name: http, port: 80, protocol: HTTP }]
`;

describeInLab("gatewright doctor in a cluster", function () {
  this.timeout(10 * 60_000);
  describeDoctor();
});

function describeDoctor(): void {
  const { lab, folder, startLab, removeLab } = ownLab("doctor");
  const kubectl = (line: string, input?: string) => lab.kubectl(line.split(" "), input);

  /** Waits until its exit code and results, one on a line, match all patterns. */
  const says = (patterns: readonly RegExp[], ...flags: readonly string[]) =>
    poll(
      "the diagnosis",
      async () => {
        const { code, stdout } = await lab.run([process.execPath, ...gatewrightMain, "doctor", "-o", "json", ...flags]);
        const { results }: DoctorReport = JSON.parse(stdout);
        const text = [`exit ${code}`, ...results.map((each) => Object.values(each).join(" "))].join("\n");
        for (const pattern of patterns) assert.match(text, pattern);
        return text;
      },
      90_000,
    );

  before(async () => {
    await startLab({ maxGraceSeconds: 2 });
  });
  after(removeLab);

  it("finds nothing in an empty cluster, and stores nothing", async () => {
    await says([/^exit 0/, /installer-rights ok/, /operator ok .*not installed/], "--strict", "--mesh");
    assert.equal(await kubectl("get crds --output=name"), "");
  });

  it("names the rights that a user lacks, and the checks that it cannot make", async () => {
    const token = (await poll("the default account", () => kubectl("create token default"))).trim();
    const config = parse(await readFile(lab.kubeconfig, "utf8"));
    const file = path.join(folder, "kubeconfig");
    await writeFile(file, JSON.stringify({ ...config, users: [{ name: config.users[0].name, user: { token } }] }));
    await says(
      [/^exit 1/, /installer-rights error .*create, patch customresourcedefinitions/, /gateway-api unknown 403/],
      `--kubeconfig=${file}`,
    );
  });

  it("finds a platform that owns the CRDs, and a network plugin that hides Services", async () => {
    await kubectl("apply --filename=-", platform);
    await says(
      [/^exit 1/, /crd-owners warning .*these are ours.*sharedCrds=false/, /network-plugin error Cilium/],
      "--mesh",
    );
    await kubectl("delete --filename=-", platform);
    // The API server enforces a deleted policy for up to a second, and the next test installs CRDs.
    await says([/crd-owners ok/]);
  });

  it("finds nothing in a working installation", async () => {
    await installGatewright(lab, { folder, replicas: 1, version: "v0", mesh: true });
    const metadata = { name: `gatewright-operator-${systemNamespace}` };
    const webhook = { apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingWebhookConfiguration", metadata };
    await kubectl("create --filename=-", JSON.stringify(webhook));
    await says(
      [
        /^exit 0/,
        /webhook ok the API server reaches/,
        /operator-rights ok/,
        /own-crds ok/,
        /mesh-nodes ok/,
        /node-identity ok/,
      ],
      "--strict",
    );
  });

  it("finds a class whose MeshConfig is missing", async () => {
    const before = JSON.parse(await kubectl("get gatewayclass/gatewright --output=json")).spec.parametersRef ?? null;
    const refer = (parametersRef: unknown) =>
      kubectl(`patch gatewayclass/gatewright --type=merge --patch=${JSON.stringify({ spec: { parametersRef } })}`);
    await refer({ group: "config.aether.io", kind: "MeshConfig", namespace: systemNamespace, name: "lost" });
    await says([/^exit 1/, /gateway-classes error GatewayClass gatewright is not accepted: .*lost/]);
    await refer(before);
  });

  it("finds a Gateway without an address, an outdated CRD, and a node that captures nothing", async () => {
    await kubectl("apply --filename=-", gateway);
    const removal = [
      { op: "remove", path: "/spec/versions/0/schema/openAPIV3Schema/properties/status/properties/filter" },
    ];
    await kubectl(`patch crd httpfilters.config.aether.io --type=json --patch=${JSON.stringify(removal)}`);
    const tested = await kubectl(
      `get service/gatewright-capture-test -n ${systemNamespace}-mesh -o jsonpath={.spec.clusterIP}`,
    );
    await lab.run([
      "nft",
      `table ip plugin { chain c { type filter hook prerouting priority -300; ip daddr ${tested} reject; }; }`,
    ]);
    await says([
      /gateway-addresses error Gateway default\/web has no address: .*missing/,
      /own-crds warning .*lacks status\.filter/,
      /mesh-nodes error the capture test fails on node;.*does not capture/,
    ]);
  });

  it("finds an operator that is down or lacks rights, and a webhook that cannot be reached", async () => {
    await kubectl(`scale deployment/gatewright --replicas=0 -n ${systemNamespace}`);
    await kubectl(`delete clusterrolebinding gatewright-operator-${systemNamespace}`);
    await kubectl(`delete clusterrolebinding gatewright-node-${systemNamespace}`);
    await says([
      /^exit 1/,
      /node-identity error nodes get no certificates: .*may not create tokenreviews/,
      /operator error 0 of 0/,
      /operator-rights error .*may not list, watch/,
      /webhook error .*failed calling/,
    ]);
  });
}
