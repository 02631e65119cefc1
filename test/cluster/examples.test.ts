// The examples, the tutorial and the guides in a cluster, word for word.
import assert from "node:assert/strict";
import { readFile, symlink } from "node:fs/promises";
import path from "node:path";
import { charts } from "../conformance/charts-command.ts";
import { loadImage, imageName, waitUntilAccepted } from "../conformance/installation.ts";
import type { Block } from "../docs/examples.ts";
import { blocksIn, exampleNames, openReader, type Reader } from "../examples/reader.ts";
import { addonPrograms, buildPrograms, mustRun } from "../lab/index.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { until } from "../lab/testing/until.ts";
import { ownLab } from "../lab/testing/own-lab.ts";
import { installCertManager } from "./support/cert-manager.ts";
import { followTeamsGuide } from "./support/teams-guide.ts";
import { followInferenceGuide } from "./support/inference-guide.ts";
import { followFlaggerGuide } from "./support/flagger-guide.ts";

/** The examples that the gate runs. */
const inGate = [
  "hello",
  "api-keys",
  "certificates",
  "cross-namespace",
  "ip-allowlist",
  "mirror",
  "tcp-udp",
  "teams",
  "tls-passthrough",
];

describeInLab("the examples and guides in a cluster", function () {
  this.timeout(20 * 60_000);
  describeExamples();
});

const { lab, folder, startLab, removeLab } = ownLab("examples");
let reader: Reader;

const buildAddons = () => buildPrograms(addonPrograms, { report: (line) => void process.stderr.write(`${line}\n`) });
const marked = (blocks: readonly Block[], mark: string) => blocks.filter(({ marks }) => marks.includes(mark));
const field = (what: string, jsonpath: string) => lab.kubectl(["get", what, `--output=jsonpath={${jsonpath}}`]);
const gatewayAddress = () =>
  until("an address", async () => (await field("gateway/web", ".status.addresses[0].value")) || undefined);

/** The output of the chart `Installation` with its defaults: the standard channel, and the webhook. */
async function install(): Promise<void> {
  await startLab({ maxGraceSeconds: 1 });
  const tag = await loadImage(lab, { version: "test" });
  const manifests = await charts("install", `--image=${imageName}:${tag}`, "--replicas=1");
  await until("the installation", () => lab.kubectl(["apply", "--server-side", "--filename=-"], manifests));
  await lab.kubectl(["rollout", "status", "deployment/gatewright", "--namespace=gatewright-system", "--timeout=240s"]);
  await waitUntilAccepted(lab, "gatewright");
  await symlink((await lab.kubectlCommand([])).find((word) => word.endsWith("/kubectl")) ?? "", `${folder}/kubectl`);
}

function describeExamples(): void {
  before(install);
  after(() => removeLab());
  beforeEach(async () => {
    const environment = { ...lab.environment, PATH: `${folder}:${process.env["PATH"]}`, CURL_HOME: folder };
    reader = await openReader({ inside: lab.inside, environment });
  });
  afterEach(async () => {
    await reader.close();
    await lab.kubectl([
      "delete",
      "gateways,httproutes,deployments,services,pods",
      "--field-selector=metadata.name!=kubernetes",
    ]);
    await lab.kubectl(["wait", "pods", "--all", "--for=delete", "--timeout=120s"]);
  });

  for (const name of exampleNames) {
    (inGate.includes(name) ? it : slow.it)(`${name} answers as its README shows`, async () => {
      const steps = marked(await blocksIn("examples/README.md"), "cluster").map((block) => ({
        ...block,
        text: block.text.replaceAll("hello", name),
      }));
      const requests = (await blocksIn(`examples/${name}/README.md`)).filter(({ marks }) => !marks.includes("local"));
      await reader.follow(...steps.slice(0, -1), ...requests, ...steps.slice(-1));
    });
  }

  slow.it("the tutorial's files move from this machine to a cluster", async () => {
    const blocks = await blocksIn("docs/tutorial.md");
    const steps = marked(blocks, "cluster");
    await reader.follow(...blocks.filter((block) => !steps.includes(block)));
    await reader.interrupt();
    await reader.follow(...steps.slice(0, -1), ...marked(blocks, "again"), ...steps.slice(-1));
  });

  it("the guide to GitOps finds no drift", async () => reader.follow(...(await blocksIn("docs/guides/gitops.md"))));
  slow.it("the guide to DNS gives the records that external-dns writes", followDnsGuide);
  slow.it("the guide to certificates gets one from Pebble by cert-manager, and renews it", followCertificatesGuide);
  slow.it("the guide to teams works with each team's own rights, and gets a certificate for a ListenerSet", () =>
    followTeamsGuide(lab, reader, folder),
  );
  slow.it("the guide to model servers reaches the pod that the picker names", () => followInferenceGuide(lab, reader));
  slow.it("the guide to Flagger promotes a good version and rolls back a bad one, and the guard holds", () =>
    followFlaggerGuide(lab, reader),
  );
  // This is last, because it changes the class.
  it("the guide to bare metal serves on a node's port, and the class keeps its named defaults", async () => {
    await reader.follow(...(await blocksIn("docs/guides/bare-metal.md")));
    assert.equal(await gatewayAddress(), await field("nodes", ".items[0].status.addresses[0].address"));
    assert.equal(await field("gatewayclass/gatewright", ".metadata.annotations.gatewright\\.dev/defaults"), "0.7");
    assert.equal(await field("daemonset/web-gatewright", "..containers[0].resources.limits.memory"), "2Gi");
  });
}

async function followDnsGuide(): Promise<void> {
  const { "external-dns": program } = await buildAddons();
  const blocks = await blocksIn("docs/guides/dns.md");
  const [flags = [], shown = []] = ["flags", "records"].map((mark) => marked(blocks, mark)[0]?.text.trim().split("\n"));
  const command = lab.inside([program, ...flags, "--provider=inmemory", `--kubeconfig=${lab.kubeconfig}`]);
  const writes = (records: string) =>
    until(records, async () => {
      assert.equal((await mustRun(command)).trim(), records);
      return true;
    });
  for (const [index, name] of ["routing", "teams"].entries()) {
    const example = `--filename=${reader.folder}/examples/${name}`;
    await lab.kubectl(["apply", example]);
    await writes(shown[index]?.replace("203.0.113.7", await gatewayAddress()) ?? "");
    await lab.kubectl(["annotate", "gateway/web", "external-dns.kubernetes.io/target=203.0.113.7"]);
    await writes(shown[index] ?? "");
    await lab.kubectl(["delete", example]);
  }
}

async function followCertificatesGuide(): Promise<void> {
  const [, manifests, apply, check] = await blocksIn("docs/guides/certificates.md");
  assert.ok(manifests && apply && check);
  const certManager = await installCertManager(lab, reader, folder);
  await reader.follow(certManager.withPebble(manifests), apply);
  // A redirect of all other requests must not take the challenge.
  const redirect = await readFile(path.join(reader.folder, "examples/redirect-to-https/route.yaml"), "utf8");
  await lab.kubectl(["apply", "--filename=-"], redirect);

  await certManager.start(await gatewayAddress());
  await until("the Certificate", () => field("certificate/web-tls", ".metadata.name"));
  await reader.follow(check);

  const served = () =>
    mustRun(
      lab.inside([
        "curl",
        "-K",
        `${folder}/.curlrc`,
        "-so",
        "/dev/null",
        "-w",
        "%{certs}",
        "https://shop.example.com/",
      ]),
    );
  const first = await served();
  // A change of the key's algorithm makes cert-manager issue a new certificate.
  await lab.kubectl(["annotate", "gateway/web", "cert-manager.io/private-key-algorithm=ECDSA"]);
  await until("the renewed certificate", async () => (await served()) !== first || undefined, 180_000);
}
