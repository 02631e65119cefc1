// The examples, the tutorial and the guides in a cluster, word for word.
import assert from "node:assert/strict";
import type { Block } from "../docs/examples.ts";
import { blocksIn, exampleNames, type Reader } from "../examples/reader.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { followInferenceGuide } from "./support/inference-guide.ts";
import { readerLab } from "./support/reader-lab.ts";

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

const { lab, field, gatewayAddress, startLab, install, openReader, removeLab } = readerLab("examples");
let reader: Reader;

const marked = (blocks: readonly Block[], mark: string) => blocks.filter(({ marks }) => marks.includes(mark));

function describeExamples(): void {
  before(() => startLab({ maxGraceSeconds: 1 }).then(install));
  after(() => removeLab());
  beforeEach(async () => {
    reader = await openReader();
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
  slow.it("the guide to model servers reaches the pod that the picker names", () => followInferenceGuide(lab, reader));
  // This is last, because it changes the class.
  it("the guide to bare metal serves on a node's port, and the class keeps the defaults", async () => {
    await reader.follow(...(await blocksIn("docs/guides/bare-metal.md")));
    assert.equal(await gatewayAddress(), await field("nodes", ".items[0].status.addresses[0].address"));
    assert.equal(await field("daemonset/web-gatewright", "..containers[0].resources.limits.memory"), "2Gi");
  });
}
